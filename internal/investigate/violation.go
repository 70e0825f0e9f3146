package investigate

import (
	"context"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/why"
)

// violationsOf returns the findings that break a promise or a requirement. If there are none, it returns the other anomalies.
func violationsOf(res harness.Results) []harness.Finding {
	violations := slices.DeleteFunc(slices.Clone(res.Findings), func(f harness.Finding) bool { return !f.Promised && !f.Required })
	if len(violations) == 0 {
		return res.Findings
	}
	return violations
}

// earliestViolation returns the first violation of the stored run, since later ones may only follow from it. ok is false if the run has
// no findings.
func (s *session) earliestViolation(ctx context.Context) (v why.Violation, ok bool, err error) {
	s.Progress("finding the earliest violation")
	whole := s.findings(ctx, s.stored)
	wanted, err := s.wantedNames(whole)
	if err != nil || len(wanted) == 0 {
		return v, false, errorOr(ctx, err)
	}

	isWanted := func(f harness.Finding) bool { return slices.Contains(wanted, f.Name) }
	instants := instantsOf(s.stored)
	findings := whole.Findings
	// A violation in a prefix of a history is also one in every longer prefix.
	first := sort.Search(len(instants)-1, func(i int) bool {
		found := s.findings(ctx, prefixOf(s.stored, instants[i])).Findings
		if !slices.ContainsFunc(found, isWanted) {
			return false
		}
		findings = found
		return true
	})

	if needsWholeHistory(findings[slices.IndexFunc(findings, isWanted)], instants[first], s.stored.Info) {
		findings = whole.Findings
		first = len(instants) - 1
	}

	v = why.Violation{Finding: findings[slices.IndexFunc(findings, isWanted)], At: instants[first]}
	v.Faults = len(injectedBefore(s.stored.History.Strikes, v.At+1))
	for _, f := range whole.Findings {
		if isWanted(f) && f.Name != v.Finding.Name && len(f.Ops) > 0 && len(v.Finding.Ops) > 0 && !slices.Contains(v.Aliases, f.Name) {
			v.Aliases = append(v.Aliases, f.Name)
		}
	}
	v.Finding.Wrong = nil
	v.Finding.Proofs = nil
	v.Began, v.Node = locate(v, s.stored)
	return v, true, ctx.Err()
}

// needsWholeHistory reports whether the rest of a history may refute a finding of the prefix up to some time. A cluster may recover or
// converge until the very end, and what one round of the final reads lacks may have arrived by the next.
func needsWholeHistory(f harness.Finding, at time.Duration, info harness.RunInfo) bool {
	if f.Guarantee == harness.Recovers || f.Guarantee == harness.Converges {
		return true
	}
	inFinalReads := info.FinalStart > 0 && at >= info.FinalStart
	return inFinalReads && (info.FinalRepeats > 0 || f.Guarantee == harness.Durable)
}

// errorOr returns the error of a context that has ended, because that explains any other one.
func errorOr(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

// wantedNames returns the names of the findings among which the earliest is sought.
func (s *session) wantedNames(res harness.Results) ([]string, error) {
	var names []string
	if s.request.Violation == "" {
		for _, f := range violationsOf(res) {
			names = append(names, f.Name)
		}
		return names, nil
	}

	for _, f := range res.Findings {
		if f.Name == s.request.Violation {
			return []string{f.Name}, nil
		}
		names = append(names, strconv.Quote(f.Name))
	}
	refusal := advice.Refuse("the run does not contain a violation named %q", s.request.Violation)
	if len(names) == 0 {
		return nil, refusal
	}
	return nil, refusal.Try("--violation " + strings.Join(names, ", or "))
}

// instantsOf returns the times at which a run's record grew in a way that can show a violation, in order. There is at least one.
func instantsOf(rec harness.Recorded) []time.Duration {
	instants := []time.Duration{rec.History.Duration()}
	for _, p := range rec.History.Pairs {
		if p.End >= 0 {
			instants = append(instants, p.Return)
		}
	}
	for _, e := range rec.Events {
		instants = append(instants, max(e.At, 0))
	}
	slices.Sort(instants)
	return slices.Compact(instants)
}

// prefixOf returns what a run had recorded by some time.
func prefixOf(rec harness.Recorded, until time.Duration) harness.Recorded {
	rec.Events = slices.DeleteFunc(slices.Clone(rec.Events), func(e harness.Event) bool { return e.At > until })

	all := rec.History.Pairs
	rec.History.Pairs = nil
	for _, p := range all {
		if p.Call > until {
			break
		}
		if p.End >= 0 && p.Return > until {
			p = history.Pair{
				Index: p.Index, End: -1, Process: p.Process, Input: p.Input, Outcome: history.Info, Final: p.Final, F: p.F, Key: p.Key,
				Node: p.Node, Call: p.Call, Due: p.Due,
			}
		}
		rec.History.Pairs = append(rec.History.Pairs, p)
	}

	// Whether the cluster recovered can only be judged at the end.
	if until < rec.History.Duration() || until < rec.Info.FinalStart || until < rec.Info.LoadEnd {
		rec.Info.Status = "running"
	}
	return rec
}

// locate returns when the anomalous operation of a violation was invoked, and on which node. For a violation that nodes reported
// themselves, it returns the time and the node of that event.
func locate(v why.Violation, rec harness.Recorded) (began time.Duration, node string) {
	for _, p := range slices.Backward(rec.History.Pairs) {
		isExample := slices.ContainsFunc(v.Finding.Ops, func(op harness.OpResult) bool { return op.Index == p.Index })
		if p.Index == v.Finding.Impossible || v.Finding.Impossible < 0 && isExample {
			return p.Call, p.Node
		}
	}
	for _, e := range slices.Backward(rec.Events) {
		if max(e.At, 0) == v.At && e.Node != "" {
			return v.At, e.Node
		}
	}
	return v.At, ""
}
