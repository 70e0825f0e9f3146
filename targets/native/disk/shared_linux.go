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
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// ServeShared is [SharedService]. It gives up the capability to mount before it reads any request.
func ServeShared(ctx context.Context, args []string, _ func(string)) error {
	if len(args) != 1 {
		return errors.New("expected a directory as the only argument")
	}
	at := filepath.Join(args[0], SharedFiles)
	if err := os.Mkdir(at, 0o755); err != nil {
		return err
	}
	kernel, covered, err := cover(at, "/dev/fuse")
	if err != nil {
		return err
	}
	defer runtime.KeepAlive(kernel) // or else it would be closed
	if err := giveUp(unix.CAP_SYS_ADMIN); err != nil {
		return fmt.Errorf("drop the capability to mount file systems: %w", err)
	}
	j, err := serveFiles(kernel.Fd(), covered.Fd())
	if err = errors.Join(err, covered.Close()); err != nil {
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

// giveUp takes one of the first 32 capabilities from all threads of this process.
func giveUp(capability int) error {
	header, sets := &unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, new([2]unix.CapUserData)
	if err := unix.Capget(header, &sets[0]); err != nil {
		return err
	}
	for _, set := range []*uint32{&sets[0].Effective, &sets[0].Permitted, &sets[0].Inheritable} {
		*set &^= 1 << capability
	}
	if _, _, errno := syscall.AllThreadsSyscall(unix.SYS_CAPSET, uintptr(unsafe.Pointer(header)), uintptr(unsafe.Pointer(sets)), 0); errno != 0 {
		return errno
	}
	return nil
}

// Dial connects to the disk that [ServeShared] has made in a folder.
func Dial(folder string) (*Disk, error) {
	conn, err := net.Dial("unix", filepath.Join(folder, SharedSocket))
	if err != nil {
		return nil, fmt.Errorf("connect to the process that serves the disk: %w", err)
	}
	return &Disk{path: filepath.Join(folder, SharedFiles), requests: json.NewEncoder(conn), answers: json.NewDecoder(conn)}, nil
}
