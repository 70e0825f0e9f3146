package runreport

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

// everyForm returns the reports of a run, by name, with all white space reduced to single spaces.
func everyForm(t *testing.T, in figure.Input) map[string]string {
	t.Helper()
	var markdown, page strings.Builder
	if err := Markdown(&markdown, in); err != nil {
		t.Fatal(err)
	}
	if err := HTML(&page, in); err != nil {
		t.Fatal(err)
	}

	forms := map[string]string{"terminal": textOf(t, in, layout.TextOptions{}), "Markdown": markdown.String(), "HTML": page.String()}
	for name, text := range forms {
		forms[name] = strings.Join(strings.Fields(text), " ")
	}
	return forms
}

func TestCallSitesOfAViolation(t *testing.T) {
	const listed, suggested = "injected at these call sites", "shrink the run"
	for fault, want := range map[string]string{
		"stall:all:50ms@kv.go:71": listed,
		"kill:one:@kv/kv.go:71":   listed,
		"stall:all":               suggested,
		"kill:one:@any":           suggested,
	} {
		in := reporttest.Violation(200)
		in.Results.Faults[0].Fault = fault
		in.Results.Faults[0].Sites = map[string]int{"kv/kv.go:71": 3}

		for name, text := range everyForm(t, in) {
			if strings.Contains(text, listed) != (want == listed) || strings.Contains(text, suggested) != (want == suggested) {
				t.Errorf("%s, %s: want only %q in:\n%.2000s", fault, name, want, text)
			}
			if want == listed && !strings.Contains(text, "kv/kv.go:71") {
				t.Errorf("%s, %s: the site is missing", fault, name)
			}
		}
	}
}

func TestUnsimulatedEventsAreNamed(t *testing.T) {
	event := harness.Event{Kind: harness.Unsimulated, Text: "n1 made the system call inotify_init1", Log: "main.watch()"}

	inconclusive := reporttest.Violation(200)
	r := &inconclusive.Results
	r.Verdict = harness.Unknown
	r.Reason = r.Findings[0].Summary + "; the run is inconclusive, because " + event.Text
	r.Unconfirmed = r.Findings
	r.Findings = nil

	for _, in := range []figure.Input{inconclusive, reporttest.Valid(200), reporttest.Broken(200)} {
		in.Results.Unsimulated = []harness.Event{event}
		in.Results.Notes = []string{event.Text}
		verdict := in.Results.Verdict

		forms := everyForm(t, in)
		for name, text := range forms {
			if !strings.Contains(text, event.Text) || strings.Contains(text, "--runtime native") == (verdict == harness.Valid) {
				t.Errorf("%v, %s:\n%.2000s", verdict, name, text)
			}
		}
		if strings.Count(forms["terminal"], event.Text) != 1 || !strings.Contains(forms["HTML"], event.Log) {
			t.Errorf("%v: want the event once in the terminal, and its stack in the page:\n%s", verdict, forms["terminal"])
		}
	}
}

func TestAFailedAssertionShowsItsStack(t *testing.T) {
	in := reporttest.Violation(200)
	in.Results.Findings = []harness.Finding{{
		Name: "failure in a log", Guarantee: harness.StaysUp, Promised: true, Impossible: -1,
		Summary: "n2 logged a failure: assertion failed: the index never decreases",
		Log:     "assertion failed: the index never decreases\nmain.apply()\n\tkv/apply.go:40",
	}}
	for name, text := range everyForm(t, in) {
		if !strings.Contains(text, "main.apply() kv/apply.go:40") {
			t.Errorf("%s has no stack:\n%.2000s", name, text)
		}
	}
}

func TestARunOfGoTestIsNotOfferedToShrink(t *testing.T) {
	in := reporttest.Violation(200)
	in.Results.Faults[0].Fault = "stall:all"
	in.Results.Faults[0].Sites = map[string]int{"kv/kv.go:71": 3}
	in.Info.Repro = "go test example.com/kv -run '^TestKV$' -capsize.seed=7"
	in.Info.FromUnnamedGoTest = true

	for name, text := range everyForm(t, in) {
		if strings.Contains(text, " shrink ") || strings.Contains(text, LabelCount) {
			t.Errorf("%s suggests a command that refuses the run", name)
		}
	}
}
