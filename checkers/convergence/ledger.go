package convergence

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// reach is what a set or a counter can hold at any time: every element that was ever added, or any sum between two bounds.
type reach struct {
	elements    map[any]bool
	least, most int64
}

// ledger accounts for the responses of a history that only has to converge. A read before the final ones may be arbitrarily stale, so
// it is enough that some of the changes can explain it.
func (c aloneChecker) ledger(h history.History) *consistency.Ledger {
	r := reader{steps: c.steps}
	byKey := map[string]*reach{}
	_ = r.each(h, func(_ *history.Pair, s Step) { // the check has accepted every operation
		if byKey[s.Key] == nil {
			byKey[s.Key] = &reach{elements: map[any]bool{}}
		}
		byKey[s.Key].extend(s)
	})

	ledger := consistency.NewLedger(h)
	isRead := func(s Step) bool { return s.Act.reads() }
	isImpossible := func(s Step) bool { return !byKey[s.Key].explains(s) }
	var steps []Step
	for i := range h.Pairs {
		steps, _ = c.steps(steps[:0], &h.Pairs[i])
		switch {
		case !slices.ContainsFunc(steps, isRead):
			ledger.UseOutcome(i)
		case !slices.ContainsFunc(steps, isImpossible):
			ledger.Use(i)
		}
	}
	return ledger
}

func (r *reach) extend(s Step) {
	switch s.Act {
	case Add:
		r.elements[history.Identity(s.Value)] = true
	case Increase:
		amount, _ := s.Value.(int64)
		r.least += min(amount, 0)
		r.most += max(amount, 0)
	}
}

// explains reports whether the result of a step is within reach.
func (r *reach) explains(s Step) bool {
	switch s.Act {
	case Members, List:
		elements, isList := history.Elements(s.Value)
		return isList && !slices.ContainsFunc(elements, func(e any) bool { return !r.elements[history.Identity(e)] })
	case Sum:
		sum, isNumber := s.Value.(int64)
		return s.Value == nil || isNumber && r.least <= sum && sum <= r.most
	}
	return true
}
