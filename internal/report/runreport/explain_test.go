package runreport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

func explained(t *testing.T, in figure.Input, options layout.TextOptions) string {
	t.Helper()
	var b strings.Builder
	if err := Explain(&b, in, meaning, options); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// TestExplainShowsEveryViolation: each with its meaning, drawing, faults and nodes.
func TestExplainShowsEveryViolation(t *testing.T) {
	in := reporttest.Violation(400)
	second := in.Results.Findings[0]
	second.Name, second.Key, second.Count, second.Faults = "lost write", "r9", 1, nil
	in.Results.Findings = append(in.Results.Findings, second)
	text := strings.Join(strings.Fields(explained(t, in, layout.TextOptions{})), " ")
	for _, want := range []string{
		"✗ 2 kinds of violation", "still met sequential, monotonic-reads, durable", "1. stale read on key r7 a read returned an old state although a newer one",
		"#3 partition:leader", "n3 was partitioned from n1, n2, n4, n5", "n3 returned 9 for r7", "why Process 4 read 12 at 11.682 s.", "nodes n2, n5, n3",
		"also 2 more occurrences",
		"2. lost write on key r9", "exit 1: a guarantee was violated",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("it does not say %q:\n%s", want, text)
		}
	}
	for _, width := range []int{60, 80, 101} {
		for line := range strings.Lines(explained(t, in, layout.TextOptions{Width: width})) {
			if n := layout.Width(strings.TrimSuffix(line, "\n")); n > width {
				t.Errorf("%d columns where %d were asked for: %s", n, width, line)
			}
		}
	}
}

// TestExplainWithoutAViolation: the output says that there is none, and whether everything was decided.
func TestExplainWithoutAViolation(t *testing.T) {
	check := func(v ...harness.Validity) (checks []record.Check) {
		for _, v := range v {
			checks = append(checks, record.Check{Name: "linearizable", Verdict: v, Reason: "told why"})
		}
		return checks
	}
	some := []harness.Finding{{Name: "stale read", Impossible: -1}}
	broken := []harness.Finding{{Name: "stale read", Impossible: -1, Promised: true}}
	for name, c := range map[string]struct {
		res  harness.Results
		exit int
		says string
		open bool // whether it says what was not decided
	}{
		"valid": {harness.Results{Verdict: harness.Valid, Checks: check(harness.Valid)}, 0,
			"✓ no violation was found\n", false},
		"vacuous": {harness.Results{Verdict: harness.Unknown, Vacuous: true, Checks: check(harness.Valid)}, 3,
			"? no violation was found, but the history is inconclusive\n", false},
		"vacuous with findings": {harness.Results{Verdict: harness.Unknown, Vacuous: true, Findings: some,
			Checks: check(harness.Invalid)}, 3, "? 1 finding, but no confirmed violation of a promise\n", false},
		"undecided": {harness.Results{Verdict: harness.Unknown, Reason: "out of time", Checks: check(harness.Valid,
			harness.Unknown)}, 3, "? no violation was found, but the check is incomplete\n", true},
		"unchecked": {harness.Results{}, 3, "? no violation was found, but the check is incomplete\n", false},
		"not promised": {harness.Results{Verdict: harness.Allowed, Findings: some, Checks: check(harness.Invalid)}, 6,
			"△ 1 finding, but no promise was violated\n", false},
		"not required": {harness.Results{Verdict: harness.Allowed, Findings: some, Checks: check(harness.Invalid),
			Require: harness.Needs{Guarantees: []harness.Guarantee{harness.Nothing}}}, 0,
			"△ 1 finding, but no promise was violated\n", false},
		"perhaps promised": {harness.Results{Verdict: harness.Unknown, Findings: some, Checks: check(harness.Invalid)}, 3,
			"? 1 finding, but no confirmed violation of a promise\n", false},
		"violated": {harness.Results{Verdict: harness.Invalid, Findings: broken, Checks: check(harness.Invalid,
			harness.Unknown)}, 1, "✗ 1 violation\n", true},
	} {
		text := explained(t, figure.Input{Results: c.res}, layout.TextOptions{})
		if !strings.HasPrefix(text, c.says) || layout.OutcomeOf(c.res).Exit != c.exit ||
			!strings.Contains(text, fmt.Sprintf("%d: %s", c.exit, layout.OutcomeOf(c.res).Meaning)) ||
			strings.Contains(text, "undecided   told why") != c.open {
			t.Errorf("%s: exit %d:\n%s", name, layout.OutcomeOf(c.res).Exit, text)
		}
	}
}

func TestHeadlineNamesWhatTheCheckerNamed(t *testing.T) {
	write := func(v int64) record.OpResult { return record.OpResult{F: "write", Input: v} }
	cas := func(from, to int64) record.OpResult { return record.OpResult{F: "cas", Input: []int64{from, to}} }
	read := func(v any) record.OpResult { return record.OpResult{F: "read", Output: v} }
	for want, f := range map[string]harness.Finding{
		"n1 acknowledged writing 2 to k0, but 3 ms later n3 returned 1 for k0": {
			Ops: reporttest.InTurn(write(2), write(1), read(int64(1))), Impossible: 4, Focus: harness.Focus{Missed: new(0)},
		},
		"Two compare-and-sets both replaced the same value: n1 applied CAS 1 → 2 to k0, and n3 applied CAS 1 → 3 to k0": {
			Ops: reporttest.InTurn(cas(1, 2), write(1), cas(1, 3)), Impossible: 4, Focus: harness.Focus{Missed: new(0)},
		},
		"n1 acknowledged appending 117 to k0, but 1 ms later n2 returned [1 … 220] (219 elements, without 117) for k0": {
			Ops:        reporttest.InTurn(record.OpResult{F: "append", Input: int64(117)}, read(reporttest.UpTo(220, 117))),
			Impossible: 2, Focus: harness.Focus{Missed: new(0)},
		},
		`Process 1 read "a. b" too early`: { // without a focus, any pair of operations may be harmless
			Ops: reporttest.InTurn(write(1), read("a. b")), Impossible: 2, Explanation: `Process 1 read "a. b" too early. More.`,
		},
	} {
		if got := findingHeadline(f, nil); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
