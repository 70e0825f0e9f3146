package harness

import (
	"context"
	"io"
	"time"
)

// Killer is implemented by nodes that can be killed like in a crash (SIGKILL). The node stays down until Restart.
type Killer interface {
	Kill(ctx context.Context) error
	// Restart starts the node again with the data on its disk. It returns when the process runs, which may be before
	// the node serves.
	Restart(ctx context.Context) error
}

// PowerSwitch is implemented by a [Killer] whose machine can lose power. The other nodes then get no notice: they find out by a
// timeout, or by a reset after Restart. If a node lacks this method, a power loss uses Kill.
type PowerSwitch interface {
	PowerOff(ctx context.Context) error
}

// Pauser is implemented by nodes that can be frozen (SIGSTOP). A paused node keeps its memory, connections and ports. If the machine
// may be unable to do so, the node also has the method CanPause() error, which says why.
type Pauser interface {
	Pause(ctx context.Context) error
	Resume(ctx context.Context) error
}

// Divisible is implemented by nodes with several processes, of which a fault may hit one alone.
type Divisible interface {
	// Process returns the node as if it had only this process. The result is a [Killer], a [Stopper], a [Pauser] and
	// a [ProcessInspector]. The error says which processes there are.
	Process(name string) (Node, error)
}

// ProcessInspector is implemented by nodes that know the state of their process. It is the evidence for kills and
// pauses, and keeps overlapping faults from picking the same node.
type ProcessInspector interface {
	ProcessState(ctx context.Context) (ProcessState, error)
}

// Stopper is implemented by nodes that can be shut down in an orderly way, with SIGTERM or the server's own stop
// signal. The node stays down until [Killer].Restart.
type Stopper interface {
	Terminate(ctx context.Context) error
}

// DiskWiper is implemented by nodes whose disk can be emptied while they are dead, so that they restart without data.
type DiskWiper interface {
	// CanWipe returns an error that says why, if this node cannot restart without data.
	CanWipe() error
	// Wipe returns nil once the disk is empty.
	Wipe(ctx context.Context) error
}

// DiskForgetter is implemented by nodes whose disk can forget what was not synced, while they are dead. It needs
// [Env].DisksForget.
type DiskForgetter interface {
	// CanForget returns an error that says why, if the disk of this node cannot forget.
	CanForget() error
	// Forget returns how many of the bytes that were written to the disk are gone. It also empties the node's /dev/shm.
	Forget(ctx context.Context) (bytes int64, err error)
}

// DiskDamager is implemented by nodes whose data files can be damaged while they are dead. The damage is durable.
type DiskDamager interface {
	// CanDamage returns an error that says why, if the files of this node cannot be damaged.
	CanDamage() error
	// DamageDisk damages one file, and describes what it did: "flipped bit 3 of byte 4096 in snap/db". If no file is eligible, the
	// error wraps [ErrNoCandidate].
	DamageDisk(ctx context.Context, d Damage) (did string, err error)
	// Damaged reports whether DamageDisk has succeeded since the cluster started, or has failed in a way that may have changed a file.
	Damaged() bool
}

// Damage says how a [DiskDamager] damages a file.
type Damage struct {
	Truncate bool // cut off the end of the file, instead of inverting one bit
	// Pattern must match the end of the file's path in the data directory, with the syntax of path.Match: "*.wal", "msgs/*.blk".
	// "" matches every file.
	Pattern string
	Seed    uint64 // chooses the file, the byte and the bit
}

// DiskFiller is implemented by nodes whose disk can be filled completely and freed again, whatever state the node is
// in. It needs an [Env].DiskLimit. FreeDisk does nothing if the disk was not filled.
type DiskFiller interface {
	FillDisk(ctx context.Context) error
	FreeDisk(ctx context.Context) error
	// DiskSpace returns how many bytes are free.
	DiskSpace(ctx context.Context) (free int64, err error)
}

// RefusalCounter is an optional interface of a [DiskFiller]. With it, a full disk counts as tested only if the server noticed it.
type RefusalCounter interface {
	// RefusedWrites returns how many writes have failed or been cut short for lack of space since the cluster started. The error wraps
	// [errors.ErrUnsupported] if the disk cannot tell.
	RefusedWrites(ctx context.Context) (int64, error)
}

// DiskHanger is implemented by nodes whose disk can hang: a write is neither safe nor refused until the disk goes on. If
// HangDisk was called several times, ReviveDisk must be called as often. Both work whatever state the node is in.
type DiskHanger interface {
	// CanHangDisk returns an error that says why, if the disk of this node cannot hang.
	CanHangDisk() error
	HangDisk(ctx context.Context) error
	// ReviveDisk lets the disk go on. It does nothing if the disk does not hang.
	ReviveDisk(ctx context.Context) error
	// HeldWrites returns how many writes have had to wait since the cluster started.
	HeldWrites(ctx context.Context) (int64, error)
}

// DiskFailer is implemented by nodes whose disk can fail with EIO. It needs [Env].DisksForget. If FailDisk was called several times for an
// operation, RepairDisk must be called as often. Both work whatever state the node is in.
type DiskFailer interface {
	// CanFailDisk returns an error that says why, if the disk of this node cannot fail.
	CanFailDisk() error
	FailDisk(ctx context.Context, op DiskOperation) error
	RepairDisk(ctx context.Context, op DiskOperation) error
	// DiskErrors returns how many operations have failed since the cluster started.
	DiskErrors(ctx context.Context) (int64, error)
}

// DiskOperation is what a [DiskFailer] makes fail.
type DiskOperation string

// The operations of a disk.
const (
	DiskRead  DiskOperation = "read"
	DiskWrite DiskOperation = "write" // a failed write has no effect
	// DiskSync fails if the file has unsynced writes. As on Linux, they are lost, and the next sync succeeds.
	DiskSync DiskOperation = "fsync"
)

// ClockShifter is implemented by nodes whose wall clock can be set wrong. It needs [Env].ClocksShift.
type ClockShifter interface {
	// CanShiftClock returns an error that says why, if the clock of this node cannot be shifted.
	CanShiftClock() error
	// ShiftClock replaces the shift, also for processes that start later. The zero value sets the clock right.
	ShiftClock(ctx context.Context, by ClockShift) error
	// ClockError asks the server for its time, and returns how far ahead that is, give or take.
	ClockError(ctx context.Context) (ahead, within time.Duration, err error)
}

// ClockShift is how wrong a clock is: by an offset, or more and more from now on.
type ClockShift struct {
	Offset time.Duration
	Drift  float64 // 0.01 is one percent too fast
}

// ResourceLimiter is implemented by nodes whose CPU time and memory can be limited. Squeeze sets limits and must be
// followed by Release before the next Squeeze. Release removes them, whatever state the node is in, and does nothing if
// there are none.
type ResourceLimiter interface {
	// CanSqueeze returns an error that says why, if these limits cannot be set.
	CanSqueeze(Squeeze) error
	Squeeze(ctx context.Context, s Squeeze) error
	Release(ctx context.Context) error
	Pressure(ctx context.Context) (Pressure, error)
}

// Squeeze holds the limits that a [ResourceLimiter] sets. 0 means that a limit is left as it is.
type Squeeze struct {
	CPUs   float64 // cores: 0.1 is a tenth of one
	Memory int64   // bytes
}

// Pressure shows how much the limits have affected the process of a node since the cluster started.
type Pressure struct {
	Throttled time.Duration // how long the process was ready to run but was held back
	Periods   int64         // the number of scheduling periods in which that happened
	Memory    int64         // bytes in use now
	Limit     int64         // bytes it may use now; 0 means no limit
	Failures  int64         // how often it tried to use more memory than its limit
}

// ProcessState is the state of a node's process.
type ProcessState struct {
	State RunState
	PID   int // of the process, or another number that changes with each start; 0 when dead
	// How says how a dead process ended, such as "exit code 1" or "killed by the kernel: out of memory"; "" if not
	// known.
	How string
	// ByItself is true if a dead process is known to have ended without Kill or Terminate, so that no fault is going to
	// restart it.
	ByItself bool
	// Forced is true if Terminate had to kill the process, because it did not exit in time after its stop signal.
	Forced bool
}

// RunState is whether a process runs.
type RunState string

// The states of a process.
const (
	Running RunState = "running"
	Paused  RunState = "paused"
	Dead    RunState = "dead"
)

// Link is one direction of the connection between two nodes: it carries what From sends to To.
type Link struct{ From, To string }

// Traffic holds the counters of a link since the cluster started.
type Traffic struct {
	Passed int64 // bytes delivered
	Held   int64 // bytes (or packets, depending on the runtime) that were not delivered because the link was cut or refused
	Resets int64 // connections reset
	// Delayed is how much was delivered late because of a [Shaping]. Passed includes it.
	Delayed int64
	Lost    int64 // bytes (or packets) that were dropped because of a [Shaping]
}

// Network is implemented by clusters whose links can be cut: what is sent over a cut link is silently dropped or held
// back. Cuts nest: a link works again when it was mended as often as it was cut. If Cut returns an error, it has cut
// nothing.
type Network interface {
	Cut(ctx context.Context, links []Link) error
	Mend(ctx context.Context, links []Link) error
	// Traffic returns the counters of every link. They are the evidence for a cut.
	Traffic(ctx context.Context) (map[Link]Traffic, error)
}

// Refuser is implemented by clusters whose links can be refused: connections over them are reset, and new ones are
// rejected at once, so that the sender notices. Refusals nest like cuts. A link that is both cut and refused behaves
// like a cut one. If Refuse returns an error, it has changed nothing. [Traffic].Held includes what was refused.
type Refuser interface {
	Refuse(ctx context.Context, links []Link) error
	Admit(ctx context.Context, links []Link) error
	Traffic(ctx context.Context) (map[Link]Traffic, error)
}

// ClientNetwork is implemented by clusters whose nodes can be cut off from their clients, in both directions, but not
// from each other. These cuts are silent and nest, like those of [Network]. If CutClients returns an error, it has cut
// nothing.
type ClientNetwork interface {
	CutClients(ctx context.Context, nodes []string) error
	MendClients(ctx context.Context, nodes []string) error
	// ClientTraffic returns the counters of the connections between each node and its clients.
	ClientTraffic(ctx context.Context) (map[string]Traffic, error)
}

// ResponseCutter is a [ClientNetwork] that can drop only the data that nodes send to their clients. Clients can still connect, and
// their requests arrive. These cuts nest, and ClientTraffic counts what they hold. If CutResponses returns an error, it has cut nothing.
type ResponseCutter interface {
	ClientNetwork
	CutResponses(ctx context.Context, nodes []string) error
	MendResponses(ctx context.Context, nodes []string) error
}

// Prober is implemented by clusters that can test their links independently of the system under test.
type Prober interface {
	// Probe sends a message over every link and reports on which links it arrived. The result does not depend on
	// whether the nodes run. Links that were not tested are missing.
	Probe(ctx context.Context) (map[Link]bool, error)
}

// Members is implemented by clusters whose membership can be changed.
type Members interface {
	// RemoveMember removes a node from the membership and stops it.
	RemoveMember(ctx context.Context, node string) error
	// AddMember adds a node to the membership again and starts it with an empty disk. It must also work after a
	// RemoveMember that failed half-way. It does nothing to a member that runs.
	AddMember(ctx context.Context, node string) error
	// Members returns the names of the current members.
	Members(ctx context.Context) ([]string, error)
}

// Versioned is implemented by clusters that know which versions run, such as the server's under "etcd", both together under
// "server", the digest of a container image under "image NAME", and the path of an installed server under "program".
type Versioned interface{ Versions() map[string]string }

// Shaping describes how a [Shaper] degrades a link.
type Shaping struct {
	Delay, Jitter time.Duration // data is delayed by Delay ± a random part of Jitter, in order
	Loss          float64       // the probability that a packet is lost: 0.3
	Rate          int64         // bytes per second; 0 means no limit
	Reset         bool          // reset the connections that are open now
}

// Shaper is implemented by clusters whose links can be slowed down, made lossy, and reset. A [Shaping] replaces the
// earlier one of the link and lasts until Unshape. One that only resets connections leaves the earlier one in place and
// needs no Unshape. If Shape returns an error, it has changed nothing. Faults get the Shaper from [ShaperOf].
type Shaper interface {
	// CanShape returns an error that says why, if links cannot be shaped like this.
	CanShape(s Shaping) error
	Shape(ctx context.Context, links []Link, s Shaping) error
	Unshape(ctx context.Context, links []Link) error
	Traffic(ctx context.Context) (map[Link]Traffic, error)
}

// Leaders is implemented by clusters that know their leaders. They must ask a majority of the nodes, because a leader
// that is cut off may not know that it has been replaced.
type Leaders interface {
	// Leaders returns the names of the current leaders: none during an election, several if each shard has its own.
	Leaders(ctx context.Context) ([]string, error)
}

// Recoverer is implemented by clusters that know when they have recovered from faults.
type Recoverer interface {
	// Recovered waits until there is a leader and every replica is up to date, or until ctx ends.
	Recovered(ctx context.Context) error
}

// Logs is implemented by clusters that can return the log of a node.
type Logs interface {
	Logs(ctx context.Context, node string) (io.ReadCloser, error)
}

// AboutOf returns how a target describes itself, or the zero value if it doesn't.
func AboutOf(t Target) About {
	if d, ok := t.(Describer); ok {
		return d.About()
	}
	return About{}
}
