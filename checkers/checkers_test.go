package checkers_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

// checkerOf returns the checker of a model of the catalogue.
func checkerOf(t testing.TB, model string) consistency.Checker {
	return checkerWithin(t, model, consistency.Budget{})
}

func checkerWithin(t testing.TB, model string, budget consistency.Budget) consistency.Checker {
	t.Helper()
	m, err := checkers.ByName(workloads.Models(), model)
	if err != nil {
		t.Fatal(err)
	}
	return m.Checker(budget)
}

func check(t testing.TB, c consistency.Checker, pairs []history.Pair) consistency.Verdict {
	t.Helper()
	return checkWith(t, context.Background(), c, pairs)
}

func checkWith(t testing.TB, ctx context.Context, c consistency.Checker, pairs []history.Pair) consistency.Verdict {
	t.Helper()
	v, err := c.Check(ctx, history.History{Pairs: pairs})
	if err != nil {
		t.Fatalf("check: %v", err)
	}
	return v
}

func show(pairs []history.Pair) string {
	out := ""
	for _, p := range pairs {
		out += fmt.Sprintf("  [%d %d] p%d %s %v -> %v %s mismatch %v\n", p.Index, p.End, p.Process, p.F, p.Input, p.Output,
			p.Outcome, p.ConditionFailed)
	}
	return out
}

// datatypes are the models that are decided by package linearizable from a sequential specification.
var datatypes = []string{
	"register", "cas-register", "versioned-register", "append", "queue", "unordered-queue", "lock", "fenced-lock", "counter",
	"member-set", "mutable-set",
}
