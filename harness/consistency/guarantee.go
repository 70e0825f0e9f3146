package consistency

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Guarantee is something that a system promises and that a history can break. A target promises some, a user may require
// others, and each finding breaks at least one.
type Guarantee string

// The guarantees of single objects. Sequential is one order over all keys. A history has any of the others if each of its
// keys has it.
const (
	Linearizable Guarantee = "linearizable" // Herlihy & Wing 1990
	Sequential   Guarantee = "sequential"   // Lamport 1979
	// LinearizableWrites means linearizable, except that reads and failed compare-and-sets may see an old state.
	LinearizableWrites Guarantee = "linearizable-writes"
	ReadYourWrites     Guarantee = "read-your-writes" // Terry et al. 1994
	MonotonicReads     Guarantee = "monotonic-reads"
)

// The isolation levels of transactions (Adya 1999, Cerone, Bernardi & Gotsman 2015). Causal also applies to plain reads
// and writes: see [Causality].
const (
	StrictSerializable Guarantee = "strict-serializable"
	Serializable       Guarantee = "serializable"
	SnapshotIsolation  Guarantee = "snapshot-isolation"
	RepeatableRead     Guarantee = "repeatable-read"
	Causal             Guarantee = "causal"
	ReadAtomic         Guarantee = "read-atomic"
	ReadCommitted      Guarantee = "read-committed"
	ReadUncommitted    Guarantee = "read-uncommitted" // PL-1
)

// The guarantees of locks whose leases end by time.
const (
	Leases    Guarantee = "leases" // all of the others
	Exclusive Guarantee = "exclusive"
	Fencing   Guarantee = "fencing"
	Expires   Guarantee = "expires"
)

// The guarantees of ordered logs with subscribers.
const (
	OrderedLog Guarantee = "ordered-log" // all of the others, [ExactlyOnce] and [DefiniteErrors]
	OneOrder   Guarantee = "one-order"
	Gapless    Guarantee = "gapless"
	InOrder    Guarantee = "in-order"
)

// The guarantees that do not depend on the datatype. Every target promises the last four.
const (
	ExactlyOnce    Guarantee = "exactly-once"    // durable, and no write takes effect twice
	Durable        Guarantee = "durable"         // an acknowledged write is never lost
	Converges      Guarantee = "converges"       // after the last heal all nodes come to answer alike
	DefiniteErrors Guarantee = "definite-errors" // an operation that failed has no effect
	StaysUp        Guarantee = "stays-up"        // a process ends only if a fault ends it
	Recovers       Guarantee = "recovers"        // operations succeed again after the last fault
	OneLeader      Guarantee = "one-leader"      // a term has one leader, where nodes report theirs
	SameEntries    Guarantee = "same-entries"    // all nodes apply the same entries, where they report them
)

// DetectsDamage means that a node whose files were damaged never returns wrong data: it repairs itself, returns errors, or exits. No
// other guarantee includes it. The other guarantees apply to the undamaged nodes, as long as those are a majority.
const DetectsDamage Guarantee = "detects-damage"

// Nothing is what a target promises that makes no promise about its data.
const Nothing Guarantee = "nothing"

// weaker has the guarantees that follow directly from another one. Those of sessions do not follow from Sequential,
// because they take real time to tell which of two writes is the later one.
var weaker = map[Guarantee][]Guarantee{
	Linearizable:       {Sequential, LinearizableWrites, ReadYourWrites, MonotonicReads, ExactlyOnce, Converges, DefiniteErrors},
	StrictSerializable: {Serializable, Causal, ReadYourWrites, MonotonicReads, ExactlyOnce, Converges, DefiniteErrors},
	Serializable:       {SnapshotIsolation, RepeatableRead},
	SnapshotIsolation:  {ReadAtomic},
	Causal:             {ReadAtomic},
	RepeatableRead:     {ReadCommitted},
	ReadAtomic:         {ReadCommitted},
	ReadCommitted:      {ReadUncommitted},
	OrderedLog:         {OneOrder, Gapless, InOrder, ExactlyOnce, DefiniteErrors},
	ExactlyOnce:        {Durable},
	Leases:             {Exclusive, Fencing, Expires},
}

// Guarantees returns all guarantees, none of which includes an earlier one.
func Guarantees() []Guarantee {
	all := make([]Guarantee, len(documented))
	for i, d := range documented {
		all[i] = d.guarantee
	}
	return all
}

var documented = [...]struct {
	guarantee Guarantee
	line      string
}{
	{Linearizable, "each operation takes effect atomically at some point between its invocation and its response"},
	{Sequential, "all operations on all keys appear in one total order that preserves each client's order"},
	{LinearizableWrites, "like linearizable, except that reads and failed compare-and-sets may see stale data"},
	{StrictSerializable, "transactions appear to run one at a time, in an order consistent with real time"},
	{Serializable, "transactions appear to run one at a time, in some order"},
	{SnapshotIsolation, "each transaction reads from one snapshot, and concurrent writers of a key cannot both commit"},
	{RepeatableRead, "like serializable, except for predicate reads, which depend on more than one key"},
	{Causal, "an operation or transaction that sees a write also sees everything that the write depends on"},
	{ReadAtomic, "a transaction sees either all or none of another transaction's writes"},
	{ReadCommitted, "a transaction sees only committed data"},
	{ReadUncommitted, "there are no write cycles between transactions, but reads may see uncommitted data"},
	{ReadYourWrites, "a client sees its own earlier writes"},
	{MonotonicReads, "a client never reads a state older than the state that it last read"},
	{OrderedLog, "a log is durable and has one order, which every subscription delivers without gaps"},
	{OneOrder, "each record in a log has one offset, each offset has one record, and later writes get higher offsets"},
	{Gapless, "a subscription to a log skips no record"},
	{InOrder, "a subscription to a log delivers increasing offsets, beginning at its start"},
	{ExactlyOnce, "an acknowledged write is never lost, and no write takes effect twice; any order and any delay are allowed"},
	{Durable, "an acknowledged write is never lost"},
	{Converges, "after the last fault heals, all nodes eventually agree and have every acknowledged write"},
	{DefiniteErrors, "an operation that failed has no effect"},
	{Leases, "locks with leases are exclusive, have fencing tokens, and expire"},
	{Exclusive, "no client acquires a lock while another client's lease on it is still valid"},
	{Fencing, "each lease has a higher fencing token than every earlier lease"},
	{Expires, "if a lock's holder dies, the lock is released soon after its lease expires"},
	{DetectsDamage, "a node with a damaged file repairs it, fails or exits, but never returns wrong data"},
	{StaysUp, "a node's process exits only when a fault causes it to (every target promises this)"},
	{Recovers, "after the last fault heals, writes and reads work again as they did before (every target promises this)"},
	{OneLeader, "each term has at most one leader (every target that reports terms promises this)"},
	{SameEntries, "all nodes apply the same log entries (every target that reports its entries promises this)"},
}

// Doc says in one line what the guarantee means.
func (g Guarantee) Doc() string {
	for _, d := range documented {
		if d.guarantee == g {
			return d.line
		}
	}
	return ""
}

// Includes reports whether every history that has g also has h.
func (g Guarantee) Includes(h Guarantee) bool {
	return g == h || slices.ContainsFunc(weaker[g], func(w Guarantee) bool { return w.Includes(h) })
}

// CheckGuarantee returns an error if there is no such guarantee.
func CheckGuarantee(g Guarantee) error {
	all := append(Guarantees(), Nothing)
	if slices.Contains(all, g) {
		return nil
	}
	return prose.NoSuch("unknown guarantee", string(g), prose.Words(all))
}

// Exclusion is a kind of fault that a system's promises do not cover: its documentation says that the fault may lose
// acknowledged writes. Such a loss breaks no promise, and neither do the anomalies that follow from it, such as a read
// that goes back in time. They still break what the user requires.
//
// The kinds "unplug" and "wipe" stand for their effects, so they also cover a user's fault that loses unsynced writes or erases disks.
//
// A fault that skews clocks, such as "clock", explains only the loss of writes during the skew and for as long after the heal as a clock
// was ahead. It covers earlier writes only if Window is positive.
type Exclusion struct {
	Fault string `json:"fault"` // the kind, without a selector: "unplug"
	// Window is the age of the oldest write that the fault may lose; 0 means any age.
	Window time.Duration `json:"window_ns,omitempty"`
	Source string        `json:"source"` // the address of the page that describes the loss
}

// String names the fault for use in a sentence: "power loss".
func (e Exclusion) String() string {
	if e.Fault == "unplug" {
		return "power loss"
	}
	return "the " + e.Fault + " fault"
}

// Covers reports whether a fault, given by its full name such as unplug:all, is of the excluded kind.
func (e Exclusion) Covers(fault string) bool { return faultname.Kind(fault) == e.Fault }
