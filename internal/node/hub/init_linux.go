package hub

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/childcrash"
	"github.com/capsize-dev/capsize/internal/node/disk"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// programVariable is the prefix that the variables of a program have in the environment of its first process, so that
// those of Go do not apply to that.
const programVariable = "PROGRAM_"

// launches gives the processes of each start other numbers, as on a real machine. A server may take whoever has the
// number in its old lock file for another instance of itself.
var launches atomic.Int64

// launch returns the command that runs a program of a node below a first process, in a pid namespace of their own.
func launch(command, variables []string) *exec.Cmd {
	cmd := service(initService, append([]string{fmt.Sprint(lastPID(launches.Add(1)))}, command...)...)
	for _, v := range variables {
		cmd.Env = append(cmd.Env, programVariable+v)
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNS}
	return cmd
}

// serveInit is the first process of a program, and ends as the program does. If that were the first itself, it would
// ignore SIGTERM unless it handled it, and not find itself in /proc.
func serveInit(ctx context.Context, args []string, _ func(string)) error {
	last, command := args[0], args[1:]
	unix.CloseOnExec(server.CrashesFD)
	if err := mountProc(); err != nil {
		return err
	}
	_ = os.WriteFile("/proc/sys/kernel/ns_last_pid", []byte(last), 0) // few kernels lack it
	limited := limitNamespace()
	if err := protectProc(); err != nil {
		return err
	}
	stopSignal, err := takeStopSignal()
	if err != nil {
		return err
	}
	program, err := startProgram(command)
	if err != nil {
		const notFound = 127 // as in a shell and in the other runtimes
		fmt.Fprintf(os.Stderr, "cannot start %s: %v\n", command[0], err)
		os.Exit(notFound)
	}
	if !limited {
		limitUser(program.Pid)
	}
	context.AfterFunc(ctx, func() { _ = program.Signal(stopSignal) })

	status, err := awaitProgram(program.Pid)
	if err != nil {
		return err
	}
	if status.Signaled() {
		os.Exit(128 + int(status.Signal()))
	}
	os.Exit(status.ExitStatus())
	return nil
}

// startProgram starts a command as the only user of a new user namespace.
func startProgram(command []string) (program *os.Process, err error) {
	self := []syscall.SysProcIDMap{{ContainerID: rootfs.UserID, HostID: 0, Size: 1}}
	attr := &os.ProcAttr{
		Env: []string{}, Files: []*os.File{os.Stdin, os.Stdout, os.Stderr},
		Sys: &syscall.SysProcAttr{Setsid: true, Cloneflags: syscall.CLONE_NEWUSER, UidMappings: self, GidMappings: self},
	}
	dirInImage := takeVariable(ImageDirVariable)
	if takeVariable(OpenStdinVariable) != "" {
		if attr.Files[syscall.Stdin], err = endlessInput(); err != nil {
			return nil, err
		}
	}
	for _, v := range os.Environ() {
		if own, is := strings.CutPrefix(v, programVariable); is {
			attr.Env = append(attr.Env, own)
		}
	}

	disk.WithSyncOf(syncedDisks, func() {
		path := command[0]
		if dirInImage != "" {
			if path, err = enterImage(path, attr, dirInImage); err != nil {
				return
			}
		}
		if program, err = os.StartProcess(path, command, attr); err != nil {
			err = errors.Unwrap(err)
		}
	})
	return program, err
}

// awaitProgram returns how the program has ended. Meanwhile it reaps orphans, and tells the agent about descendants that crash.
func awaitProgram(program int) (unix.WaitStatus, error) {
	crashes := json.NewEncoder(os.NewFile(server.CrashesFD, "crashes"))
	watcher := childcrash.NewWatcher([]int{os.Getpid(), program}, childcrash.InNamespace, func(crash childcrash.Crash) {
		_ = crashes.Encode(crash) // it fails only if the agent has gone
	})
	go watcher.Run(context.Background())
	defer watcher.Flush()

	for {
		pid, status, err := watcher.Reap()
		if pid == program || err != nil && !errors.Is(err, unix.EINTR) {
			return status, err
		}
	}
}

// takeStopSignal returns the signal that the program gets when this process gets SIGTERM. It removes the variable that
// names the signal, which is not meant for the program.
func takeStopSignal() (syscall.Signal, error) {
	name := takeVariable(StopSignalVariable)
	if name == "" {
		return syscall.SIGTERM, nil
	}
	if number, err := strconv.Atoi(name); err == nil {
		return syscall.Signal(number), nil
	}
	signal := unix.SignalNum("SIG" + strings.TrimPrefix(name, "SIG"))
	if signal == 0 {
		return 0, fmt.Errorf("unknown stop signal %q", name)
	}
	return signal, nil
}
