package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

type ruledTarget struct {
	fakeTarget
	rule Invariant
}

func (t ruledTarget) About() About { return About{Invariants: []Invariant{t.rule}} }

// timedRule gets the seconds since the end of the load, which are negative before the load.
type timedRule func(seconds int) (*InvariantFailure, error)

func testWithRule(t *testing.T, rule timedRule) Test {
	test := fakeTest(t)
	test.Rate = 20
	var began time.Time
	test.Target = ruledTarget{rule: Invariant{Name: "rule", Evaluate: func(context.Context, Cluster) (*InvariantFailure, error) {
		if began.IsZero() {
			began = time.Now()
		}
		return rule(int((time.Since(began) - test.TimeLimit) / time.Second))
	}}}
	return test
}

// rowsBetween returns a row for each ID from first up to but excluding end, or nil.
func rowsBetween(first, end int) *InvariantFailure {
	if first >= end {
		return nil
	}
	f := &InvariantFailure{Node: "db", Columns: []string{"id"}, RowCount: end - first}
	for id := first; id < end; id++ {
		f.Rows = append(f.Rows, []string{fmt.Sprint(id)})
	}
	return f
}

// failsDuring returns a rule that has a failure only in a range of seconds.
func failsDuring(from, until int, failure func(seconds int) *InvariantFailure) timedRule {
	return func(s int) (*InvariantFailure, error) {
		if s < from || s >= until {
			return nil, nil
		}
		return failure(s), nil
	}
}

func TestAnInvariantIsDecidedWhenTheWorkHasSettled(t *testing.T) {
	const always = 1000
	twoRows := func(int) *InvariantFailure { return rowsBetween(0, 2) }
	countdown := func(s int) *InvariantFailure {
		return &InvariantFailure{ExitCode: 1, Output: fmt.Sprint("pending: ", 500-s)}
	}
	aging := func(s int) *InvariantFailure {
		return &InvariantFailure{RowCount: 1, Rows: [][]string{{"7", fmt.Sprint(s)}}}
	}
	reordered := func(kept int) timedRule {
		return failsDuring(0, always, func(s int) *InvariantFailure {
			f := rowsBetween(0, 50)
			f.Rows = slices.Concat(f.Rows[s%50:], f.Rows[:s%50])[:kept]
			return f
		})
	}
	lateTable := func(s int) (*InvariantFailure, error) {
		if s < 5 {
			return nil, errors.New("no table")
		}
		return nil, nil
	}
	for name, c := range map[string]struct {
		rule    timedRule
		verdict Validity
		waited  int // in seconds, at most
		says    string
	}{
		"holds":                  {failsDuring(0, 0, twoRows), Valid, 30, ""},
		"broken":                 {failsDuring(0, always, twoRows), Invalid, 130, `the check "rule" failed with 2 rows on db`},
		"a late duplicate":       {failsDuring(25, always, twoRows), Invalid, 160, ""},
		"broken from the start":  {failsDuring(-always, always, twoRows), Invalid, 130, "before any fault"},
		"redelivered":            {failsDuring(0, 100, twoRows), Valid, 120, ""},
		"a slow backlog":         {failsDuring(0, always, func(s int) *InvariantFailure { return rowsBetween(s/60, 4) }), Valid, 260, ""},
		"a backlog with a limit": {failsDuring(0, 200, func(s int) *InvariantFailure { return rowsBetween(s, s+10) }), Valid, 220, ""},
		"a countdown":            {failsDuring(0, 200, countdown), Valid, 220, ""},
		"an endless backlog":     {failsDuring(0, always, countdown), Unknown, 370, "work may be pending"},
		"a remainder":            {failsDuring(0, always, func(s int) *InvariantFailure { return rowsBetween(min(s, 47), 50) }), Invalid, 180, "3 rows"},
		"growing":                {failsDuring(0, always, func(s int) *InvariantFailure { return rowsBetween(0, s+1) }), Invalid, 130, ""},
		"wavering":               {failsDuring(0, always, func(s int) *InvariantFailure { return rowsBetween(0, 3+s%2) }), Invalid, 150, ""},
		"in any order":           {reordered(50), Invalid, 130, ""},
		"a part in any order":    {reordered(10), Invalid, 130, ""},
		"a row with its age":     {failsDuring(0, always, aging), Invalid, 130, ""},
		"a table of the load":    {lateTable, Valid, 30, ""},
		"an error":               {func(int) (*InvariantFailure, error) { return nil, errors.New("no table") }, Unknown, 30, "could not run: no table"},
		"a panic":                {func(int) (*InvariantFailure, error) { panic("oops") }, Unknown, 30, "oops"},
	} {
		t.Run(name, func(t *testing.T) {
			test := testWithRule(t, c.rule)
			res, err := inBubble(t, test)
			said := res.Reason
			for _, f := range res.Findings {
				said += f.Explanation
			}
			isUnrelated := func(note string) bool { return !strings.Contains(note, "the check") }
			if err != nil || res.Verdict != c.verdict || !strings.Contains(said, c.says) || slices.ContainsFunc(res.Notes, isUnrelated) {
				t.Fatalf("verdict %s (%s), notes %q, error %v", res.Verdict, said, res.Notes, err)
			}
			if waited := res.Invariants[0].Waited; waited < invariant.SettlingTime || waited > time.Duration(c.waited)*time.Second {
				t.Errorf("waited %s, want at most %d s", waited, c.waited)
			}

			stored, err := Open(res.Dir)
			if again := Judge(t.Context(), stored, test.Workload.Checker, Budget{}); err != nil || again.Reason != res.Reason {
				t.Errorf("from disk: %s, error %v", again.Reason, err)
			}
		})
	}
}

func TestAMistakeInAnInvariantEndsTheRunBeforeTheLoad(t *testing.T) {
	res, err := inBubble(t, testWithRule(t, func(int) (*InvariantFailure, error) { return nil, invariant.Mistake{Err: errors.New("typo")} }))
	if err != nil || res.Verdict != Unknown || res.Ops.Total > 0 || !strings.HasSuffix(res.Reason, "the load was not started: typo") {
		t.Errorf("verdict %s (%s) after %d operations, error %v", res.Verdict, res.Reason, res.Ops.Total, err)
	}
}

func TestAnInterruptedInvariantIsUndecided(t *testing.T) {
	for rows := range 2 {
		test := testWithRule(t, func(int) (*InvariantFailure, error) { return rowsBetween(0, rows), nil })
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), test.TimeLimit+invariant.SettlingTime/2)
			defer cancel()
			if res, err := Run(ctx, test); err != nil || res.Verdict != Unknown || res.Invariants[0].Verdict != Unknown {
				t.Errorf("with %d rows: verdict %s, %+v, error %v", rows, res.Verdict, res.Invariants, err)
			}
		})
	}
}

func TestAFailureIsRedactedBeforeItIsShortened(t *testing.T) {
	const secret = "hunter2-hunter2"
	t.Setenv("RULE_TOKEN", secret)
	r := &run{secrets: secretsOf(fakeTarget{}, []string{"RULE_TOKEN"})}
	cell := strings.Repeat("x", prose.MaxQuoted-8) + secret + strings.Repeat("x", 300)
	f := r.excerptOf(InvariantFailure{Rows: slices.Repeat([][]string{{cell}}, 500), Output: strings.Repeat(secret+"\x1b\n", 1000)})
	if text := fmt.Sprint(*f); strings.Contains(text, "hunter") || strings.Contains(text, "\x1b") || len(text) > 6000 || f.OutputLines != 1000 {
		t.Errorf("%q", text)
	}
}
