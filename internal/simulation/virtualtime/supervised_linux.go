package virtualtime

import (
	"fmt"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// processorVariable names the processor of a child. Its value has a fixed length, because that would otherwise affect the history.
const processorVariable = "CAPSIZE_VIRTUAL_PROCESSOR"

// reserveProcessor chooses the processor with the fewest supervised simulations, and returns the variable that tells a child. The threads
// of a simulation take turns anyway, and waking one on another processor costs more than most system calls.
//
// The simulations of all capsize processes count: each holds the name of a socket, which nothing can connect to, until release.
func reserveProcessor() (variables []string, release func()) {
	const maxPerProcessor, none = 64, 9999

	chosen := none
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	var allowed unix.CPUSet
	if err == nil && unix.SchedGetaffinity(0, &allowed) == nil {
		count := len(allowed) * 64
		for i := 0; i < maxPerProcessor*count && chosen == none; i++ {
			if allowed.IsSet(i%count) && unix.Bind(fd, &unix.SockaddrUnix{Name: fmt.Sprint("@capsize-processor-", i)}) == nil {
				chosen = i % count
			}
		}
	}
	return []string{fmt.Sprintf("%s=%04d", processorVariable, chosen)}, func() { _ = unix.Close(fd) }
}

// useReservedProcessor confines this thread, and the processes that it starts. If that fails, the run is only slower.
func useReservedProcessor() {
	if processor, err := strconv.Atoi(os.Getenv(processorVariable)); err == nil {
		var only unix.CPUSet
		only.Set(processor)
		_ = unix.SchedSetaffinity(0, &only)
	}
}
