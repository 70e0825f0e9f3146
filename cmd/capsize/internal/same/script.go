package main

import (
	"context"
	"errors"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// script stands in for a checker that a unit test has defined.
type script struct {
	Name      string
	Guarantee harness.Guarantee
	Verdict   harness.Verdict // of the whole history; a witness has only its Index
	Error     string
	// Convergence is nil unless the checker is harness.Replicated.
	Convergence *script
}

type replicated struct {
	harness.Checker
	convergence harness.Checker
}

func (r replicated) Convergence() harness.Checker { return r.convergence }

func (s *script) checker() harness.Checker {
	checker := harness.CheckerFunc(s.Name, s.Guarantee, s.check)
	if s.Convergence == nil {
		return checker
	}
	return replicated{checker, s.Convergence.checker()}
}

// check reports the anomalies whose witnesses are all in h. So an anomaly disappears if a rule checks again without one of its
// operations, as it does with a real checker.
func (s *script) check(_ context.Context, h history.History) (harness.Verdict, error) {
	if s.Error != "" {
		return harness.Verdict{}, errors.New(s.Error)
	}

	verdict := s.Verdict
	verdict.Anomalies = nil
	for _, anomaly := range s.Verdict.Anomalies {
		if witness, isComplete := lookUp(anomaly.Witness, h); isComplete {
			anomaly.Witness = witness
			anomaly.Wrong = slices.Clone(anomaly.Wrong)
			anomaly.Proofs = slices.Clone(anomaly.Proofs)
			verdict.Anomalies = append(verdict.Anomalies, anomaly)
		}
	}
	if len(verdict.Anomalies) == 0 && len(s.Verdict.Anomalies) > 0 {
		return harness.Verdict{Validity: harness.Valid, Reason: "no anomaly is left", Ops: len(h.Pairs)}, nil
	}
	return verdict, nil
}

func lookUp(witness []history.Pair, h history.History) (found []history.Pair, isComplete bool) {
	for _, wanted := range witness {
		i := slices.IndexFunc(h.Pairs, func(p history.Pair) bool { return p.Index == wanted.Index })
		if i < 0 {
			return nil, false
		}
		found = append(found, h.Pairs[i])
	}
	return found, true
}
