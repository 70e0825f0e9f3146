package harness

import (
	"slices"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// acknowledgements collects the values of the load's acknowledged calls, for the invariants that use them. It is safe for concurrent use.
type acknowledgements struct {
	datatype string

	mu     sync.Mutex
	values map[string][]int64 // by F
}

// newAcknowledgements returns nil if no invariant has a placeholder.
func newAcknowledgements(test Test) *acknowledgements {
	hasPlaceholder := func(rule Invariant) bool { return len(invariant.AcknowledgedCalls(rule.Text)) > 0 }
	if !slices.ContainsFunc(AboutOf(test.Target).Invariants, hasPlaceholder) {
		return nil
	}
	return &acknowledgements{datatype: test.Workload.Datatype, values: map[string][]int64{}}
}

// add counts a pending call too. The system has accepted it, and work that was lost is pending forever.
func (a *acknowledgements) add(completion history.Op, input any) {
	value, hasValue := input.(int64)
	isAccepted := completion.Type == history.OK || completion.Type == history.Info && completion.Pending
	if !hasValue || !isAccepted {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.values[completion.F] = append(a.values[completion.F], value)
}

// usedBy returns the values so far for the placeholders of an invariant. The error is a [noValuesError].
func (a *acknowledgements) usedBy(rule Invariant) (invariant.Acknowledged, error) {
	names := invariant.AcknowledgedCalls(rule.Text)
	if len(names) == 0 {
		return nil, nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()

	used := invariant.Acknowledged{}
	for _, name := range names {
		used[name] = slices.Clip(a.values[functionOf(name, a.datatype)])
		if len(used[name]) == 0 {
			return nil, noValuesError{name}
		}
	}
	return used, nil
}

// noValuesError means that an invariant has nothing to look for.
type noValuesError struct{ call string }

func (e noValuesError) Error() string { return "no value of " + e.call + " was acknowledged" }

// functionOf returns the F of a call that a plan may name with its datatype, as in set.add.
func functionOf(name, datatype string) string { return strings.TrimPrefix(name, datatype+".") }

// checkPlaceholders refuses an invariant that names a call which the load does not make.
func (t Test) checkPlaceholders() error {
	about := AboutOf(t.Target)
	for _, rule := range about.Invariants {
		for _, name := range invariant.AcknowledgedCalls(rule.Text) {
			known := t.callsWithValues(about)
			if slices.Contains(known, functionOf(name, t.Workload.Datatype)) {
				continue
			}
			hint := prose.ExpectedOneOf(known)
			if len(known) == 0 {
				hint = " (no call of the load sends a value)"
			}
			return refuse("the check %q has an unknown call in {acknowledged:%s}%s", rule.Name, name, hint)
		}
	}
	return nil
}

// callsWithValues returns the named requests, and the workload's writes of one value.
func (t Test) callsWithValues(about About) (names []string) {
	if about.Application != nil {
		for _, request := range about.Application.Requests {
			names = append(names, request.Name)
		}
	}
	accesses := consistency.AccessesOf(t.Workload.Checker)
	for _, f := range t.Workload.Kinds {
		call := history.Pair{F: f, Declared: accesses[f]}
		if call.Access() == history.Writes && f != "cas" && !about.lacks(f) && !slices.Contains(t.Without, f) {
			names = append(names, f)
		}
	}
	return names
}
