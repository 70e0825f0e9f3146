package disk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"

	"golang.org/x/sys/unix"
)

// mountedVariable is the environment variable in which [ServeShared] passes the descriptors of the device and of the covered
// directory to itself.
const mountedVariable = "CAPSIZE_DISK_DESCRIPTORS"

// ServeShared is [SharedService]. It gives up the capability to mount before it reads any request, by executing the program again.
func ServeShared(ctx context.Context, args []string, _ func(string)) error {
	if len(args) != 1 {
		return errors.New("expected a directory as the only argument")
	}
	var kernel, covered uintptr
	if _, err := fmt.Sscan(os.Getenv(mountedVariable), &kernel, &covered); err != nil {
		return mountAndRestart(filepath.Join(args[0], SharedFiles))
	}

	j, err := serveFiles(kernel, covered)
	if err = errors.Join(err, unix.Close(int(covered))); err != nil {
		return err
	}
	listener, err := net.Listen("unix", filepath.Join(args[0], SharedSocket))
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	fmt.Println(SharedReady)
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() { _, _ = j.answer(conn, conn), conn.Close() }()
	}
}

// mountAndRestart mounts a disk, and replaces this process with one that cannot mount. It returns only if it fails.
//
// Capabilities belong to threads, and a program that is linked with cgo cannot make a system call on all its threads. After execve(2),
// only the calling thread remains.
func mountAndRestart(at string) error {
	if err := os.Mkdir(at, 0o755); err != nil {
		return err
	}
	kernel, covered, err := cover(at, "/dev/fuse")
	if err != nil {
		return err
	}
	defer func() { _, _ = kernel.Close(), covered.Close() }()
	for _, file := range []*os.File{kernel, covered} {
		if _, err := unix.FcntlInt(file.Fd(), unix.F_SETFD, 0); err != nil {
			return fmt.Errorf("clear the close-on-exec flag of %s: %w", file.Name(), err)
		}
	}
	if err := os.Setenv(mountedVariable, fmt.Sprint(kernel.Fd(), covered.Fd())); err != nil {
		return err
	}

	runtime.LockOSThread()
	if err := giveUp(unix.CAP_SYS_ADMIN); err != nil {
		return fmt.Errorf("drop the capability to mount file systems: %w", err)
	}
	return os.NewSyscallError("execve", unix.Exec("/proc/self/exe", os.Args, os.Environ()))
}

// giveUp takes one of the first 32 capabilities from this thread, and from the programs that it executes.
func giveUp(capability int) error {
	header, sets := &unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, new([2]unix.CapUserData)
	if err := unix.Capget(header, &sets[0]); err != nil {
		return err
	}
	for _, set := range []*uint32{&sets[0].Effective, &sets[0].Permitted, &sets[0].Inheritable} {
		*set &^= 1 << capability
	}
	if err := unix.Capset(header, &sets[0]); err != nil {
		return err
	}
	return unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) // or else root would regain it
}

// Dial connects to the disk that [ServeShared] has made in a folder.
func Dial(folder string) (*Disk, error) {
	conn, err := net.Dial("unix", filepath.Join(folder, SharedSocket))
	if err != nil {
		return nil, fmt.Errorf("connect to the process that serves the disk: %w", err)
	}
	return &Disk{path: filepath.Join(folder, SharedFiles), requests: json.NewEncoder(conn), answers: json.NewDecoder(conn)}, nil
}
