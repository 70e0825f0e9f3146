package workloads_test

import (
	"context"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

// unkeyed are the workloads that have only one object.
var unkeyed = []string{"g-set", "g-counter", "broadcast", "unique-ids"}

func (s *store) Insert(ctx context.Context, element int64) error {
	_, err := s.AddMember(ctx, "", element)
	return err
}

func (s *store) Elements(ctx context.Context) ([]int64, error) {
	elements, _, err := s.Members(ctx, "")
	return elements, err
}

func (s *store) Broadcast(ctx context.Context, message int64) error {
	return s.Insert(ctx, message)
}

func (s *store) Messages(ctx context.Context) ([]int64, error) { return s.Elements(ctx) }

func (s *store) AddDelta(ctx context.Context, delta int64) error {
	_, err := s.Increment(ctx, "", delta)
	return err
}

func (s *store) Total(ctx context.Context) (int64, error) {
	total, _, err := s.Counter(ctx, "")
	return total, err
}

func (s *store) GenerateID(context.Context) (any, error) { return s.step() }

func finalRead(node string, value any) history.Pair {
	p := ok("read", nil, value)
	p.Node = node
	p.Final = true
	return p
}

func TestEventualWorkloadsCheckOnlyTheLastReads(t *testing.T) {
	sets := []history.Pair{ok("add", 1, nil), ok("add", 2, nil), ok("read", nil, nil)}
	for name, c := range map[string]struct {
		workload harness.Workload
		reads    []history.Pair
		verdict  harness.Validity
		finding  string
	}{
		"stale, then alike": {workloads.GSet(), []history.Pair{
			finalRead("n1", []int{1}), finalRead("n2", []int{2, 1}), finalRead("n1", []int{1, 2}),
		}, harness.Valid, ""},
		"one node":       {workloads.GSet(), []history.Pair{finalRead("n1", []int{1, 2})}, harness.Valid, ""},
		"no final reads": {workloads.GSet(), nil, harness.Unknown, ""},
		"a node is not read": {workloads.GSet(), []history.Pair{
			finalRead("n1", []int{1, 2}), {F: "read", Node: "n2", Final: true, Outcome: history.Fail},
		}, harness.Unknown, ""},
		"lost on one node": {workloads.GSet(), []history.Pair{finalRead("n1", []int{1})}, harness.Invalid, "lost write"},
		"behind": {workloads.GSet(), []history.Pair{
			finalRead("n1", []int{1}), finalRead("n2", []int{1, 2}),
		}, harness.Invalid, "divergence"},
		"invented":    {workloads.GSet(), []history.Pair{finalRead("n1", []int{1, 2, 3})}, harness.Invalid, "phantom read"},
		"a right sum": {workloads.GCounter(), []history.Pair{finalRead("n1", 3), finalRead("n2", 3)}, harness.Valid, ""},
		"a low sum":   {workloads.GCounter(), []history.Pair{finalRead("n1", 2), finalRead("n2", 2)}, harness.Invalid, "lost increment"},
	} {
		h := inTurn(slices.Concat(sets, c.reads)...)
		res := harness.Judge(t.Context(), harness.Recorded{History: h}, c.workload.Checker, harness.Budget{})
		finding := ""
		if len(res.Findings) > 0 {
			finding = res.Findings[0].Name
		}
		if res.Verdict != c.verdict || finding != c.finding || len(res.Checks) != 1 {
			t.Errorf("%s: %s with the finding %q after %d checks: %s", name, res.Verdict, finding, len(res.Checks), res.Reason)
		}
	}
}

// A paused node applies the increments that had timed out. They must not hide a lost increment.
func TestIndeterminateIncrementsLeaveTheDetectionPower(t *testing.T) {
	w := workloads.GCounter()
	calls, _ := w.New(load(0))
	var pairs []history.Pair
	total := int64(0)
	for i, call := range take(t, calls, 1, 2000) {
		if call.F == "add" {
			total += call.Value.(int64)
			p := ok("add", call.Value, nil)
			if i%25 == 0 {
				p.Outcome = history.Info
			}
			pairs = append(pairs, p)
		}
	}

	h := inTurn(append(pairs, finalRead("n1", total), finalRead("n2", total))...)
	v, err := w.Checker.Check(t.Context(), h)
	if power := v.Power(t.Context(), h); err != nil || v.Validity != harness.Valid || power.Noticed[consistency.LostWrite] != 1 {
		t.Errorf("%s with the power %v: %s, %v", v.Validity, power.Noticed, v.Reason, err)
	}
}
