package replay

import (
	"time"
	"unsafe"
)

// The pipes through which a simulation asks its parent whether to continue.
const (
	RequestFD = 4
	ReplyFD   = 5
)

// HoldRequest is the first byte of a request that says that the process is held. A [Held] follows it, and any one byte is the reply.
const HoldRequest = 'H'

// Held describes a simulation that waits at [Order].HoldAt.
type Held struct {
	At  time.Duration
	PID int64 // of the process that runs [Order].HoldNode; 0 if the node has no process of its own, or is down
}

var (
	held        Held
	holdRequest = byte(HoldRequest)
	holdReply   byte
)

// SetProcess reports the process that runs a node from now on, or 0 if there is none.
//
//go:norace
func SetProcess(node string, pid int) {
	if active && order.HoldNode.is(node) {
		held.PID = int64(pid)
	}
}

// is reports whether the name is that of a node.
//
//go:norace
//go:nosplit
func (n *Name) is(node string) bool {
	for i := range min(len(node), len(n)) {
		if n[i] != node[i] {
			return false
		}
	}
	return len(node) >= len(n) || n[len(node)] == 0
}

// hold blocks the process until its parent replies.
//
//go:norace
//go:nosplit
func hold(now time.Duration) {
	held.At = now
	admitDebugger()
	write(RequestFD, unsafe.Pointer(&holdRequest), 1)
	write(RequestFD, unsafe.Pointer(&held), unsafe.Sizeof(held))
	read(ReplyFD, unsafe.Pointer(&holdReply), 1)
}
