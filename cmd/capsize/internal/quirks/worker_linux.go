package quirks

import (
	"log"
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
		time.Sleep(time.Second)
		err := exec.Command(os.Args[0], workerCommand, strconv.Itoa(int(signal))).Run()
		log.Print("replacing a worker: ", err)
	}
}

// work makes the process die of a signal, which Go's runtime would otherwise handle.
func work(signal string) error {
	const signalSetSize = 8
	var defaultAction [4]uint64
	_, _, errno := syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(number(signal)), uintptr(unsafe.Pointer(&defaultAction)), 0, signalSetSize, 0, 0)
	if errno != 0 {
		return errno
	}
	err := syscall.Kill(os.Getpid(), syscall.Signal(number(signal)))
	time.Sleep(time.Minute)
	return err
}
