package convergence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// verdict judges every object that was read last.
func (r *reader) verdict() consistency.Verdict {
	f, everywhere, changed := findings{reader: r}, 0, false
	var v consistency.Verdict
	for _, o := range r.objects {
		if len(o.last) == 0 {
			continue
		}
		v.Keys++
		v.Ops += len(o.last)
		if len(o.last) == len(r.replicas) {
			everywhere++
		}
		changed = changed || len(o.changes) > 0
		f.judge(o)
	}
	v.Anomalies, v.Undecided = f.anomalies(v.Keys), f.undecided
	silent := slices.DeleteFunc(slices.Clone(r.replicas), func(name string) bool { return slices.Contains(r.answered, name) })
	switch {
	case len(v.Anomalies) > 0:
		v.Validity = consistency.Invalid
		v.Reason = cmp.Or(v.Anomalies[0].Summary, v.Anomalies[0].Name)
	case len(silent) > 0:
		v.Reason = fmt.Sprintf("%s did not respond to the final reads, so convergence could not be checked", strings.Join(silent, ", "))
	case len(f.undecided) > 0:
		v.Reason = fmt.Sprintf("%ss disagreed on %s in the final reads, but indeterminate operations may explain the difference",
			r.noun(), prose.Counted(len(f.undecided), "key"))
	case everywhere == 0:
		v.Reason = "no key had a final read on every " + r.noun()
	case !changed:
		v.Reason = "nothing was written, so the replicas could not have diverged"
	case len(r.replicas) == 1:
		v.Validity = consistency.Valid
		v.Reason = "the only replica had every acknowledged write in the final reads"
	default:
		v.Validity = consistency.Valid
		v.Reason = fmt.Sprintf("%d %ss agreed on %s in the final reads", len(r.replicas), r.noun(), prose.Counted(everywhere, "key"))
	}
	return v
}

// anomalies returns the findings, with how much was wrong.
func (f *findings) anomalies(keys int) []consistency.Anomaly {
	for i := range f.all {
		a := &f.all[i]
		slices.Sort(a.Wrong)
		a.Wrong = slices.Compact(a.Wrong)
		a.Count = len(a.Wrong)
		switch a.Name {
		case divergence:
			a.Count, a.Of = f.differing, keys
			a.Summary = f.when(f.asked) + " " + f.noun() + "s still disagreed"
			if keys > 1 {
				a.Summary += fmt.Sprintf(" on %d of %d keys", f.differing, keys)
			}
		case lostWrite:
			a.Guarantee, a.Also = consistency.Durable, []consistency.Guarantee{consistency.Converges}
			a.Summary = "every " + f.noun() + " lost " + prose.Counted(a.Count, "acknowledged write")
		case abortedRead:
			a.Guarantee, a.Also = consistency.DefiniteErrors, []consistency.Guarantee{consistency.Converges}
		}
	}
	return f.all
}
