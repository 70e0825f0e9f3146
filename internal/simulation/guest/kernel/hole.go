//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// deallocate answers the modes of fallocate that change the content of a range.
func (f *file) deallocate(mode int, offset, end int64) syscall.Errno {
	switch mode {
	case abi.PunchHole | abi.KeepSize:
		return f.punchHole(offset, end)
	case abi.ZeroRange, abi.ZeroRange | abi.KeepSize:
		if errno := f.allocate(mode&abi.KeepSize, offset, end-offset); errno != 0 {
			return errno
		}
		return f.punchHole(offset, end)
	}

	if others := mode &^ (abi.KeepSize | abi.PunchHole | abi.ZeroRange); others != 0 {
		return refuse(syscall.SYS_FALLOCATE, abi.AllocationMode, lowestFlag(others), syscall.EOPNOTSUPP)
	}
	return syscall.EOPNOTSUPP // Linux rejects these combinations too
}

// punchHole zeroes a range, and reports that as writes. It skips the parts without data, because the range may be huge.
func (f *file) punchHole(offset, end int64) syscall.Errno {
	if f.inode.fails(shared.DiskFails.Writes) {
		return syscall.EIO
	}

	buffer := make([]byte, chunkSize)
	for ; offset < min(end, f.inode.size); offset += chunkSize {
		chunk := buffer[:min(chunkSize, min(end, f.inode.size)-offset)]
		if n, _ := transfer(syscall.SYS_PREAD64, f.real, chunk, offset); n == len(chunk) && isZero(chunk) {
			continue
		}

		_, errno := linux(syscall.SYS_FALLOCATE, f.real, abi.PunchHole|abi.KeepSize, uintptr(offset), uintptr(len(chunk)))
		if errno != 0 {
			return errno
		}
		clear(chunk)
		f.inode.journal(wire.Frame{Kind: wire.Wrote, A: offset, Data: chunk})
		makeRoom()
	}
	touch(f.inode.modTime)
	return 0
}

func isZero(data []byte) bool {
	for _, b := range data {
		if b != 0 {
			return false
		}
	}
	return true
}
