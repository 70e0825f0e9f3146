// Package shape tells apart the findings that have one name.
//
// Two bugs can both show as a stale read: one returns an old value for good, and the other returns no value for a
// moment. A search that took one for the other would end with the wrong bug.
package shape

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/crash"
)

// Shape describes the proof of a finding. A field that is "" does not apply, and matches anything.
type Shape struct {
	Crash    string   `json:"crash,omitempty"` // the message and the place
	Read     Read     `json:"read,omitempty"`
	Duration Duration `json:"duration,omitempty"`
}

// Read says what the anomalous read returned.
type Read string

// The results of a read.
const (
	SomeValue Read = "a value"
	NoValue   Read = "no value"
)

// Duration says whether the final reads of the key were still anomalous.
type Duration string

// The durations.
const (
	Lasting Duration = "lasting"
	Passing Duration = "passing"
)

// Name returns the name of a finding with its shape, as in "stale read (no value, passing)".
func (s Shape) Name(finding string) string {
	parts := []string{s.Crash, string(s.Read), string(s.Duration)}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	if len(parts) == 0 {
		return finding
	}
	return finding + " (" + strings.Join(parts, ", ") + ")"
}

func (s Shape) matches(other Shape) bool {
	return (s.Crash == "" || crash.Matches(s.Crash, other.Crash)) &&
		(s.Read == "" || s.Read == other.Read) &&
		(s.Duration == "" || s.Duration == other.Duration)
}

// Run has what the shapes of one run's findings depend on.
type Run struct {
	ops     map[int]*history.Pair // by index
	lasting map[string]bool       // the keys
}

// In prepares the findings of a run. It reads the history from the run's directory unless the results have it. Without
// a history, only crashes have a shape.
func In(res harness.Results) Run {
	recorded := res.Recorded
	if recorded == nil {
		opened, _ := harness.Open(res.Dir)
		recorded = &opened
	}

	r := Run{ops: map[int]*history.Pair{}, lasting: map[string]bool{}}
	for i := range recorded.History.Pairs {
		r.ops[recorded.History.Pairs[i].Index] = &recorded.History.Pairs[i]
	}
	// A final read often has another finding than the earlier reads of its key, such as a lost write.
	for _, f := range res.Findings {
		indexes := slices.Clone(f.Wrong)
		for _, op := range f.Ops {
			indexes = append(indexes, op.Index)
		}
		for _, index := range indexes {
			if op := r.ops[index]; op != nil && op.Final {
				r.lasting[op.Key] = true
			}
		}
	}
	return r
}

// Of returns the shape of a finding's example.
func (r Run) Of(f harness.Finding) Shape { return r.ofOperation(f, f.Impossible) }

// Has reports whether the example of a finding, or any other of its anomalous operations, has a shape.
func (r Run) Has(f harness.Finding, want Shape) bool {
	return want.matches(r.Of(f)) ||
		slices.ContainsFunc(f.Wrong, func(index int) bool { return want.matches(r.ofOperation(f, index)) })
}

func (r Run) ofOperation(f harness.Finding, index int) Shape {
	s := Shape{Crash: crash.WithoutPrefixes(f.Crash)}
	op := r.ops[index]
	if op == nil || len(f.Ops) == 0 || !op.OnlyReads() {
		return s
	}

	s.Read, s.Duration = SomeValue, Passing
	if op.Output == nil {
		s.Read = NoValue
	}
	if r.lasting[op.Key] {
		s.Duration = Lasting
	}
	return s
}
