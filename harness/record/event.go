package record

import (
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/hazard"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Event is something that happened to a node, or to capsize itself, beside the calls and the faults. See harness.Env.Event.
type Event struct {
	At   time.Duration `json:"at_ns"` // since the start of the load; negative if earlier. Env.Event sets it
	Kind EventKind     `json:"kind"`
	Node string        `json:"node,omitempty"`
	Term uint64        `json:"term,omitempty"`   // of NodeLeads: the term of the leader, where it is known
	Text string        `json:"text,omitempty"`   // how the process ended: "exit status 2"; of Noticed, what happened
	Log  string        `json:"log,omitempty"`    // what the node wrote about it: see harness.Excerpt
	For  time.Duration `json:"for_ns,omitempty"` // of Stalled, NodeLags and ReplicasRepaired: how long
	// Index is of NodeApplied and NodeRemoved: an entry of the replicated log. Hash is of all that the node has applied up to there.
	Index uint64 `json:"index,omitempty"`
	Hash  string `json:"hash,omitempty"`
	// Written is of NodeLogged: when the node wrote the failure, counted like At. It is 0 if that is not known.
	Written time.Duration `json:"written_ns,omitempty"`
	// OtherLeaders is of NodeLeads, in a cluster with one leader per shard: the other nodes of the same role that are leaders at
	// this time, comma-separated. The node replaces only the leaders that are not listed.
	OtherLeaders string `json:"other_leaders,omitempty"`
	// Action is of Unsimulated: Text without the node's name at its beginning, so that the same action of several nodes is listed once.
	Action string `json:"action,omitempty"`
	// InMemory is of StateOutsideDisk: the files are in /dev/shm, so a power loss does reach them.
	InMemory bool `json:"in_memory,omitempty"`
	// SharedBy is of StateOutsideDisk: the files are in a shared volume, which a power loss of all these comma-separated nodes does reach.
	SharedBy string `json:"shared_by,omitempty"`
	// InSync is of ReplicasInSync: the comma-separated nodes.
	InSync string `json:"in_sync,omitempty"`
	// WillRestart is of NodeCrashed: a restart policy starts the process again.
	WillRestart bool `json:"will_restart,omitempty"`
	// IsClean is of NodeCrashed: the exit code was 0.
	IsClean bool `json:"clean,omitempty"`
	// Setting is of SettingSeen. Its type is not part of the API.
	Setting *hazard.Setting `json:"setting,omitempty"`
	// AdviceParts is the advice in Text as data, if there is any. Its type is not part of the API.
	AdviceParts *remedy.Text `json:"advice_parts,omitempty"`
}

// EventKind says what has happened.
//
// The time of a NodeLogged event is when capsize searched the log, and not when the failure occurred. If a target does not report its
// elections, capsize polls for the leader, and records NodeLeads without a term for each node that the previous poll did not name.
type EventKind string

// The kinds of events.
const (
	NodeLeads   EventKind = "leads"   // the node became the leader
	NodeStarted EventKind = "started" // the process of the node started
	NodeStopped EventKind = "stopped" // the process ended because capsize ended it
	NodeCrashed EventKind = "crashed" // the process ended by itself
	NodeKilled  EventKind = "killed"  // the process got a SIGKILL that capsize did not send
	NodeLogged  EventKind = "logged"  // the log of a running node has a panic, a data race or a failed assertion
	NodeApplied EventKind = "applied" // the node applied an entry that others applied differently
	NodeRemoved EventKind = "removed" // the node removed an entry from its log that it had applied
	Reached     EventKind = "reached" // the service got to a place that it marks: Text is its name
	Stalled     EventKind = "stalled" // capsize itself stood still
	Noticed     EventKind = "noticed" // anything else that belongs in the report

	// ChildCrashed means that a child process of the node's server died of a fatal signal. Text names both. The node is still up.
	ChildCrashed EventKind = "child-crashed"

	NodeUpgraded EventKind = "upgraded"       // from now on, the node starts with the version Text
	NodeStarting EventKind = "starting"       // only in runs of earlier releases: the server seemed to be starting still; Text says why
	WaitsByClock EventKind = "waits-by-clock" // the thread Text waits for a time of a wall clock that is shifted
	DiskFull     EventKind = "disk-full"      // the node ran out of space although no fault filled its disk: Text says where
	// ClientFailed means that a client broke its protocol, or could not connect for a reason of capsize's own. The run
	// ends with Text as its error, and its history is never checked.
	ClientFailed EventKind = "client-failed"
	LogUnread    EventKind = "log-unread" // the node's log could not be searched for failures: Text says why
	// Unsimulated means that a node did something that the simulator cannot reproduce, such as an unsupported system call. Text
	// is a sentence that says what, and Log is the stack. The server may misbehave because of that, so no finding of the run
	// counts as a violation.
	Unsimulated EventKind = "unsimulated"
	// CallRefused is like Unsimulated, for a system call that has failed in a way for which most programs have a fallback. It puts
	// only later findings in doubt, and is mentioned only if there are any.
	CallRefused EventKind = "call-refused"
	// NodeThreaded means that a supervised server has started a thread. Its threads switch only at system calls.
	NodeThreaded EventKind = "threaded"
	// StateOutsideDisk means that the node may keep its state in files on which disk faults do not act, so that these faults do not count
	// for its role. Text names the files and says what to change, or why they could not be listed.
	StateOutsideDisk EventKind = "state-outside-disk"
	// MembersUnused means that other nodes run the server under test too, but that the plan gives them no clients. Text names them.
	MembersUnused EventKind = "members-unused"
	// NodeLags means that the node was still behind when a harness.Recoverer gave up. Text says how far, and For is how long its position in
	// the log had been seen not to change.
	// Log is set only if the node has stopped replicating and will not try again. It is the node's error.
	NodeLags EventKind = "lags"
	// StepOmitted means that a step of the test could not be done, so that the run cannot be valid. Text says which, and why.
	StepOmitted EventKind = "step-omitted"
	// WritesDeferred means that the server acknowledges writes before it applies them, as with 202 Accepted. Text quotes the status.
	WritesDeferred EventKind = "writes-deferred"
	// ReplicasInSync says which other nodes had all of the node's acknowledged writes when it lost power, according to that node.
	ReplicasInSync EventKind = "in-sync"
	// ReplicasRepaired means that capsize has made the replicas agree, as an operator would with a repair. Text says how. For is how
	// long they had been seen to differ, or 0 if they were not compared.
	ReplicasRepaired EventKind = "repaired"
	// WritesSynced means that every node is set to sync a write before it acknowledges it, so that the promises exclude neither a power
	// loss nor a kill. Text has the setting.
	WritesSynced EventKind = "writes-synced"
	// SettingSeen means that a datastore has reported one of the values that decide what it can lose, or when it stops.
	SettingSeen EventKind = "setting"

	// These kinds are about the assertions of an Antithesis SDK. Text is the message of one. A marker is a Sometimes or a Reachable
	// assertion, and has the event Reached when it is met.

	AssertionFailed   EventKind = "assertion-failed"   // for the first time on the node; Log has its details and its place
	AssertionHeld     EventKind = "assertion-held"     // an Always assertion was true, for the first time before or since the load began
	AssertionDeclared EventKind = "assertion-declared" // the program has an Always assertion that is to be evaluated
	MarkerDeclared    EventKind = "marker-declared"    // the program has a marker that is to be met
	AssertionsLost    EventKind = "assertions-lost"    // some of the node's assertions could not be read: Text says why

	// QuietRequested means that a test has asked for a time without faults, whose length is For.
	QuietRequested EventKind = "quiet-requested"
	// FaultsPaused means that a test in the node has asked for no faults until its next FaultsResumed.
	FaultsPaused  EventKind = "faults-paused"
	FaultsResumed EventKind = "faults-resumed"
	// TestFailed means that the test command Text has exited with an error for the first time. Log is from its output.
	TestFailed EventKind = "test-failed"
)

// UnmarshalText refuses a word that is no kind of event.
func (k *EventKind) UnmarshalText(text []byte) error {
	switch *k = EventKind(text); *k {
	case NodeLeads, NodeStarted, NodeStopped, NodeCrashed, NodeKilled, NodeLogged, NodeApplied, NodeRemoved, Reached, Stalled, Noticed,
		NodeUpgraded, NodeStarting, WaitsByClock, DiskFull, ClientFailed, LogUnread, Unsimulated, CallRefused, NodeThreaded, ChildCrashed,
		StateOutsideDisk, MembersUnused, NodeLags, StepOmitted, WritesDeferred, ReplicasInSync, ReplicasRepaired, WritesSynced,
		SettingSeen, AssertionFailed, AssertionHeld, AssertionDeclared, MarkerDeclared, AssertionsLost, QuietRequested,
		TestFailed, FaultsPaused, FaultsResumed:
		return nil
	}
	return fmt.Errorf("unknown event kind %q", text)
}
