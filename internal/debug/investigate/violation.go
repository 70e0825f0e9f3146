package investigate

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/shape"
	"github.com/capsize-dev/capsize/internal/debug/why"
)

// violationsOf returns the findings that break a promise or a requirement. If there are none, it returns the other anomalies.
func violationsOf(res harness.Results) []harness.Finding {
	violations := slices.DeleteFunc(slices.Clone(res.Findings), func(f harness.Finding) bool { return !f.Promised && !f.Required })
	if len(violations) == 0 {
		return res.Findings
	}
	return violations
}

// chosenViolation returns the violation in the headline of the stored run, or the one that the request names. ok is false if the run
// has no findings.
func (s *session) chosenViolation(ctx context.Context) (v why.Violation, ok bool, err error) {
	s.Progress("checking the run")
	res := s.findings(ctx, s.stored)
	wanted, err := s.wantedNames(res)
	if err != nil || len(wanted) == 0 {
		return v, false, errorOr(ctx, err)
	}

	isWanted := func(f harness.Finding) bool { return slices.Contains(wanted, f.Name) }
	v.Finding = res.Findings[slices.IndexFunc(res.Findings, isWanted)]
	v.At = max(cmp.Or(v.Finding.At, s.stored.History.Duration()), 0)
	v.Faults = len(injectedBefore(s.stored.History.Strikes, v.At+1))
	shapes := shape.In(res)
	v.Shapes = map[string]shape.Shape{v.Finding.Name: shapes.Of(v.Finding)}
	for _, f := range res.Findings {
		if _, isKnown := v.Shapes[f.Name]; !isKnown && isWanted(f) && len(f.Ops) > 0 && len(v.Finding.Ops) > 0 {
			v.Aliases = append(v.Aliases, f.Name)
			v.Shapes[f.Name] = shapes.Of(f)
		}
	}
	v.Finding.Wrong = nil
	v.Finding.Proofs = nil
	v.Began, v.Node = locate(v, s.stored)
	return v, true, ctx.Err()
}

// errorOr returns the error of a context that has ended, because that explains any other one.
func errorOr(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

// wantedNames returns the names of the findings that count as the violation.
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

// locate returns when the anomalous operation of a violation was invoked, and on which node. For a violation that nodes reported
// themselves, it returns the time and the node of that event.
func locate(v why.Violation, rec harness.Recorded) (began time.Duration, node string) {
	for _, p := range slices.Backward(rec.History.Pairs) {
		isExample := slices.ContainsFunc(v.Finding.Ops, func(op record.OpResult) bool { return op.Index == p.Index })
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
