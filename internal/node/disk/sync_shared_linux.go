package disk

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"golang.org/x/sys/unix"
)

// syncSocket is where the agent of a container node receives the listeners of seccomp filters. An abstract socket
// belongs to the network namespace, which is all that the agent and the node's processes share.
var syncSocket = &net.UnixAddr{Net: "unixgram", Name: "@capsize-syncs"}

// ExecWithSyncs is [ExecService]. It leaves no process behind, so the command keeps its place in the container.
func ExecWithSyncs(_ context.Context, command []string, _ func(string)) error {
	if len(command) == 0 {
		return errors.New("the image has no command")
	}
	path, err := exec.LookPath(command[0])
	if err != nil && !errors.Is(err, exec.ErrDot) {
		const notFound = 127 // as in a shell and in the other runtimes
		fmt.Fprintf(os.Stderr, "cannot start %s: %v\n", command[0], errors.Unwrap(err))
		os.Exit(notFound)
	}

	runtime.LockOSThread() // only this thread gets the filter, and only this one remains after execve(2)
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return os.NewSyscallError("prctl", err)
	}
	listener, err := interceptSync()
	if err == nil {
		err = handOver(int(listener))
	}
	if err != nil {
		return fmt.Errorf("intercept sync(2) for the disk that simulates power loss: %w", err)
	}
	return fmt.Errorf("cannot start %s: %w", command[0], unix.Exec(path, command, os.Environ()))
}

// handOver sends a descriptor to [AcceptSyncs].
func handOver(listener int) error {
	socket, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	return unix.Sendmsg(socket, []byte{0}, unix.UnixRights(listener), &unix.SockaddrUnix{Name: syncSocket.Name}, 0)
}

// AcceptSyncs makes the calls that [ExecWithSyncs] intercepts act on the disks that [ServeShared] has made in some
// folders, until ctx ends. It ignores empty names.
func AcceptSyncs(ctx context.Context, folders ...string) error {
	var paths []string
	for _, folder := range folders {
		if folder != "" {
			paths = append(paths, filepath.Join(folder, SharedFiles))
		}
	}
	socket, err := net.ListenUnixgram(syncSocket.Net, syncSocket)
	if err != nil {
		return fmt.Errorf("listen for the node's processes: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = socket.Close() })

	go func() {
		const descriptorSize = 4
		control := make([]byte, unix.CmsgSpace(descriptorSize))
		for {
			_, size, _, _, err := socket.ReadMsgUnix(make([]byte, 1), control)
			if err != nil {
				return
			}
			messages, _ := unix.ParseSocketControlMessage(control[:size]) // anything but a descriptor is dropped
			for _, message := range messages {
				listeners, _ := unix.ParseUnixRights(&message)
				for _, listener := range listeners {
					go answerSyncs(uintptr(listener), paths)
				}
			}
		}
	}()
	return nil
}
