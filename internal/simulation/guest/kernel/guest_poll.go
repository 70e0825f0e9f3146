//go:build capsize_guest

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// watchers is empty, because each descriptor knows its own entry in the runtime's poller.
type watchers struct{}

func (s *openState) notifyWatchers(directions int32) {
	for _, d := range s.descriptors {
		if d.pollDesc != nil {
			pollReady(d.pollDesc, directions)
		}
	}
}

// await waits until the object may be ready, and reports whether the call continues.
func (s *openState) await(int32) bool {
	if s.receiveTimeout != 0 {
		ignored(syscall.SYS_SETSOCKOPT, abi.SocketOption, abi.Option(syscall.SOL_SOCKET, syscall.SO_RCVTIMEO))
	}
	if s.sendTimeout != 0 {
		ignored(syscall.SYS_SETSOCKOPT, abi.SocketOption, abi.Option(syscall.SOL_SOCKET, syscall.SO_SNDTIMEO))
	}
	s.blocked.wait()
	return true
}

// PollOpen registers a descriptor with the runtime's poller, and returns an errno. Like epoll, it accepts only sockets and pipes.
func PollOpen(fd uintptr, pollDesc unsafe.Pointer) uintptr {
	d := lookUp(int(fd))
	if d == nil {
		return uintptr(syscall.EBADF)
	}
	s, pollable := d.object.(*socket)
	if !pollable {
		return uintptr(syscall.EPERM)
	}

	// The socket may have become ready before it was registered.
	pin()
	d.pollDesc = pollDesc
	if s.connection == connected || s.pendingError != 0 {
		pollReady(pollDesc, writable)
	}
	unpin()
	return 0
}

// PollClose undoes PollOpen.
func PollClose(fd uintptr) {
	if d := lookUp(int(fd)); d != nil {
		d.pollDesc = nil
	}
}

// poll answers ppoll.
func (c *call) poll() (uintptr, syscall.Errno) {
	requests := unsafe.Slice((*pollRequest)(c.pointer(0)), c.args[1])
	timeout := (*syscall.Timespec)(c.pointer(2))
	if ready := pollOnce(requests); ready > 0 || timeout != nil && timeout.Nano() <= 0 {
		return ready, 0
	}

	deadline := int64(1<<63 - 1)
	if timeout != nil {
		deadline = now + timeout.Nano()
		go wakePollersAfter(timeout.Nano())
	}
	for {
		pollers.wait()
		if ready := pollOnce(requests); ready > 0 || now >= deadline {
			return ready, 0
		}
	}
}

func wakePollersAfter(duration int64) {
	timeSleep(duration)
	pin()
	pollers.wakeAll()
	unpin()
}
