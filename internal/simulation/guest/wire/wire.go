// Package wire defines the shared memory through which a simulated node and its coordinator take turns.
//
// The coordinator writes the time and the node's input, and passes the turn. The node runs until it has nothing left to do, writes its
// output and the time of its next timer, and passes the turn back. That is one step. Only the side that has the turn touches the
// memory.
//
// The package is compiled into servers, where it runs before any package is initialized. It must not import other packages, and its
// variables must not need initialization.
package wire

import "unsafe"

// The file descriptors that a node inherits, besides its standard output and error.
const (
	MemoryFD = 3 // holds a [Memory]
	RootFD   = 4 // the node's root directory
)

// The values of [Control].Turn.
const (
	CoordinatorsTurn = 0
	NodesTurn        = 1
)

// The futex(2) operations on [Control].Turn. They are not the private ones, because two processes share it.
const (
	FutexWait = 0
	FutexWake = 1
)

// DataDir is the directory in which a node starts. It is the only one on which disk faults act.
const DataDir = "/data"

// AssertionsPath is the device to which the Antithesis SDK reports assertions.
const AssertionsPath = "/dev/assertions"

// Window is the size in bytes of a socket's send buffer and of its receive buffer.
const Window = 1 << 20

// QueueSize is the capacity in bytes of the input and of the output of a step. Pages that are never used cost nothing.
const QueueSize = 32 << 20

// Memory is the memory that a node shares with the coordinator. It outlives the node's processes, like the node's hardware.
type Memory struct {
	// Counters holds the pages of a Go server with its coverage counters. It comes first, so that it starts on a page.
	Counters [32 << 20]byte
	Control
	// Seen marks the call sites and the phrases in log lines that the node is known to have had, by hash modulo its length.
	Seen [1 << 18]bool
	// ModTimes holds the modification times of files, by inode number modulo its length. The real times would not be deterministic.
	ModTimes [1 << 16]int64
	// Reserved holds the offsets up to which fallocate has reserved space in the files on the disk, in the same way.
	Reserved [1 << 16]int64
	Input    Queue
	Output   Queue
}

// DiskModTime returns where the modification time of a file on the disk is kept. The odd slots belong to the root file system.
func (m *Memory) DiskModTime(inode uint64) *int64 {
	return &m.ModTimes[2*inode%uint64(len(m.ModTimes))]
}

// RootModTime is like [Memory.DiskModTime] for the root file system.
func (m *Memory) RootModTime(inode uint64) *int64 {
	return &m.ModTimes[(2*inode+1)%uint64(len(m.ModTimes))]
}

// Reservation returns where the offset is kept up to which a file on the disk has reserved space.
func (m *Memory) Reservation(inode uint64) *int64 { return &m.Reserved[inode%uint64(len(m.Reserved))] }

// MoveInode lets a file on the disk keep its modification time and its reserved space under a new inode number.
func (m *Memory) MoveInode(from, to uint64) {
	*m.DiskModTime(to) = *m.DiskModTime(from)
	*m.Reservation(to) = *m.Reservation(from)
}

// Control holds everything about a step that is not a [Frame]. Times and durations are in nanoseconds.
type Control struct {
	Turn uint32 // a futex

	// The coordinator sets these before it starts a process.
	Seed          [16]byte
	Address       IP
	Hostname      [64]byte // padded with zeros
	YieldInterval int64    // the average number of scheduling points between two random yields
	StartDate     int64    // the wall-clock time of files that were never modified
	// IsClient means that the process runs beside the node's server. Its standard input and output are the connection StdioID, and
	// its connections to the node's own addresses go through the coordinator.
	IsClient bool

	// Now is the monotonic clock. The coordinator sets it when a step starts, and the node when it ends: computing takes time.
	Now int64
	// NextTimer is when the node needs its next step even if it gets no input, or 0 for never.
	NextTimer int64

	// The coordinator may change these before each step.
	WallOffset  int64 // the wall clock minus the monotonic clock
	SyncLatency int64
	DiskFree    int64 // bytes; if it is 0, files cannot grow
	DiskHung    bool
	DiskFails   DiskFailures
	Journal     bool // whether to report changes to the disk
	Breakpoints [8]Selection
	Stalls      [4]Selection
	SkipDraws   int64 // how many random numbers the runtime must discard; the node sets it back to 0

	// CountersAt is the part of [Memory].Counters that holds counters. A Go server sets it when it starts.
	CountersAt Range

	// The node counts these, as evidence of faults.
	WallClockReads int64
	BlockedSyncs   int64
	DiskErrors     int64
	RefusedWrites  int64 // because DiskFree was 0
}

// DiskFailures says which operations of a disk fail with EIO.
type DiskFailures struct{ Reads, Writes, Syncs bool }

// Event is what a breakpoint waits for.
type Event uint8

// The events.
const (
	AtSite      Event = iota // a goroutine reaches a selected call site
	AtNewSite                // it reaches a site that is not in [Memory].Seen, and whose rank is below MaxRank
	AtRename                 // a file on the disk has been renamed from or to a name that contains Text
	AtSync                   // a file on the disk whose path contains Text is about to be synced
	AtLine                   // a line that contains Text has been logged
	AtNewPhrase              // like AtNewSite, for the longest phrase of a line that has been logged
)

// Selection selects call sites, or the event of a breakpoint. The zero value selects none.
type Selection struct {
	Active  bool
	Longest int64 // of a stall

	Event    Event
	IsNew    bool // an AtRename or AtSync selects like AtNewSite, and not by Text
	Text     [256]byte
	TextSize int

	// Hashes holds the [SiteHash] of each of Count named sites. If there are none, sites are selected by their rank, which is
	// derived from Salt.
	Count  int
	Hashes [64]uint64
	Salt   uint64
	// A site is selected if its rank is below MaxRank. From the time ObserveUntil on, so is the site with the LowestRank so far.
	// The node lowers LowestRank.
	MaxRank      uint64
	LowestRank   uint64
	ObserveUntil int64
}

// SiteHash returns the FNV-1a hash of the name of a call site.
func SiteHash(name string) uint64 {
	hash := uint64(14695981039346656037)
	for i := range len(name) {
		hash ^= uint64(name[i])
		hash *= 1099511628211
	}
	return hash
}

// IP is an IPv4 address, with its first byte in the highest bits.
type IP uint32

// Endpoint packs an address and a port into an argument of a [Frame].
func Endpoint(ip IP, port uint16) int64 { return int64(ip)<<16 | int64(port) }

// SplitEndpoint is the inverse of [Endpoint].
func SplitEndpoint(endpoint int64) (IP, uint16) { return IP(endpoint >> 16), uint16(endpoint) }

// Kind says what a [Frame] means, and what its fields hold.
type Kind uint32

// StdioID identifies the connection of a client to the harness.
const StdioID = 2

// Frames about sockets. ID identifies the socket. The node assigns odd IDs, and the coordinator even ones.
const (
	Listen       Kind = iota + 1 // from the node: accept TCP connections on port A
	ListenPacket                 // from the node: receive datagrams on port A
	Dial                         // from the node: connect to endpoint A from port B; Data holds its [Timeouts]
	Close                        // from the node: close the socket; with a reset if A is 1
	Blocked                      // from the node: the send buffer may be full, so send a Room frame
	Throttle                     // from the node: the receive buffer is full if A is 1, and has room again if A is 0
	SetTimeouts                  // from the node: Data holds the new [Timeouts] of a connection
	Data                         // either way: bytes of a stream
	Shutdown                     // either way: the end of a stream
	Packet                       // either way: a datagram to or from endpoint A; the node sends it from port B
	Accepted                     // to the node: listener ID has the new connection A from endpoint B
	Connected                    // to the node: the Dial has succeeded
	Failed                       // to the node: the connection has failed with errno A
	Room                         // to the node: the send buffer has room for A bytes
	Unreachable                  // either way: a datagram has found a closed port; A and B are as for a Packet in the same direction
)

// Frames in which the node reports changes to its disk. ID is an inode number.
const (
	Created      Kind = iota + 32 // in directory A with mode B; Data is the name, a zero byte and the target of a symbolic link
	Removed                       // the name Data from directory A
	Renamed                       // from directory A to directory B; Data is the old name, a zero byte and the new name
	Wrote                         // Data at offset A; B is not 0 for O_DIRECT
	Truncated                     // to size A
	Allocated                     // up to offset A
	Mapped                        // shared and writable
	SyncStarted                   // A identifies the sync; ID 0 means the whole disk; Data is empty, or holds the [Range] that it covers
	SyncFinished                  // A identifies the sync
	SetAttribute                  // Data is the name of an extended attribute, a zero byte and its value; it was removed if A is 1
	// From the node: discard the unsynced writes, of all files if ID is 0. The next step gets this frame for each file that had any.
	SyncFailed
)

// Range is the bytes of a file from Start up to, but not including, End.
type Range struct{ Start, End int64 }

// Timeouts holds the socket options that make a TCP connection fail. Durations are in nanoseconds.
type Timeouts struct {
	User           int64 // 0 if TCP_USER_TIMEOUT is not set
	Idle, Interval int64 // of keep-alive; Idle is 0 if that is off
	Probes         int64
}

// Bytes returns the memory of a value without pointers, as the Data of a frame.
func Bytes[T any](value *T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(value)), unsafe.Sizeof(*value))
}

// Value is the inverse of [Bytes].
func Value[T any](data []byte) (value T) {
	copy(Bytes(&value), data)
	return value
}

// Other frames.
const (
	Signal      Kind = iota + 64 // to the node: deliver signal A
	Stalled                      // from the node: a goroutine has stalled at the site Data because of Stalls[A]
	Stopped                      // from the node: the step has ended because of Breakpoints[A]; Data is the site, the file or the phrase
	Unsupported                  // from the node: Data is the stack of system call A; if B is not 0, only its variant B is unsupported
	Ignored                      // from the node: like Unsupported, but the call has ignored the value B of the abi.Kind ID
	Assertion                    // from the node: Data is a write to AssertionsPath of A bytes, followed by the stack
	OutOfSpace                   // from the node: the memory that holds its files is exhausted
	Described                    // from the node: Data is the coverage meta-data of the package with the index A
	Refused                      // from the node: like Ignored, but the call has failed
)

// Frames about the programs of a supervisor. ID identifies a program, as it also does in a Signal frame to a supervisor.
const (
	Launch      Kind = iota + 96 // to the node: start the supervisor.Program in Data; with the connection A as its stdio, unless A is 0
	Freeze                       // to the node: stop the program's threads if A is 1, and let them continue if A is 0
	SignalNamed                  // to the node: send signal A to the program's descendants with the name Data
	Signaled                     // from the node: the oldest of them was process A, or 0 for none; it was frozen if B is 1
	Exited                       // from the node: the program has ended with exit code A
	Crashed                      // from the node: its descendant with the name Data has died with the wait status A
	Logged                       // from the node: the program has written Data to its log
	Spun                         // from the node: the program was stopped because a thread never made a call; Data is its stack
	Called                       // from the node: Data has a line for each system call
	Used                         // from the node: it has opened the host's file Data
	Threaded                     // from the node: a process of the program has started a second thread
	LookedUp                     // from an initializer: Data is one of kernel.Lookups
)

// Frame is a message within a step.
type Frame struct {
	Kind Kind
	ID   uint64
	A, B int64
	Data []byte
}

type header struct {
	kind Kind
	size uint32
	id   uint64
	a, b int64
}

const headerSize = int(unsafe.Sizeof(header{}))

// Queue holds the frames of one step in one direction.
type Queue struct {
	Size  int // in bytes
	Bytes [QueueSize]byte
}

// Put appends a frame, and reports whether there was room for it.
func (q *Queue) Put(f Frame) bool {
	end := q.Size + headerSize + aligned(len(f.Data))
	if end > QueueSize {
		return false
	}

	*(*header)(unsafe.Pointer(&q.Bytes[q.Size])) = header{f.Kind, uint32(len(f.Data)), f.ID, f.A, f.B}
	copy(q.Bytes[q.Size+headerSize:], f.Data)
	q.Size = end
	return true
}

// At returns the frame at an offset, and the offset of the next frame. The frame's Data is valid until the queue is emptied. ok is
// false at the end of the queue, or if the queue is corrupt.
func (q *Queue) At(offset int) (f Frame, next int, ok bool) {
	size := min(q.Size, QueueSize)
	start := offset + headerSize
	if start > size {
		return Frame{}, 0, false
	}

	h := *(*header)(unsafe.Pointer(&q.Bytes[offset]))
	next = start + aligned(int(h.size))
	if next > size {
		return Frame{}, 0, false
	}
	return Frame{Kind: h.kind, ID: h.id, A: h.a, B: h.b, Data: q.Bytes[start : start+int(h.size)]}, next, true
}

func aligned(size int) int { return (size + 7) &^ 7 }
