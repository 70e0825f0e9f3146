package quirks

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"
	"unsafe"
)

// workerCommand is the first argument of a worker process.
const workerCommand = "worker"

// superviseWorkers keeps starting a worker process that ends with a signal.
func superviseWorkers(signal syscall.Signal) {
	for {
		worker := exec.Command(os.Args[0], workerCommand, strconv.Itoa(int(signal)))
		if err := worker.Start(); err != nil {
			panic(err)
		}
		time.Sleep(time.Second) // outside simulation, capsize may miss a child that is reaped at once
		fmt.Println("replacing a worker:", worker.Wait())
	}
}

// work makes the process die of a signal, which Go's runtime would otherwise handle.
func work(signal string) error {
	number, err := strconv.Atoi(signal)
	if err != nil {
		return err
	}

	const signalSetSize = 8
	var defaultAction [4]uint64
	_, _, errno := syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(number), uintptr(unsafe.Pointer(&defaultAction)), 0, signalSetSize, 0, 0)
	if errno != 0 {
		return errno
	}
	err = syscall.Kill(os.Getpid(), syscall.Signal(number))
	time.Sleep(time.Minute)
	return err
}
