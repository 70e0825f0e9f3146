package rules_test

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

// example shows a rule with two records: one in which it fires, and one in which it just does not. The test file of each topic
// registers the examples of its rules.
type example struct {
	rule record.RuleID
	// fired is the verdict on the record in which the rule fires, and missed is the verdict on the near miss.
	fired, missed string
	// says is a part of what the rule says when it fires.
	says string
	// build returns either record. The two should differ only in what the rule is about.
	build func(fires bool) *run
}

var examples []example

// register has a result so that a declaration can call it.
func register(some ...example) bool {
	examples = append(examples, some...)
	return true
}

// pick returns the value for the record in which the rule fires, or the value for the near miss.
func pick[T any](fires bool, firing, nearMiss T) T {
	if fires {
		return firing
	}
	return nearMiss
}

// forEachRecord runs a subtest for both records of each example.
func forEachRecord(t *testing.T, test func(t *testing.T, e example, fires bool)) {
	for _, e := range examples {
		for _, fires := range []bool{true, false} {
			t.Run(string(e.rule)+pick(fires, "/fires", "/near-miss"), func(t *testing.T) { test(t, e, fires) })
		}
	}
}

func judgeRun(ctx context.Context, r *run) judge.Judgement {
	return judge.Judge(ctx, r.record(), r.checker, consistency.Budget{})
}

// describe lists the verdict and everything that the rules said.
func describe(j judge.Judgement) string {
	lines := []string{fmt.Sprintf("%s: %s", j.Decision.Verdict, j.Decision.Reason)}
	for _, f := range j.Account.Fired {
		lines = append(lines, fmt.Sprintf("  %s: %s", f.Rule.ID, f.Text))
	}
	return strings.Join(lines, "\n")
}

func TestExamples(t *testing.T) {
	forEachRecord(t, func(t *testing.T, e example, fires bool) {
		r := e.build(fires)
		j := judgeRun(t.Context(), r)
		t.Log(describe(j))

		said := slices.DeleteFunc(j.Account.Fired, func(f judge.Firing) bool { return f.Rule.ID != e.rule })
		if fires && !slices.ContainsFunc(said, func(f judge.Firing) bool { return strings.Contains(f.Text, e.says) }) {
			t.Errorf("the rule did not say %q", e.says)
		}
		if !fires && len(said) > 0 {
			t.Error("the rule fired")
		}
		if got, want := j.Decision.Verdict.String(), pick(fires, e.fired, e.missed); got != want {
			t.Errorf("the verdict is %s, want %s", got, want)
		}
		if !reflect.DeepEqual(r.Record, e.build(fires).record()) {
			t.Error("the record was changed while it was judged")
		}
	})
}

// Otherwise an example could owe its verdict to the builder.
func TestNoRuleFiresOnASoundRun(t *testing.T) {
	for _, d := range []datatype{sets, registers, queues} {
		for _, r := range []*run{datastoreOf(d), applicationOf(d)} {
			if j := judgeRun(t.Context(), r); j.Decision.Verdict != consistency.Valid || len(j.Account.Fired) > 0 {
				t.Errorf("%s with a %s is %s", r.Info.Target, d.model, describe(j))
			}
		}
	}
}

func TestEveryRuleHasBothExamples(t *testing.T) {
	for _, rule := range rules.All {
		if !slices.ContainsFunc(examples, func(e example) bool { return e.rule == rule.ID }) {
			t.Errorf("the rule %s has no examples; register them in the test file of its topic", rule.ID)
		}
	}
	for _, e := range examples {
		if rules.ByID(e.rule) == nil {
			t.Errorf("there are examples of %s, but there is no such rule", e.rule)
		}
		if e.says == "" {
			t.Errorf("the examples of %s do not quote what the rule says", e.rule)
		}
	}
}
