//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// unsupported reports the call, and fails it. variant is the argument that is not supported, or 0 if the whole call is not.
func (c *call) unsupported(variant uintptr) (uintptr, syscall.Errno) {
	reportOnce(wire.Frame{Kind: wire.Unsupported, A: int64(c.trap), B: int64(variant)})
	return 0, syscall.ENOSYS
}

// refuse returns the error for a value of a system call that the kernel does not serve. It reports the value unless that is optional.
func refuse(trap uintptr, kind abi.Kind, value uintptr, errno syscall.Errno) syscall.Errno {
	if row, _ := abi.Find(table(), kind, value); row == nil || row.Treatment != abi.Optional {
		reportOnce(wire.Frame{Kind: wire.Refused, ID: uint64(kind), A: int64(trap), B: int64(value)})
	}
	return errno
}

// lowestFlag returns the lowest bit that is set.
func lowestFlag(flags int) uintptr { return uintptr(uint32(flags & -flags)) }

func isAccepted(kind abi.Kind, value uintptr) bool { return abi.IsAccepted(table(), kind, value) }

// ignored reports that a value of a system call does not have the effect that it has on Linux.
func ignored(trap uintptr, kind abi.Kind, value uintptr) {
	reportOnce(wire.Frame{Kind: wire.Ignored, ID: uint64(kind), A: int64(trap), B: int64(value)})
}

// check reports a value of the call, unless the table accepts it.
func (c *call) check(kind abi.Kind, value uintptr) {
	if !isAccepted(kind, value) {
		ignored(c.trap, kind, value)
	}
}

// checkFlags is check for each bit of an argument.
func (c *call) checkFlags(kind abi.Kind, i int) {
	for flags := uint32(c.args[i]); flags != 0; flags &= flags - 1 {
		c.check(kind, uintptr(flags&-flags))
	}
}

// noteRemovedPages reports that MADV_REMOVE has punched a hole in the file, if a power loss would have to know about that.
func (n *inode) noteRemovedPages() {
	if n.onDisk || n.onOtherDisk {
		ignored(syscall.SYS_MADVISE, abi.MemoryAdvice, syscall.MADV_REMOVE)
	}
}

var reportedFrames []wire.Frame

// reportOnce reports a frame with the stack of the caller, unless it has done so before.
func reportOnce(frame wire.Frame) {
	for _, earlier := range reportedFrames {
		if earlier.Kind == frame.Kind && earlier.ID == frame.ID && earlier.A == frame.A && earlier.B == frame.B {
			return
		}
	}

	reportedFrames = append(reportedFrames, frame)
	frame.Data = appendStack(nil)
	report(frame)
}
