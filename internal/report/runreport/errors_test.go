package runreport

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

func TestOperationsThatAlmostNeverSucceed(t *testing.T) {
	times := func(count int, p history.Pair) []history.Pair { return slices.Repeat([]history.Pair{p}, count) }
	succeeded := func(count int, f string) []history.Pair {
		return times(count, history.Pair{F: f, Node: "n1", Outcome: history.OK})
	}
	failed := func(count int, f, err string) []history.Pair {
		return times(count, history.Pair{F: f, Node: "n1", Outcome: history.Fail, Error: "not applied: " + err})
	}
	mismatches := times(500, history.Pair{F: "cas", Node: "n1", Outcome: history.Fail, ConditionFailed: true, Error: "409"})
	abandoned := times(500, history.Pair{F: "write", Node: "n1", Outcome: history.Fail, Abandoned: true, Error: harness.ErrAbandoned.Error()})
	const runLonger = "collect more operations with a longer --time-limit, or try another --seed"

	for name, c := range map[string]struct {
		verdict harness.Validity
		ops     []history.Pair
		want    string
	}{
		"two kinds with one error": {harness.Unknown, slices.Concat(failed(3, "write", "EOF"), failed(400, "write", "404"), failed(300, "cas", "404")),
			`0 of 703 cas and write operations succeeded; the most frequent error was "404"`},
		"two errors": {harness.Unknown, slices.Concat(failed(30, "write", "404"), failed(30, "cas", "405")),
			`0 of 30 write operations succeeded; the most frequent error was "404"` + "\n" +
				`0 of 30 cas operations succeeded; the most frequent error was "405"`},
		"a valid run": {harness.Valid, slices.Concat(succeeded(6, "write"), failed(494, "write", "busy")),
			`6 of 500 write operations succeeded; the most frequent error was "busy"`},
		"a violation": {harness.Invalid, failed(30, "write", "\x1b[31m"), `0 of 30 write operations succeeded; the most frequent error was "\x1b[31m"`},
		"timeouts": {harness.Unknown, times(30, history.Pair{F: "write", Node: "n1", Outcome: history.Info, Return: time.Second}),
			"0 of 30 write operations succeeded; most timed out, so try a longer --op-timeout or a lower --rate"},
		"one node": {harness.Unknown, times(50, history.Pair{F: "read", Node: "n2", Outcome: history.Fail, Error: "not the leader"}),
			`0 of 50 operations on n2 succeeded; the most frequent error was "not the leader"`},
		"a cas that never matches": {harness.Unknown, mismatches, `0 of 500 cas operations succeeded; the most frequent error was "409"`},
		"a contended cas":          {harness.Valid, slices.Concat(succeeded(6, "cas"), mismatches), ""},
		"deliberate aborts":        {harness.Valid, abandoned, ""},
		"errors among deliberate aborts": {harness.Valid, slices.Concat(abandoned, failed(30, "write", "404")),
			`0 of 30 write operations succeeded; the most frequent error was "404"`},
		"a short run": {harness.Unknown, slices.Concat(succeeded(2, "write"), failed(2, "write", "EOF"), mismatches[:4]), runLonger},
	} {
		in := figure.Input{Info: harness.RunInfo{Schema: record.RunSchema, OpTimeout: time.Second}}
		in.History.Pairs = slices.Concat(succeeded(100, "read"), c.ops)
		in.Results.Verdict = c.verdict

		var texts []string
		for _, s := range nextSteps(in) {
			texts = append(texts, s.Text)
		}
		if got := strings.Join(texts, "\n"); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestACounterexampleShowsErrors(t *testing.T) {
	in := reporttest.Valid(400)
	in.Results.Verdict = harness.Invalid
	in.Results.Findings = []harness.Finding{{Name: "aborted read", Guarantee: harness.DefiniteErrors, Impossible: 4, Ops: []record.OpResult{
		{Index: 0, End: 1, Node: "n3", F: "write", Input: 364, Outcome: history.Fail, CallMS: 1, ReturnMS: new(2.0),
			Error: "not applied: CLUSTERDOWN leadership lost while committing log"},
		{Index: 2, End: 3, Node: "n2", F: "write", Input: 365, Outcome: history.Info, CallMS: 3, Error: "<b>\x1b[2J " + strings.Repeat("long ", 30) + "end"},
		{Index: 4, End: 5, Node: "n1", F: "read", Output: 364, Outcome: history.OK, CallMS: 5, ReturnMS: new(6.0)},
	}}}

	for form, render := range map[string]func(io.Writer, figure.Input) error{
		"html": HTML, "markdown": Markdown,
		"terminal": func(w io.Writer, in figure.Input) error { return Text(w, in, layout.TextOptions{}) },
		"explain":  func(w io.Writer, in figure.Input) error { return Explain(w, in, meaning, layout.TextOptions{}) },
	} {
		var out bytes.Buffer
		if err := render(&out, in); err != nil {
			t.Fatal(err)
		}
		hostile := `error: <b>\x1b[2J long`
		if form == "html" {
			hostile = `error: &lt;b&gt;\x1b[2J long`
		}
		text := strings.Join(strings.Fields(out.String()), " ")
		for _, want := range []string{"error: CLUSTERDOWN leadership lost while committing log", hostile} {
			if !strings.Contains(text, want) {
				t.Errorf("%s lacks %q", form, want)
			}
		}
		if complete := strings.Contains(text, "long end"); complete == (form == "terminal") {
			t.Errorf("%s: shows the end of a long error = %t", form, complete)
		}
	}
}

func TestALongerLoadIsNotAdvisedForWhatFailedAfterIt(t *testing.T) {
	for _, rule := range []string{"the cluster recovered before the final reads", "every key with an acknowledged write was read after the load"} {
		in := figure.Input{Info: harness.RunInfo{Schema: record.RunSchema}}
		in.Results.Verdict = harness.Unknown
		in.Results.Coverage = []record.CoverageRule{{Rule: rule}}
		if steps := nextSteps(in); len(steps) > 0 {
			t.Errorf("%s: %+v", rule, steps)
		}
	}
}
