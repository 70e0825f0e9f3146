package userns

import (
	"errors"
	"os"
	"sync"
	"syscall"
)

// Check returns nil if a process can create a user namespace and change the mounts in it, and otherwise the cause and the remedy.
func Check() error { return checked() }

var checked = sync.OnceValue(func() error {
	// A child that unshares its mounts also makes them private, before it executes its program. This program cannot exist, so ENOTDIR means
	// that every earlier step has succeeded.
	_, err := syscall.ForkExec(os.DevNull+"/none", nil, &syscall.ProcAttr{Sys: &syscall.SysProcAttr{
		Cloneflags:   syscall.CLONE_NEWUSER,
		Unshareflags: syscall.CLONE_NEWNS,
		UidMappings:  []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings:  []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}})
	if errors.Is(err, syscall.ENOTDIR) {
		return nil
	}
	return Refused(err)
})
