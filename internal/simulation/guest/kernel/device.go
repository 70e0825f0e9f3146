//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// device is a character device.
type device struct {
	openState
	kind deviceKind
	//lint:ignore U1000 only the hosted build uses it
	program uint64 // whose log it is, on a node that runs several
}

type deviceKind int

const (
	nullDevice deviceKind = iota + 1
	zeroDevice
	randomDevice
	logDevice
	assertionsDevice
)

// deviceAt returns the kind of the device at a path, or 0.
func deviceAt(path string) deviceKind {
	switch path {
	case "/dev/null", "/dev/stdin":
		return nullDevice
	case "/dev/zero":
		return zeroDevice
	case "/dev/random", "/dev/urandom":
		return randomDevice
	case "/dev/stdout", "/dev/stderr":
		return logDevice
	case wire.AssertionsPath:
		return assertionsDevice
	}
	return 0
}

func openDevice(kind deviceKind, flags int) uintptr {
	return open(&device{openState: openState{flags: flags & syscall.O_ACCMODE}, kind: kind}, flags)
}

func isAssertionOutput(o object) bool {
	d, isDevice := o.(*device)
	return isDevice && d.kind == assertionsDevice
}

// managesOutputFile reports whether a call empties, positions, locks or syncs a file. An SDK takes its output for a regular file, and
// silently discards all assertions if such a call fails. The output is always empty, because each write leaves it at once.
func (c *call) managesOutputFile() bool {
	switch c.trap {
	case syscall.SYS_FTRUNCATE, syscall.SYS_LSEEK, syscall.SYS_FLOCK, syscall.SYS_FSYNC, syscall.SYS_FDATASYNC:
		return true
	}
	return false
}

func (d *device) read(buffer []byte) (int, syscall.Errno) {
	switch d.kind {
	case zeroDevice:
		clear(buffer)
		return len(buffer), 0
	case randomDevice:
		return fillRandom(buffer), 0
	default:
		return 0, 0
	}
}

// write never fails. A log that has no room loses the data, which is no fault of the server.
func (d *device) write(data []byte) (int, syscall.Errno) {
	switch d.kind {
	case logDevice:
		d.log(data)
		reachLog(data)
	case assertionsDevice:
		for rest := data; len(rest) > 0; makeRoom() {
			part := rest[:min(len(rest), maxTransfer/2)]
			rest = rest[len(part):]
			report(wire.Frame{Kind: wire.Assertion, A: int64(len(part)), Data: appendStack(append([]byte(nil), part...))})
		}
	default:
	}
	return len(data), 0
}

func (d *device) close() {}
