//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// syscallCost is the virtual time that a system call takes, in nanoseconds.
const syscallCost = 500

// callRows holds the row of each system call that has one.
var callRows [512]*abi.Row

// bootCalls adds the calls of a table, and replaces those of an earlier one.
func bootCalls(table []abi.Row) {
	for i := range table {
		row := &table[i]
		for _, member := range row.Members {
			if row.Kind == abi.Call && member.Value < uintptr(len(callRows)) {
				callRows[member.Value] = row
			}
		}
	}
}

func (c *call) dispatch() (uintptr, syscall.Errno) {
	if c.trap >= uintptr(len(callRows)) || callRows[c.trap] == nil {
		return c.unsupported(0)
	}

	switch row := callRows[c.trap]; row.Handler {
	case abi.Descriptors:
		return c.onDescriptor()
	case abi.Files:
		return c.onFile()
	case abi.Paths:
		return c.onPath()
	case abi.Transfers:
		return c.onTransfer()
	case abi.Attributes:
		return c.onAttributes()
	case abi.Mappings:
		return c.onMapping()
	case abi.Sockets:
		return c.onSocket()
	case abi.Channels:
		return c.onChannel()
	case abi.System:
		return c.onSystem()
	case abi.Succeed:
		return 0, 0
	case abi.Fail:
		return 0, refuse(c.trap, abi.Call, c.trap, syscall.ENOSYS)
	default:
		return c.dispatchOwn(row)
	}
}

// null is the pointer that points to nothing.
var null pointer

// iovec is a struct iovec.
type iovec struct {
	base   pointer
	length uintptr
}

// bytes returns the data that an argument points to. The next argument is its length.
func (c *call) bytes(i int) []byte { return bytesAt(c.pointer(i), c.args[i+1]) }

// buffer returns room for the data that will be copied to where an argument points. The next argument is its length.
func (c *call) buffer(i int) []byte { return bufferFor(c.pointer(i), c.args[i+1]) }

// vectors returns the array of buffers that an argument points to. The next argument is its length.
func (c *call) vectors(i int) []iovec { return arrayAt[iovec](c.pointer(i), c.args[i+1]) }

// int returns an argument that is a C int, such as a file descriptor.
func (c *call) int(i int) int { return int(int32(c.args[i])) }

// cString returns a copy of a string that ends with a zero byte.
func cString(s string) unsafe.Pointer { return unsafe.Pointer(&append([]byte(s), 0)[0]) }
