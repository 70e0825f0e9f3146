package seriesreport

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestNight(t *testing.T) {
	n := reporttest.Night("")
	text := func(render func(io.Writer, nights.Night) error) string {
		var b bytes.Buffer
		if err := render(&b, n); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	html := text(NightHTML)
	for _, want := range []string{"Nightly run of 12 December: 21 runs in 3 h 52 min", "<i>First seen</i>db: 6 reads were stale",
		"<h1>First seen in db: stale read.</h1>", "<b>stale read</b><span>8 of 20 runs under kill, partition", "No earlier run had it under kill.",
		"1 test reached no verdict.", "1 of 4 tests did not fit in the time budget.", "nobody answered", "<td>4 of 10 failed", "<th>1 of 21 runs</th><td>nobody answered (seed 0; tests: mute under kill)</td>",
		"<th>late</th><td>has never been run</td>", "<td>not run"} {
		if !strings.Contains(html, want) {
			t.Errorf("the page does not say %q", want)
		}
	}
	if strings.Index(html, "<td>kill") > strings.Index(html, "<td>partition") {
		t.Error("the row with the new failure does not come first")
	}
	if md := text(NightMarkdown); !strings.HasPrefix(md, "# First seen in db: stale read.\n") {
		t.Errorf("the summary is\n%s", md)
	}
	var suite layout.JUnitSuite
	if err := xml.Unmarshal([]byte(text(NightJUnit)), &suite); err != nil {
		t.Fatal(err)
	}
	if suite.Failures != 2 || suite.Skipped != 1 || suite.Errors == 0 || suite.Tests != len(suite.Cases) {
		t.Errorf("%d failures, %d skipped, %d errors in %d of %d tests", suite.Failures, suite.Skipped, suite.Errors, suite.Tests,
			len(suite.Cases))
	}
}

// TestNightOfStrangers checks that what a run or a plan contains cannot change the page.
func TestNightOfStrangers(t *testing.T) {
	var b bytes.Buffer
	if err := NightHTML(&b, reporttest.Night("<script>alert(1)</script>\x1b[31m\u202e")); err != nil {
		t.Fatal(err)
	}
	if page := b.String(); strings.Contains(page, "<script>") || strings.ContainsAny(page, "\x1b\u202e") {
		t.Error("the page has a script or a control character of the history")
	}
}

// TestNightInATerminal: who looks at the terminal in the morning learns what was not tested, and why runs proved nothing.
func TestNightInATerminal(t *testing.T) {
	var b bytes.Buffer
	if err := NightText(&b, reporttest.Night(""), "nightly.html", layout.TextOptions{Width: 80}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"No verdict in 1 run: nobody answered", "Did not fit in the time budget: db (pause)"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("it does not say %q:\n%s", want, b.String())
		}
	}
}

// TestFirstNight: who runs capsize nightly for the first time learns which targets are sound, which allow wrong answers, and how to
// repeat a failure that a swarm found.
func TestFirstNight(t *testing.T) {
	var history []nights.Run
	for seed := range uint64(4) {
		for _, target := range []string{"sound", "weak", "broken"} {
			r := nights.Run{Night: "1", Cell: target, Target: target, Faults: "swarm", Seed: seed, Virtual: true, Verdict: harness.Valid}
			if failure := (nights.Fingerprint{Target: target, Anomaly: "stale read", Faults: "swarm"}); target != "sound" && seed > 0 {
				r.Verdict, r.Failure, r.Command = harness.Allowed, failure, fmt.Sprint("capsize run ", target, " --seed ", seed)
			}
			if target == "broken" && seed > 1 {
				r.Verdict = harness.Invalid
			}
			history = append(history, r)
		}
	}
	var b bytes.Buffer
	n := judge("1", history)
	if err := NightText(&b, n, "nightly.html", layout.TextOptions{Width: 80, Program: "capsize"}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"First seen in broken: stale read.\n", "    stale read in 2 of 4 runs\n", " run broken --seed 2\n",
		"Anomalies that violate no promise:\n    broken: stale reads in 1 of 4 runs\n    weak: stale reads in 3 of 4 runs\n", "No anomalies: sound (4 runs)\n"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("it does not say %q:\n%s", want, b.String())
		}
	}
}

func TestCommandsOfANight(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.CopyFS("my nights/runs/a", fstest.MapFS{"run.json": {Data: []byte("{}")}, "report.html": {}}); err != nil {
		t.Fatal(err)
	}
	n := GatherNight(nights.Night{
		New: []nights.Failure{
			{Folder: "runs/a", Version: "commit bad", LastGood: "commit good", Runs: 1, Of: 10},
			{Folder: "runs/a", Version: "3.6.1", LastGood: "3.6.0"},
			{Folder: "runs/gone"},
		},
		Outcomes: [][]nights.Outcome{{{Folders: []string{"runs/gone", "runs/a"}}}},
	}, "my nights")
	if got := n.New[0].Bisect; !strings.HasPrefix(got, "git bisect start bad good && git bisect run sh -c 'go build") || !strings.Contains(got, "--runs 50") {
		t.Errorf("the commit is found with %s", got)
	}
	if f := n.New[1]; f.Bisect != "" || filepath.ToSlash(f.Shrink) != "capsize shrink 'my nights/runs/a'" {
		t.Errorf("without commits: %+v", f)
	}
	if n.New[2].Repro != "" || !slices.Equal(n.Outcomes[0][0].Folders, []string{"runs/a"}) {
		t.Errorf("a run that is gone is named: %+v", n)
	}
}

func TestANightNamesUnsimulatedEventsOfValidRuns(t *testing.T) {
	var history []nights.Run
	for seed := range uint64(3) {
		history = append(history, nights.Run{Night: "1", Cell: "kv", Target: "kv", Faults: "swarm", Seed: seed, Virtual: true,
			Verdict: harness.Valid, Unsimulated: "n1 made the system call execve"})
	}
	n := judge("1", history)

	var text, markdown bytes.Buffer
	if err := NightText(&text, n, "nightly.html", layout.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := NightMarkdown(&markdown, n); err != nil {
		t.Fatal(err)
	}
	for _, report := range []string{text.String(), markdown.String()} {
		if n.Exit != 0 || strings.Count(report, "n1 made the system call execve") != 1 {
			t.Errorf("want exit code 0 and the event once, got %d and:\n%s", n.Exit, report)
		}
	}
}

func TestTheSummaryOfANightDatesOnlyKnownFailures(t *testing.T) {
	stale := nights.Failure{
		Fingerprint: nights.Fingerprint{Target: "db", Anomaly: "stale read"}, Identity: "stale read",
		Runs: 1, Of: 2, Since: "2026-12-10 01:17:00",
	}
	fresh := stale
	fresh.New = true
	accepted := stale
	accepted.Accepted = "see issue 12"
	weak := stale
	weak.Cause = "few-operations"

	for name, c := range map[string]struct {
		night   nights.Night
		isDated bool
	}{
		"known":    {nights.Night{Known: []nights.Failure{stale}}, true},
		"new":      {nights.Night{New: []nights.Failure{fresh}}, false},
		"accepted": {nights.Night{Known: []nights.Failure{accepted}}, false},
		"too weak": {nights.Night{Inconclusive: []nights.Failure{weak}}, false},
	} {
		var markdown bytes.Buffer
		if err := NightMarkdown(&markdown, c.night); err != nil {
			t.Fatal(err)
		}
		_, rest, isListed := strings.Cut(markdown.String(), "**stale read** in 1 of 2 runs")
		line, _, _ := strings.Cut(rest, "\n")
		if !isListed || strings.Contains(line, ", ") != c.isDated {
			t.Errorf("%s: the summary is:\n%s", name, &markdown)
		}
	}
}

func TestANightExcusesOnlyWeakRuns(t *testing.T) {
	history := []nights.Run{
		{Verdict: harness.Valid}, {Verdict: harness.Valid}, {Verdict: harness.Valid},
		{Verdict: harness.Unknown, What: "too few operations", Cause: "few-operations"},
		{Verdict: harness.Unknown, What: "the replicas disagreed", Cause: "undecided"},
	}
	for i := range history {
		r := &history[i]
		r.Night = "1"
		r.Cell = "kv"
		r.Target = "kv"
		r.Faults = "swarm"
		r.Seed = uint64(i)
		r.Virtual = true
	}
	n := judge("1", history)

	var text, markdown, junit bytes.Buffer
	if err := NightJUnit(&junit, n); err != nil {
		t.Fatal(err)
	}
	if err := NightText(&text, n, "nightly.html", layout.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := NightMarkdown(&markdown, n); err != nil {
		t.Fatal(err)
	}
	if n.Exit != exitcode.Unknown || n.NoVerdict != 1 || !strings.Contains(junit.String(), `errors="1" skipped="1"`) {
		t.Errorf("the exit code is %d, %d runs are not excused, and JUnit is:\n%s", n.Exit, n.NoVerdict, &junit)
	}
	for _, report := range []string{text.String(), markdown.String(), junit.String()} {
		report = strings.Join(strings.Fields(report), " ")
		for _, want := range []string{"an undecided check", "3 valid, 2 inconclusive", "disagreed", "seed 4", "few operations", "seed 3"} {
			if !strings.Contains(report, want) {
				t.Errorf("%q is missing in:\n%s", want, report)
			}
		}
	}
}

func TestEachFailureOfANightAppearsOnce(t *testing.T) {
	bug := record.BugReference{Title: "db loses its log", Page: "docs/evidence/nats.md"}
	var history []nights.Run
	for seed := range uint64(60) {
		r := nights.Run{Night: "2", Cell: "db", Target: "db", Faults: "swarm", Seed: seed, Verdict: harness.Valid}
		var warnings []string
		if seed < 10 {
			r.Verdict = harness.Invalid
			r.SetObservations(harness.Results{Verdict: r.Verdict, Findings: []harness.Finding{{Name: "no recovery", Promised: true, KnownBug: bug}}})
		}
		if seed < 15 {
			warnings = []string{"orphaned stream"}
		}
		r.SetWarnings(warnings)
		history = append(history, r)
	}

	n := judge("2", history)
	var text, markdown, page bytes.Buffer
	if err := errors.Join(NightText(&text, n, "nightly.html", layout.TextOptions{Width: 200}), NightMarkdown(&markdown, n), NightHTML(&page, n)); err != nil {
		t.Fatal(err)
	}
	for _, report := range []string{text.String(), markdown.String(), page.String()} {
		for _, want := range []string{"10 of 60 runs", "orphaned stream", "so did 5 of the 50 that passed", "Matches a known bug", bug.Page, "accept:\n"} {
			if got := strings.Count(report, want); got != 1 {
				t.Errorf("%q appears %d times in:\n%s", want, got, report)
			}
		}
	}
}

func TestTheLinesThatAcceptAFailureAreReadBackExactly(t *testing.T) {
	for _, key := range []string{"lost write", "db: crash (panic: a \"b\" # c, in wal.(*Log).Cut)", "crash (\x1b[31m\u202e\t'…')", "true", "- a", "*a"} {
		lines := acceptLines([]acceptance{{key, key}})
		var plan struct{ Accept map[string]string }
		if err := yaml.Load([]byte(lines), &plan); err != nil || plan.Accept[key] != key || strings.ContainsAny(lines, "\x1b\u202e") {
			t.Errorf("%q became %q: %v", key, lines, err)
		}
	}
}

func TestANightKeepsThePartsOfAnErrorApart(t *testing.T) {
	failure := advice.Error{Err: errors.New("the check has failed"), Why: "it needs ptrace", Do: "use runtime: native"}
	line := nights.Run{Night: "tonight", Cell: "kv", Target: "kv", Verdict: harness.Error, What: failure.Error()}
	night := nights.Judge(nights.State{Name: "tonight"}, []nights.Run{line})

	var text, markdown strings.Builder
	if err := errors.Join(NightText(&text, night, "nightly.html", layout.TextOptions{}), NightMarkdown(&markdown, night)); err != nil {
		t.Fatal(err)
	}
	for _, form := range []string{text.String(), markdown.String()} {
		if !strings.Contains(strings.Join(strings.Fields(form), " "), "the check has failed. Why: it needs ptrace. Do: use runtime: native") {
			t.Error(form)
		}
	}
}

func TestANightSaysOnceWhichTargetsHadThreads(t *testing.T) {
	native := record.ThreadLimit{Runtime: harness.NativeRuntime}
	var history []nights.Run
	for target, threads := range map[string]record.ThreadLimit{"kv": native, "queue": native, "serial": {}} {
		for seed := range uint64(3) {
			history = append(history, nights.Run{
				Night: "1", Cell: target, Target: target, Faults: "swarm", Seed: seed, Virtual: true, Verdict: harness.Valid, Threads: threads,
			})
		}
	}
	n := judge("1", history)

	var text, markdown bytes.Buffer
	if err := NightText(&text, n, "nightly.html", layout.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := NightMarkdown(&markdown, n); err != nil {
		t.Fatal(err)
	}
	for _, output := range []string{text.String(), markdown.String()} {
		words := strings.Join(strings.Fields(strings.ReplaceAll(output, `\`, "")), " ")
		if strings.Count(words, "switched only at system calls") != 1 || !strings.Contains(words, "runtime: native") {
			t.Errorf("want one note with the runtime:\n%s", output)
		}
	}
	if rows := threadRows(n.Threaded); rows[0].Label != "kv, queue" {
		t.Errorf("the rows are %+v", rows)
	}
}

func TestEveryReportOfANightSaysWhatWasTested(t *testing.T) {
	n := nights.Night{
		Known:  []nights.Failure{{Fingerprint: nights.Fingerprint{Target: "db", Anomaly: "lost write"}, Identity: "lost write"}},
		Groups: []nights.Group{{Target: "db", Anomalies: []string{"lost write"}, Runs: 9, Warning: "orphaned <stream>", ByWarning: true, Passed: 2}},
		Tested: []nights.Tested{
			{Target: "db", Runs: 300, Operations: 45000, Strikes: 2100, Steered: 40,
				Bound: 0.00985, Repeats: 3, Recurred: 1},
		},
		Coverage: []nights.Coverage{{
			Server: "db", Profile: "coverage/db.out", Runs: 300, Blocks: 80, Reached: 20, Functions: 7, Window: time.Hour,
			Files: []nights.FileCoverage{{File: "wal.go", NeverRan: []string{"wal.repair", "wal.cut"}}},
		}},
	}
	var text, markdown, page bytes.Buffer
	for _, err := range []error{NightText(&text, n, "out/nightly.html", layout.TextOptions{}), NightMarkdown(&markdown, n), NightHTML(&page, n)} {
		if err != nil {
			t.Fatal(err)
		}
	}

	common := []string{
		"45,000", "2,100", "at most 0.99%", "1 of 3 seeds", "so did 2 runs that passed", "20 of 80 blocks", "2 of 7 functions", "no new block",
		"No rate counts the 40 runs",
	}
	for report, own := range map[string]string{
		text.String(): "go tool cover -html out/coverage/db.out", markdown.String(): "What was tested", page.String(): "wal.repair, wal.cut",
	} {
		for _, want := range append(common, own) {
			if !strings.Contains(strings.Join(strings.Fields(report), " "), want) {
				t.Errorf("%q is missing from\n%s", want, report)
			}
		}
	}
	if strings.Contains(page.String(), "<stream>") {
		t.Error("the page has a log line as markup")
	}
}

func TestANightWithoutRunsSaysWhy(t *testing.T) {
	for _, runs := range []int{0, 1} {
		n := nights.Night{Runs: runs, Refused: []nights.Run{{Target: "db", Refused: true, What: "the server does not support write"}}}
		var text strings.Builder
		if err := NightText(&text, n, "nightly.html", layout.TextOptions{Width: 80}); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text.String(), "does not support write") != (runs == 0) {
			t.Errorf("with %d runs:\n%s", runs, &text)
		}
	}
}

func TestMain(m *testing.M) { testtier.Compute(m) }

func TestARunWithAnAnomalyIsNeverShownAsPassed(t *testing.T) {
	for tally, want := range map[nights.Tally]string{
		{Passed: 3}:                          "✓ 3 of 3 passed",
		{Passed: 3, Allowed: 1}:              "△ 1 of 3 had an anomaly",
		{Passed: 3, Allowed: 2, LostData: 1}: "△ 1 of 3 lost data",
	} {
		if cell := gridCellOf(tally); cell.Sign+" "+cell.About != want {
			t.Errorf("%+v: got %+v, want %q", tally, cell, want)
		}
	}
}

func TestABoundThatSaysNothingIsLeftOut(t *testing.T) {
	rows := testedRows([]nights.Tested{
		{Runs: 2, Failed: 2, Bound: 1}, {Runs: 3, Failed: 1, Bound: 0.87}, {Runs: 10, Bound: 0.26}, {Runs: 1000, Failed: 600, Bound: 0.63},
	})
	for i, want := range []string{"", "", "at most 26%", "at most 63%"} {
		if rows[i].Bound != want {
			t.Errorf("row %d: got %q, want %q", i, rows[i].Bound, want)
		}
	}
}

func TestANewFailureComesWithItsClue(t *testing.T) {
	n := reporttest.Night("")
	n.New[0].Clue = "worker exited at 3 s"
	terminal := func(w io.Writer, n nights.Night) error { return NightText(w, n, "nightly.html", layout.TextOptions{}) }
	for _, render := range []func(io.Writer, nights.Night) error{terminal, NightHTML, NightMarkdown} {
		var text strings.Builder
		if err := render(&text, n); err != nil || !strings.Contains(text.String(), "worker exited at 3 s") {
			t.Errorf("%v:\n%s", err, text.String())
		}
	}
}

// judge returns a finished night. Its lines need only a Failure, from which the migration derives their outcomes.
func judge(name string, history []nights.Run) nights.Night {
	for i := range history {
		history[i].Migrate()
	}
	return nights.Judge(nights.State{Name: name, Finished: true}, history)
}
