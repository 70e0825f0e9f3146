package replay

import (
	"time"
	"unsafe"
)

// OrderFile holds the order of a replay, in the directory of its run.
const OrderFile = "replay.order"

// Order says how a replay differs from the original run. The zero value changes nothing. Times count from the start of the load.
//
// An Order contains no pointers, so that it can be read into static memory.
type Order struct {
	// Record writes what happens to each message between two nodes to [RecordFile]. It does not change the history.
	Record bool

	// Hold blocks the whole process at the first call of this package from HoldAt on, until its parent lets it continue. It does not
	// change the history. The parent is told the process of HoldNode, if that node has one of its own.
	Hold     bool
	HoldAt   time.Duration
	HoldNode Name
	// CopiesDisks writes [DisksFile] before the hold. The history after it may differ.
	CopiesDisks bool

	// Future, unless it is 0, selects other random numbers from ForkAt on.
	Future uint64
	ForkAt time.Duration

	// Omit has the faults that are not injected.
	Omit Faults

	// Withhold has a stream whose messages are not delivered from WithholdAt on. Messages with a number below WithholdFrom are exempt,
	// since a process may take several at one instant. With FinalReads, the stream resumes at EndAt, because the cluster has to recover.
	Withhold     Stream
	WithholdAt   time.Duration
	WithholdFrom uint32

	// EndAt, unless it is 0, ends the load early. FinalReads says whether the final reads are made nevertheless.
	EndAt      time.Duration
	FinalReads bool

	// OrderedJournal gives the disks of simulated servers the journal of [JournalParameter]. Unlike that parameter, it leaves the input
	// of the run as it is, so the history stays the same until a power loss.
	OrderedJournal bool

	// Control makes the replay of an application a control, whose load ends at ControlUntil. No step of the run follows that load.
	Control      Control
	ControlUntil time.Duration
}

// Control is the one thing that a replay changes in order to find out whether it was the cause of something.
type Control uint8

// The controls. The zero value is none.
const (
	WithoutFaults Control = iota + 1
	WithoutRelief         // the load is not reduced if the application does not recover
)

// Bytes returns the content of [OrderFile]. Only the same executable can read it.
func (o *Order) Bytes() []byte { return bytesOf(o) }

// bytesOf returns the memory of a value that contains no pointers.
func bytesOf[T any](value *T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(value)), unsafe.Sizeof(*value))
}

// ChangesRun reports whether the replay may have another history than the original run.
func (o *Order) ChangesRun() bool {
	return o.Future != 0 || o.Omit != Faults{} || o.Withhold != Stream{} || o.EndAt != 0 || o.OrderedJournal || o.Control != 0
}

// Name is the name of a node, padded with zeros.
type Name [64]byte

// NameOf converts the name of a node.
func NameOf(node string) (name Name) {
	copy(name[:], node)
	return name
}

// Stream identifies one direction of a connection, or the datagrams from one port to another.
type Stream struct {
	From, To         Name
	FromPort, ToPort int64
}

// Bytes returns the memory of the stream, which is how [RecordFile] holds it.
func (s *Stream) Bytes() []byte { return bytesOf(s) }

// MaxFaults is how many faults a run can have if an order is to omit any of them.
const MaxFaults = 4096

// Faults is a set of faults, identified by their IDs in the run.
type Faults [MaxFaults / 64]uint64

// With returns the set with one more fault.
func (f Faults) With(id int) Faults {
	f[id/64] |= 1 << (id % 64)
	return f
}

// Has reports whether a fault is in the set.
//
//go:norace
func (f *Faults) Has(id int) bool { return id < MaxFaults && f[id/64]&(1<<(id%64)) != 0 }
