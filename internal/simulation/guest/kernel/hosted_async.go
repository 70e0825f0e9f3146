//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"strconv"
	"syscall"
)

// setOwner answers F_SETOWN, which names the process that gets SIGIO for a descriptor with O_ASYNC.
func (c *call) setOwner() (uintptr, syscall.Errno) {
	d := lookUp(c.int(0))
	pid := c.int(2)
	owner := processNamed(strconv.Itoa(pid))
	switch {
	case d == nil:
		return 0, syscall.EBADF
	case pid < 0: // a process group
		return c.unsupported(syscall.F_SETOWN)
	case pid > 0 && owner == nil:
		return 0, syscall.ESRCH
	}

	switch d.object.(type) {
	case *socket, *pipeEnd: // Linux sends no signal for the other kinds
		d.state().owner = pid
	}
	return 0, 0
}

// signalOwner is called when the object has become ready.
func (s *openState) signalOwner() {
	if s.flags&syscall.O_ASYNC != 0 && s.owner != 0 {
		host.Signal(s.owner, syscall.SIGIO)
	}
}
