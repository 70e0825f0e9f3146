package history

import (
	"fmt"
	"time"
)

// Type is what a line of the history is: an invocation, or one of the three kinds of completion.
// The zero value is Info, the safe answer: an operation without a known outcome may have happened.
type Type uint8

// The four types, in Jepsen's words.
const (
	Info   Type = iota // indeterminate: it may have happened, or may still happen later
	Invoke             // a client is about to make the call
	OK                 // it happened
	Fail               // it certainly did not happen, and never will
)

var typeNames = [...]string{Info: "info", Invoke: "invoke", OK: "ok", Fail: "fail"}

// String returns the word used in the files: invoke, ok, fail or info.
func (t Type) String() string {
	if int(t) < len(typeNames) {
		return typeNames[t]
	}
	return fmt.Sprintf("type(%d)", uint8(t))
}

// MarshalText writes the word of [Type.String].
func (t Type) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// UnmarshalText reads a word of [Type.String] and refuses any other.
func (t *Type) UnmarshalText(text []byte) error {
	for i, name := range typeNames {
		if name == string(text) {
			*t = Type(i)
			return nil
		}
	}
	return fmt.Errorf("unknown type %q (expected invoke, ok, fail or info)", text)
}

// Op is one line of a history.
//
// Value is in normal form: nil, bool, int64, float64, string, []int64 (a list of integers only, the empty list
// included) or []any whose elements are in normal form. [Normalize] brings other Go values into it.
//
// In history.jsonl, the keys of the fields from Index to Revision are i, t, p, type, f, k, v, node, err and rev. The times t and due are
// in nanoseconds since the start of the load. ConditionFailed is unmet, RateLimited is rate-limited, Pending is work-pending, Rejected is
// request-rejected, MatchedAtOnce is matched-at-once, and Form is response-form. Any other key is its field's name in lower case.
// Empty fields after F are omitted.
type Op struct {
	Index           int           // position in the history, from 0; the order of Index is the order of events
	Time            time.Duration // since the start of the run, on the recorder's monotonic clock
	Process         int           // the logical process: sequential, retired after an info
	Type            Type
	F               string        // the function: read, write, cas, append, add, ...
	Key             string        // the object it is about; "" where a history has only one
	Value           any           // argument on an invocation, result on a completion
	Node            string        // the node the client talked to
	Error           string        // why it is fail or info
	Revision        int64         // its position in the system's own order; 0 if it returned none
	Due             time.Duration // on invocations in records of earlier versions: when the call was due; 0 otherwise
	Final           bool          // belongs to the final reads, after the last heal
	Recovery        bool          // belongs to the test of recovery, between the load and the final reads
	Hung            bool          // on an info: the client ignored its deadline and was abandoned
	ConditionFailed bool          // on a fail: the system answered that the call's condition did not hold
	Aborted         bool          // on a fail: the system answered that it gave the call up because of a conflict
	Abandoned       bool          // on a fail: the client aborted the transaction on purpose
	Malformed       bool          // on a fail or an info: the system reported success, but Error quotes a result that cannot be parsed
	RateLimited     bool          // on a fail: the system rejected the call because of a rate limit
	Pending         bool          // on a fail or an info: the system kept responding, but did not finish the work in time
	Rejected        bool          // on a fail or an info: an application refused the call with a status that blames the request
	MatchedAtOnce   bool          // on an ok: the call waits for an application's background work, and did not have to wait
	Form            string        // on an ok: the shape of an application's responses, such as their statuses and JSON fields
}

// Answered reports whether the system served the call, even if it said no.
func (o *Op) Answered() bool { return o.Type == OK || o.ConditionFailed || o.Aborted || o.Abandoned }

// WasServed reports whether the call got a response that another attempt would not improve: it was answered, and neither aborted nor
// abandoned.
func (o *Op) WasServed() bool { return o.Answered() && !o.Aborted && !o.Abandoned }

// Pair is an operation: an invocation together with its completion, if there was one. What checkers read again for
// every key comes first, so that it is in one or two cache lines.
type Pair struct {
	Index           int // of the invocation's line
	End             int // of the completion's line; -1 where there is none
	Process         int
	Input           any  // the invocation's value
	Output          any  // the completion's value
	Outcome         Type // OK, Fail or Info; Info also where the history ends before the completion
	Final           bool
	Recovery        bool
	Hung            bool
	ConditionFailed bool
	Aborted         bool
	Abandoned       bool
	Malformed       bool
	RateLimited     bool
	Pending         bool
	Rejected        bool
	MatchedAtOnce   bool
	Routed          bool   // Node is only where the client ran; set it with [History.WithRouting], and read [Pair.Endpoint]
	Declared        Access // overrides what F suggests; set it with [History.WithAccesses], and read [Pair.Access]
	F               string
	Key             string
	Node            string
	Error           string
	Call            time.Duration
	Return          time.Duration // of the completion's line; meaningless where End is -1
	Due             time.Duration // when the call was due; equal to Call if that was not recorded
	Revision        int64
	Form            string
}

// InLoad reports whether the operation belongs to the load, and not to the test of recovery or the final reads. Only those count in metrics.
func (p *Pair) InLoad() bool { return !p.Final && !p.Recovery }

// Answered reports whether the system served the call, even if it said no.
func (p *Pair) Answered() bool {
	return p.Outcome == OK || p.ConditionFailed || p.Aborted || p.Abandoned
}

// WasServed is [Op.WasServed] of the operation's completion.
func (p *Pair) WasServed() bool {
	completion := p.finish()
	return completion.WasServed()
}

// Returned reports whether the operation is known to be over: it returned ok or fail. An info is not over: its effect
// may still come, so a checker must treat its return as infinitely late. p is a pointer
// because a copy would take longer than the answer.
func (p *Pair) Returned() bool { return p.Outcome == OK || p.Outcome == Fail }

// Precedes reports whether p returned before q was called, which is the real-time order. It compares line numbers, not
// times, so two events of one clock reading still have an order.
func (p Pair) Precedes(q Pair) bool { return p.Returned() && p.End < q.Index }

// Latency is the time from when the call was due until it returned. It is 0 where there is no completion.
func (p Pair) Latency() time.Duration {
	if p.End < 0 {
		return 0
	}
	return p.Return - p.Due
}

// Strike is one injection of a fault: what was planned and what was observed.
// Times count from the start of the run.
type Strike struct {
	ID         int           `json:"id"`
	Lane       int           `json:"lane"`
	Fault      string        `json:"fault"`              // its name, which nemesis.Parse reads back: partition:majority
	PlannedAt  time.Duration `json:"planned_at_ns"`      // when it should strike
	When       string        `json:"when,omitempty"`     // the event that it waited for: "300ms after leader changes"
	Event      string        `json:"event,omitempty"`    // the event inside a node at which it came: "n2 renames a.tmp to a.snap"
	PlannedFor time.Duration `json:"planned_for_ns"`     // how long it should last
	Until      string        `json:"until,omitempty"`    // the event that ended it early: "20ms after leader changes"
	Seed       uint64        `json:"seed"`               // of the choices this strike makes (which nodes)
	Optional   bool          `json:"optional,omitempty"` // skipped if the cluster cannot have the fault
	Paced      bool          `json:"paced,omitempty"`    // PlannedAt is its earliest start, and PlannedFor its longest duration
	State      StrikeState   `json:"state"`              // how far it got
	Nodes      []string      `json:"nodes,omitempty"`    // the nodes it hit
	Sides      [][]string    `json:"sides,omitempty"`    // of a partition: the groups that could not talk to each other
	OneWay     [][2]string   `json:"one_way,omitempty"`  // from and to of each link that was cut while the way back was open
	Detail     string        `json:"detail,omitempty"`
	Start      time.Duration `json:"start_ns,omitempty"` // when Inject returned
	Began      time.Duration `json:"began_ns,omitempty"` // when Inject was called: the effect may start here
	Heal       time.Duration `json:"heal_ns,omitempty"`  // when Heal was called; 0 in records of earlier versions
	End        time.Duration `json:"end_ns,omitempty"`   // when Heal returned; 0 where it never did
	MayEnd     bool          `json:"may_end,omitempty"`  // a process may end because of it, as without disk or memory
	TookEffect bool          `json:"took_effect"`
	Evidence   string        `json:"evidence,omitempty"`
	Error      string        `json:"error,omitempty"`
	// Discards is true if the fault asked the server to discard old records of its logs, as a compaction does.
	Discards bool `json:"discards,omitempty"`
	// Sites says how often the fault acted at each call site of the server, such as "wal/wal.go:812".
	Sites map[string]int `json:"sites,omitempty"`
	// Damaged has the nodes whose stored data the fault has corrupted. They count as damaged for the rest of the run.
	Damaged []string `json:"damaged,omitempty"`
	// Effects is what the fault did. It is written even if it is empty, because only the records of earlier releases lack it.
	Effects Effects `json:"effects"`
	// Prerequisites is what the fault needs before its damage can show. Earlier releases recorded none.
	Prerequisites Prerequisites `json:"prerequisites,omitzero"`
	// Restarted is when the nodes were restarted before the final reads, as Prerequisites demands. It is 0 if they were not.
	Restarted time.Duration `json:"restarted_ns,omitempty"`
	// Strict is true if the run is inconclusive unless the strike came as planned.
	Strict bool `json:"strict,omitempty"`
	// Step is the number of the strike's step in a scenario, from 1.
	Step int `json:"step,omitempty"`
	// Leaderless is true if the strike was to be omitted in a cluster that names its leader.
	Leaderless bool `json:"leaderless,omitempty"`
	// Latest, unless it is 0, is the time after which the strike was to count as Leaderless.
	Latest time.Duration `json:"latest_ns,omitempty"`
	// RuledOut is true if the strike was skipped because the system cannot have such a failure, as a node with a static address cannot move.
	RuledOut bool `json:"ruled_out,omitempty"`
}

// StrikeState is how far a strike got.
type StrikeState string

// The states of a strike, in order.
const (
	Planned  StrikeState = "planned"  // its time did not come: the run ended first
	Skipped  StrikeState = "skipped"  // its time came, but there was no node left to hit; Detail says why
	Injected StrikeState = "injected" // injected, not healed
	Healed   StrikeState = "healed"   // injected and healed
	Broken   StrikeState = "broken"   // Inject or Heal failed: Error says how
)

// UnmarshalText refuses a word that is no state.
func (s *StrikeState) UnmarshalText(text []byte) error {
	switch *s = StrikeState(text); *s {
	case Planned, Skipped, Injected, Healed, Broken:
		return nil
	}
	return fmt.Errorf("unknown fault state %q", text)
}

// CutShort reports whether the harness died while the fault was on. Its evidence is taken when it is healed.
func (s Strike) CutShort() bool { return s.State == Injected && !s.TookEffect && s.Evidence == "" }

// Struck reports whether the fault was on at any time.
func (s Strike) Struck() bool {
	return s.State == Injected || s.State == Healed || (s.State == Broken && s.Start > 0)
}

// Overlaps reports whether the strike was on at some moment of [from, to].
func (s Strike) Overlaps(from, to time.Duration) bool {
	return s.Struck() && s.Began <= to && (s.End == 0 || s.End >= from)
}
