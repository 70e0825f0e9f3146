//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// maxAttribute is the size of the largest value of an extended attribute, and of the longest list of names.
const maxAttribute = 64 << 10

// The namespaces of extended attributes. Security labels are hidden, because they depend on the host.
const userNamespace, securityNamespace = "user.", "security."

func isIn(namespace, name string) bool {
	return len(name) >= len(namespace) && name[:len(namespace)] == namespace
}

// owner is the file whose extended attributes a call concerns. The real file keeps them.
type owner struct {
	file   *file // nil if the call has a path
	path   string
	status syscall.Stat_t
}

// onAttributes answers the calls on extended attributes.
func (c *call) onAttributes() (uintptr, syscall.Errno) {
	o, errno := c.owner()
	if errno != 0 {
		return 0, errno
	}

	switch c.trap {
	case syscall.SYS_GETXATTR, syscall.SYS_LGETXATTR, syscall.SYS_FGETXATTR:
		value, errno := o.get(c.trap, c.text(1))
		if errno != 0 {
			return 0, errno
		}
		return c.returnBytes(2, value)
	case syscall.SYS_LISTXATTR, syscall.SYS_LLISTXATTR, syscall.SYS_FLISTXATTR:
		return c.returnBytes(1, o.list(c.trap))
	case syscall.SYS_REMOVEXATTR, syscall.SYS_LREMOVEXATTR, syscall.SYS_FREMOVEXATTR:
		return 0, o.change(c.trap, c.text(1), nil, 0)
	}

	if c.args[3] > maxAttribute {
		return 0, syscall.E2BIG
	}
	return 0, o.change(c.trap, c.text(1), append([]byte{}, c.bytes(2)...), c.args[4])
}

func (c *call) owner() (o owner, errno syscall.Errno) {
	switch c.trap {
	case syscall.SYS_FGETXATTR, syscall.SYS_FLISTXATTR, syscall.SYS_FSETXATTR, syscall.SYS_FREMOVEXATTR:
		d := lookUp(c.int(0))
		if d == nil {
			return o, syscall.EBADF
		}
		if o.file, _ = d.object.(*file); o.file != nil {
			o.status, errno = statAt(o.file.real, "", atEmptyPath)
		}
	case syscall.SYS_LGETXATTR, syscall.SYS_LLISTXATTR, syscall.SYS_LSETXATTR, syscall.SYS_LREMOVEXATTR:
		o.path = c.path(0)
		o.status, errno = statAt(atCurrentDir, o.path, atNoFollow)
	default:
		o.path = c.path(0)
		o.status, errno = statAt(atCurrentDir, o.path, 0)
	}
	return o, errno
}

// isReal reports whether the owner is a real file, rather than a socket, a pipe or a device.
func (o *owner) isReal() bool { return o.file != nil || o.path != "" }

// isReadOnly reports whether the owner's path leads to a file that the node may not modify.
func (o *owner) isReadOnly() bool {
	p := place{atCurrentDir, o.path}
	if o.status.Mode&syscall.S_IFMT == syscall.S_IFDIR {
		p = p.inside()
	}
	return o.file == nil && o.status.Dev == rootDevice && p.isReadOnly()
}

// returnBytes stores a result in the buffer at an argument. A buffer of size 0 only asks for the size.
func (c *call) returnBytes(i int, data []byte) (uintptr, syscall.Errno) {
	switch size := c.args[i+1]; {
	case size == 0:
	case size < uintptr(len(data)):
		return 0, syscall.ERANGE
	default:
		copyOut(c.pointer(i), data)
	}
	return uintptr(len(data)), 0
}

// attributeBuffer saves an allocation for each real call. Its content is valid until the next one.
var attributeBuffer [maxAttribute]byte

// applyTo makes a real call on one attribute. The value must not be on the stack.
func (o *owner) applyTo(trap uintptr, name string, value []byte, flags uintptr) (uintptr, syscall.Errno) {
	data := unsafe.Pointer(unsafe.SliceData(value))
	if o.file != nil {
		return linuxWithPointers(trap, o.file.real, uintptr(cString(name)), uintptr(data), uintptr(len(value)), flags)
	}
	return linuxWithPointers(trap, uintptr(cString(o.path)), uintptr(cString(name)), uintptr(data), uintptr(len(value)), flags)
}

func (o *owner) get(trap uintptr, name string) ([]byte, syscall.Errno) {
	if !o.isReal() || isIn(securityNamespace, name) {
		return nil, syscall.ENODATA
	}

	size, errno := o.applyTo(trap, name, attributeBuffer[:], 0)
	switch {
	case errno == syscall.EOPNOTSUPP && isIn(userNamespace, name): // the host's file system cannot have any
		return nil, syscall.ENODATA
	case errno != 0:
		return nil, errno
	}
	return attributeBuffer[:size], 0
}

// list returns the names of the attributes, each followed by a zero byte.
func (o *owner) list(trap uintptr) (names []byte) {
	var size uintptr
	errno := syscall.ENODATA
	if o.file != nil {
		size, errno = linuxWithPointers(trap, o.file.real, uintptr(unsafe.Pointer(&attributeBuffer)), maxAttribute)
	} else if o.isReal() {
		size, errno = linuxWithPointers(trap, uintptr(cString(o.path)), uintptr(unsafe.Pointer(&attributeBuffer)), maxAttribute)
	}
	if errno != 0 {
		return nil
	}

	start := 0
	for i, b := range attributeBuffer[:size] {
		if b != 0 {
			continue
		}
		if name := attributeBuffer[start : i+1]; !isIn(securityNamespace, string(name)) {
			names = append(names, name...)
		}
		start = i + 1
	}
	return names
}

// change sets an attribute, or removes it if the value is nil.
func (o *owner) change(trap uintptr, name string, value []byte, flags uintptr) syscall.Errno {
	ioPoint()
	switch {
	case !o.isReal():
		return syscall.EPERM
	case o.isReadOnly():
		return syscall.EROFS
	}

	_, errno := o.applyTo(trap, name, value, flags)
	switch {
	case !isIn(userNamespace, name): // an access control list, which a power loss treats like the file's mode
		return errno
	case errno == syscall.EOPNOTSUPP: // tmpfs has user attributes only since Linux 6.6
		return refuse(trap, abi.Call, trap, errno)
	case errno != 0:
		return errno
	}

	frame := wire.Frame{Kind: wire.SetAttribute, Data: append([]byte(name+"\x00"), value...)}
	if value == nil {
		frame.A = 1
	}
	inodeOf(&o.status).journal(frame)
	return 0
}
