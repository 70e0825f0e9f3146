package convergence

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Lags implements [harness.LagChecker]. It is stricter than the check of convergence, in which any write to a register may win.
func (c checker) Lags(h history.History) bool {
	r := reader{steps: c.steps, byKey: map[string]*object{}, allowSingle: true}
	if missing, err := r.read(h); err != nil || missing != "" {
		return false
	}
	r.wiped = false // a wiped node may still get its data back from the others

	curable := func(a consistency.Anomaly) bool {
		return a.Name == divergence || a.Name == lostWrite || a.Name == lostIncrement
	}
	return slices.ContainsFunc(r.objects, (*object).isOutdated) || slices.ContainsFunc(r.verdict().Anomalies, curable)
}

// LagsEverywhere reports whether some object lacks an acknowledged write on each replica. Otherwise no write is lost, however much the
// replicas disagree.
func (c checker) LagsEverywhere(h history.History) bool {
	r := reader{steps: c.steps, byKey: map[string]*object{}, allowSingle: true}
	if missing, err := r.read(h); err != nil || missing != "" {
		return false
	}
	r.wiped = false
	r.replicas = r.replicas[:1] // each response is judged as if its replica were the only one

	return slices.ContainsFunc(r.objects, func(o *object) bool {
		isComplete := func(answer step) bool {
			return !r.lacksWrite(&object{key: o.key, changes: o.changes, last: []step{answer}})
		}
		return len(o.last) > 0 && !slices.ContainsFunc(o.last, isComplete)
	})
}

// lacksWrite reports whether the last responses about an object lack an acknowledged write.
func (r *reader) lacksWrite(o *object) bool {
	f := findings{reader: r}
	f.judge(o)
	return o.isOutdated() || slices.ContainsFunc(f.all, func(a consistency.Anomaly) bool { return a.Name == lostWrite || a.Name == lostIncrement })
}

// isOutdated reports whether a replica's last response is a value that an acknowledged write has certainly overwritten.
func (o *object) isOutdated() bool {
	var newest *history.Pair
	for _, w := range o.changes {
		if w.Act == Write && w.op.Outcome == history.OK {
			newest = w.op
		}
	}
	if newest == nil {
		return false
	}

	return slices.ContainsFunc(o.last, func(answer step) bool {
		mayBeCurrent := func(w step) bool { return w.id() == answer.id() && !w.failed() && !w.op.Precedes(*newest) }
		return answer.Act == Read && !slices.ContainsFunc(o.changes, mayBeCurrent)
	})
}
