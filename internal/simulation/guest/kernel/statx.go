//go:build linux && (amd64 || capsize_guest)

package kernel

import "syscall"

// extendedStatus is a struct statx.
type extendedStatus struct {
	mask, blockSize                uint32
	_                              uint64
	links, user, group             uint32
	mode                           uint16
	number, size, blocks           uint64
	_                              uint64
	accessed, _, changed, modified extendedTime // the second is the time of creation
	_, _                           uint32
	_, deviceMinor                 uint32
	_                              [14]uint64
}

// extendedTime is a struct statx_timestamp.
type extendedTime struct {
	seconds     int64
	nanoseconds uint32
	_           int32
}

// statExtended answers statx with what fstatat would return.
func (c *call) statExtended() syscall.Errno {
	const basicFields = 0x7ff // STATX_BASIC_STATS

	if c.pointer(4) == null {
		return syscall.EFAULT // which is how programs probe for the call
	}
	status, errno := c.status(c.args[2] & (atNoFollow | atEmptyPath))
	if errno != 0 {
		return errno
	}

	modified := extendedTime{seconds: status.Mtim.Sec, nanoseconds: uint32(status.Mtim.Nsec)}
	put(c.pointer(4), extendedStatus{
		mask: basicFields, blockSize: uint32(status.Blksize), links: uint32(status.Nlink), user: status.Uid, group: status.Gid,
		mode: uint16(status.Mode), number: status.Ino, size: uint64(status.Size), blocks: uint64(status.Blocks),
		accessed: modified, changed: modified, modified: modified,
		deviceMinor: uint32(status.Dev), // disguise leaves only small numbers
	})
	return 0
}
