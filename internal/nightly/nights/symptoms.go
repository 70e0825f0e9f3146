package nights

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// failuresBehind returns for each finding the failure of which it is a symptom, or "". The findings are sorted by severity. A finding is
// only ever the symptom of a worse one, so that a known stale read cannot hide a lost write.
func failuresBehind(findings []harness.Finding) []Identity {
	behind := make([]Identity, len(findings))
	fatal := slices.IndexFunc(findings, func(f harness.Finding) bool { return f.StayedDown })
	blamed := map[int]Identity{} // the failure of each wrong operation
	for i, f := range findings {
		if f.Guarantee == harness.Recovers && fatal >= 0 {
			behind[i] = IdentityOf(findings[fatal])
			continue
		}

		failure := IdentityOf(f)
		if worse := cmp.Or(restsOn(f, blamed), explanationOf(f, findings[:i])); worse != "" && worse != failure {
			behind[i] = worse
			failure = worse
		}
		for _, op := range wrongOperations(f) {
			if blamed[op] == "" {
				blamed[op] = failure
			}
		}
	}
	return behind
}

// restsOn returns the failure behind a finding if each of its proofs needs an operation that is already known to be wrong, or else "".
func restsOn(f harness.Finding, blamed map[int]Identity) Identity {
	failureIn := func(ops []int) Identity {
		for _, op := range ops {
			if blamed[op] != "" {
				return blamed[op]
			}
		}
		return ""
	}
	if slices.ContainsFunc(f.Proofs, func(p harness.Proof) bool { return failureIn(p.Ops) == "" }) {
		return ""
	}
	return failureIn(exampleOperations(f))
}

// explanationOf returns the worst failure of the same check, if a finding says only that a guarantee does not hold, as
// "non-linearizable" does. A checker reports that for the operations to which it could not give a better name.
func explanationOf(f harness.Finding, worse []harness.Finding) Identity {
	at := slices.IndexFunc(worse, func(other harness.Finding) bool { return other.Check == f.Check })
	if f.Name != "non-"+string(f.Guarantee) || at < 0 {
		return ""
	}
	return IdentityOf(worse[at])
}

// wrongOperations returns the operations that a finding blames. A cycle blames all of its operations.
func wrongOperations(f harness.Finding) []int {
	switch {
	case len(f.Wrong) > 0:
		return f.Wrong
	case len(f.Ops) > 0 && f.Impossible >= 0:
		return []int{f.Impossible}
	}
	return exampleOperations(f)
}

func exampleOperations(f harness.Finding) (indexes []int) {
	for _, op := range f.Ops {
		indexes = append(indexes, op.Index)
	}
	return indexes
}

// symptomsOf names the symptoms that a failure has in some runs.
func symptomsOf(runs []*Run, id Identity) Names {
	var names []string
	for _, r := range runs {
		for _, o := range r.Observations() {
			if o.SymptomOf == id {
				names = append(names, o.Anomaly)
			}
		}
	}
	return NamesOf(names...)
}
