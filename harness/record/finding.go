package record

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/contract/latency"
)

// BugReference names the harness.KnownBug whose signature a finding matches.
type BugReference struct {
	Title string `json:"title"`
	Page  string `json:"page"`
}

// Breaks returns the first of the guarantees that the finding breaks, or "".
func (f *Finding) Breaks(all []consistency.Guarantee) consistency.Guarantee {
	a := consistency.Anomaly{Guarantee: f.Guarantee, Also: f.Also}
	if i := slices.IndexFunc(all, a.Breaks); i >= 0 {
		return all[i]
	}
	return ""
}

// SetExample makes some operations the example of the finding, with the faults that were active meanwhile. It sorts witness.
func (f *Finding) SetExample(witness []history.Pair, strikes []history.Strike) {
	f.Ops, f.Faults, f.Events = []OpResult{}, []int{}, nil
	slices.SortFunc(witness, func(p, q history.Pair) int { return p.Index - q.Index })
	var from, to time.Duration
	for i, p := range witness {
		if i == 0 {
			from = p.Call
		}
		to = max(to, p.Call)
		if p.Returned() {
			to = max(to, p.Return)
		}
		f.Ops = append(f.Ops, OpResultOf(p))
	}
	f.At = checking.CompletionOf(witness)
	if len(witness) > 0 {
		f.Faults = checking.FaultsDuring(strikes, from, to)
	}
}

// remarks are the kinds of events that are about a whole run.
var remarks = []EventKind{
	Noticed, StepOmitted, Unsimulated, CallRefused, NodeThreaded, SettingSeen,
	AssertionFailed, AssertionHeld, AssertionDeclared, MarkerDeclared, AssertionsLost, TestFailed,
}

// AttachEvents adds what happened to the nodes around the example: changes of leader, starts and ends of
// processes, and pauses of capsize itself.
func (f *Finding) AttachEvents(events []Event) {
	for _, e := range events {
		at := latency.Millis(e.At)
		isRemark := slices.Contains(remarks, e.Kind)
		if !isRemark && len(f.Ops) > 0 && at >= f.Ops[0].CallMS-1000 && at <= f.end() {
			f.Events = append(f.Events, e)
		}
	}
}

// end returns when the last operation of the example ended.
func (f *Finding) end() float64 {
	end := 0.0
	for _, op := range f.Ops {
		end = max(end, op.CallMS)
		if op.ReturnMS != nil && op.Outcome != history.Info {
			end = max(end, *op.ReturnMS)
		}
	}
	return end
}

// WithExample returns the finding with one of its proofs as its example.
func (f Finding) WithExample(p consistency.Proof, h history.History, events []Event) Finding {
	f.Key, f.Explanation, f.Impossible = p.Key, p.Explanation, p.Wrong
	f.Focus = p.Focus
	f.SetExample(checking.OperationsOf(p.Ops, h), h.Strikes)
	f.AttachEvents(events)
	return f
}

// Finding is a [consistency.Anomaly] in results.json: something that went wrong, how often, and whether it was allowed.
type Finding struct {
	Name      string                  `json:"name"`
	Guarantee consistency.Guarantee   `json:"guarantee"` // the weakest guarantee that it breaks
	Also      []consistency.Guarantee `json:"also,omitempty"`
	Promised  bool                    `json:"promised"`           // whether it breaks something that the target promises
	Required  bool                    `json:"required"`           // whether it breaks something that the user required
	Excluded  *consistency.Exclusion  `json:"excluded,omitempty"` // the excluded fault that explains it, so that it breaks no promise
	Summary   string                  `json:"summary"`            // "6 of 369 reads were stale, by up to 1.3 s"
	Count     int                     `json:"count"`
	AtLeast   bool                    `json:"at_least,omitempty"` // there may be more than Count
	Of        int                     `json:"of,omitempty"`       // how many operations could have been wrong in this way
	Wrong     []int                   `json:"wrong,omitempty"`    // the index in history.jsonl of each wrong operation
	Proofs    []consistency.Proof     `json:"proofs,omitempty"`   // of the wrong operations; of MaxProofs from all over the run if there are more
	StaleMS   float64                 `json:"stale_ms,omitempty"`
	// Erased is true if a fault that erased the disks of a majority explains it. It then breaks neither a promise nor a requirement.
	Erased bool `json:"erased,omitempty"`
	// Rank is the position of the finding by severity, from 0. Unlike the order in time, it seldom differs between the runs of one bug.
	Rank int `json:"rank,omitempty"`
	// The rest shows one example. At is when that was complete, or 0 if it has no such time.
	At          time.Duration     `json:"at_ns,omitempty"`
	Check       string            `json:"check"`
	Key         string            `json:"key"`
	Explanation string            `json:"explanation"`
	Focus       consistency.Focus `json:"focus,omitzero"`
	Impossible  int               `json:"impossible"` // the Index of one of Ops, or -1
	Ops         []OpResult        `json:"ops"`        // the operations that prove it, in the order of their invocations
	Faults      []int             `json:"faults"`     // the ids of the faults that were active meanwhile
	// Events are what else happened to the nodes, from a second before the first of Ops to the end of the last.
	Events []Event `json:"events,omitempty"`
	Log    string  `json:"log,omitempty"` // of a crash: what the node wrote about it, with the stack
	// Crash tells crashes and logged failures apart. It has the message, without names and numbers, and the place in the code.
	Crash string `json:"crash,omitempty"`
	// Ending says how the process of a crash ended, such as "exit code 1".
	Ending string `json:"ending,omitempty"`
	// StayedDown is true if a node did not run again after this crash.
	StayedDown bool `json:"stayed_down,omitempty"`
	// KnownBug is set by harness.Results.RecognizeBugs.
	KnownBug BugReference `json:"known_bug,omitzero"`
}

// OpResult is one operation of a violation.
type OpResult struct {
	Index    int          `json:"index"`         // the index of the invocation in history.jsonl
	End      int          `json:"end,omitempty"` // the index of the completion; 0 if it never returned
	Process  int          `json:"process"`
	Node     string       `json:"node,omitempty"`
	F        string       `json:"f"`
	Key      string       `json:"key,omitempty"`
	Input    any          `json:"input"`
	Output   any          `json:"output"`
	Outcome  history.Type `json:"outcome"`
	CallMS   float64      `json:"call_ms"`
	ReturnMS *float64     `json:"return_ms"` // nil if it never returned
	Revision int64        `json:"revision,omitempty"`
	Error    string       `json:"error,omitempty"`
	// Access is what the operation does with the data. It is zero in the results of earlier releases.
	Access history.Access `json:"access,omitempty"`
	// Routed is true if Node is only where the client ran: see harness.About.Routed.
	Routed bool `json:"routed,omitempty"`
}

// Endpoint returns where the operation entered the cluster.
func (op OpResult) Endpoint() history.Endpoint {
	return history.Endpoint{Node: op.Node, Routed: op.Routed}
}

// OpResultOf returns a recorded operation as results.json has it.
func OpResultOf(p history.Pair) OpResult {
	op := OpResult{
		Index: p.Index, Process: p.Process, Node: p.Node, F: p.F, Key: p.Key, Input: p.Input, Output: p.Output,
		Outcome: p.Outcome, CallMS: latency.Millis(p.Call), Revision: p.Revision, Error: p.Error, Access: p.Access(), Routed: p.Routed,
	}
	if p.Returned() {
		op.End, op.ReturnMS = p.End, new(latency.Millis(p.Return))
	}
	return op
}
