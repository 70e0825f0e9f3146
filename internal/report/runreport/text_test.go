package runreport

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

func textOf(t *testing.T, in figure.Input, options layout.TextOptions) string {
	t.Helper()
	options.Page = pagePath(in)
	var b strings.Builder
	if err := Text(&b, in, options); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// pagePath returns where the report of a run is.
func pagePath(in figure.Input) string {
	if in.Folder == "" {
		return ""
	}
	return in.Folder + "/report.html"
}

func TestTextHasNoEscapeByteUnlessAsked(t *testing.T) {
	escape := regexp.MustCompile("\x1b\\[[0-9;]*m")
	for name, in := range reporttest.EveryVerdict(400) {
		plain, coloured := textOf(t, in, layout.TextOptions{}), textOf(t, in, layout.TextOptions{Color: true})
		if strings.ContainsRune(plain, 0x1b) {
			t.Errorf("%s: an escape byte in plain text", name)
		}
		if !escape.MatchString(coloured) {
			t.Errorf("%s: no colour where it was asked for", name)
		}
		if escape.ReplaceAllString(coloured, "") != plain {
			t.Errorf("%s: colour changes the text", name)
		}
	}
}

func TestTextFitsItsWidth(t *testing.T) {
	for name, in := range reporttest.EveryVerdict(400) {
		in.Folder = "results/runs/k3f9"
		for _, width := range []int{60, 72, 80, 101, 160} {
			for line := range strings.Lines(textOf(t, in, layout.TextOptions{Width: width})) {
				if n := layout.Width(strings.TrimSuffix(line, "\n")); n > width {
					t.Errorf("%s: %d columns where %d were asked for: %s", name, n, width, line)
				}
			}
		}
	}
}

// TestTextSaysWhatARunMustSay checks the short and the full output of each verdict. The short one fits on a screen.
func TestTextSaysWhatARunMustSay(t *testing.T) {
	for name, c := range map[string]struct {
		lines       int
		short, full []string
	}{
		"valid": {12, []string{"✓ VALID", "raft: no anomalies in 400 operations under 3 faults", "(reads / writes)"},
			[]string{"linearizable: valid (400 operations on", "a fault took effect (3 faults took effect)", "exit        0"}},
		"violation": {22, []string{"✗ VIOLATION", "3 of 2311 reads were stale", "n5 returned 12 for r7, but 310 ms later n3 returned 9 for r7.",
			"n3 was partitioned from n1, n2, n4, n5", "This violates the linearizable guarantee, which raft/local-reads promises."},
			[]string{"why Process 4 read 12", "still met sequential, monotonic-reads, durable", "exit        1"}},
		"allowed": {22, []string{"△ STALE READS", "This is not a violation, because", `"--require nothing" to accept it`}, []string{"exit        6"}},
		"unknown": {24, []string{"? UNKNOWN", "had no effect", "had no effect"}, []string{"not met", "exit        3"}},
		"error":   {8, []string{"! ERROR", "node n2 was not ready", "capsize doctor"}, []string{"no operations were recorded", "exit        4"}},
	} {
		in := reporttest.EveryVerdict(400)[name]
		in.Folder = "results/runs/20261123T123711Z-raft-k3f9"
		short, full := textOf(t, in, layout.TextOptions{}), textOf(t, in, layout.TextOptions{Full: true})
		if n := strings.Count(short, "\n"); n > c.lines {
			t.Errorf("%s has %d lines:\n%s", name, n, short)
		}
		common := []string{in.Folder + "/report.html"}
		c.full = append(c.full, "rerun       capsize run raft")
		for text, wants := range map[string][]string{short: append(common, c.short...), full: append(append(common, c.short...), c.full...)} {
			joined := strings.Join(strings.Fields(text), " ")
			for _, want := range wants {
				if !strings.Contains(joined, strings.Join(strings.Fields(want), " ")) {
					t.Errorf("%s does not say %q:\n%s", name, want, text)
				}
			}
		}
	}
}

// TestCommandsAreThoseOfTheUser: after `go run` there is no program called capsize.
func TestCommandsAreThoseOfTheUser(t *testing.T) {
	text := textOf(t, reporttest.Valid(400), layout.TextOptions{Full: true, Program: "go run ./cmd/capsize"})
	if !strings.Contains(text, "go run ./cmd/capsize check") || strings.Contains(text, " capsize run") {
		t.Error(text)
	}
}

func TestTextOfManyFaultsIsBounded(t *testing.T) {
	in := reporttest.Valid(400)
	in.Results.Faults = slices.Repeat(in.Results.Faults, 100)
	text := textOf(t, in, layout.TextOptions{Full: true})
	if n := strings.Count(text, "\n"); n > 60 || !strings.Contains(text, "288 more faults in the HTML report") {
		t.Errorf("%d lines:\n%s", n, text)
	}
}

// TestPastedCommandsStayWhole: a shell that reads a printed command gets the original words.
func TestPastedCommandsStayWhole(t *testing.T) {
	in := reporttest.Valid(400)
	in.Results.Repro = "capsize run raft/local-reads --nemesis " + strings.Repeat("partition:majorities-ring,", 9) +
		"kill:one --workload register --seed 8821 --out /a/folder/with/" + strings.Repeat("long-", 20) + "name"
	for _, width := range []int{60, 80, 120} {
		text := textOf(t, in, layout.TextOptions{Width: width, Full: true})
		_, command, _ := strings.Cut(text, "  rerun")
		command, _, _ = strings.Cut(command, "\n  check")
		command = strings.ReplaceAll(command, "\\\n", " ")
		if got := strings.Join(strings.Fields(command), " "); got != in.Results.Repro {
			t.Errorf("width %d: the command became\n%s", width, got)
		}
	}
}

func TestUnknownAlwaysHasANextStep(t *testing.T) {
	cases := map[string]func(*harness.Results){
		"nothing known":  func(*harness.Results) {},
		"indeterminate":  func(r *harness.Results) { r.Ops = harness.OpCounts{Total: 100, OK: 60, Info: 40} },
		"keys undecided": func(r *harness.Results) { r.Checks = []record.Check{{Undecided: []string{"a"}}} },
		"no effect": func(r *harness.Results) {
			r.Faults = []record.FaultResult{{State: "healed",
				Fault: "kill"}}
		},
	}
	seen := map[string]bool{}
	for name, change := range cases {
		in := figure.Input{Info: harness.RunInfo{Schema: record.RunSchema}}
		change(&in.Results)
		steps := nextSteps(in)
		if len(steps) != 1 || seen[steps[0].Text] {
			t.Errorf("%s: %v", name, steps)
			continue
		}
		seen[steps[0].Text] = true
	}
	if steps := nextSteps(figure.Input{Results: harness.Results{Verdict: harness.Valid}}); steps != nil {
		t.Errorf("a valid run needs no next step, got %v", steps)
	}
}

// TestAdviceFollowsTheKindOfError: the wording of the error does not matter.
func TestAdviceFollowsTheKindOfError(t *testing.T) {
	for kind, want := range map[record.ErrorKind]string{
		record.ErrorDiskFull: "free some disk space",
		record.ErrorWithLog:  "",
		"":                   "check whether the host has",
	} {
		in := figure.Input{Info: harness.RunInfo{Command: "./kv"}}
		in.Results = harness.Results{Verdict: harness.Error, Error: "any text", ErrorKind: kind}
		steps := nextSteps(in)
		if (len(steps) == 0) != (want == "") || want != "" && !strings.HasPrefix(steps[0].Text, want) {
			t.Errorf("kind %q: got %v, want %q", kind, steps, want)
		}
	}
}

// TestTextOfManyRuns checks that what many runs showed comes first, and that their seeds follow what was tested.
func TestTextOfManyRuns(t *testing.T) {
	options := layout.TextOptions{Runs: "6 of 137 runs\nThe first of them:", Seeds: &[]uint64{3, 17}}
	text := textOf(t, reporttest.EveryVerdict(400)["violation"], options)
	if !strings.HasPrefix(text, "✗ VIOLATION  6 of 137 runs\n\n  The first of them:\n") || !strings.Contains(text, "\n  seeds       3 17\n") {
		t.Error(text)
	}
	if !strings.Contains(text, "3 of 2311 reads were stale") || strings.Count(text, "\n") > 24 {
		t.Errorf("the run is missing, or there is too much:\n%s", text)
	}
}

// TestSilenceOfReadsAndWrites: a side that was cut off may go on answering reads, and one that was sent none has no figure.
func TestSilenceOfReadsAndWrites(t *testing.T) {
	for want, reads := range map[string]*float64{"0 s / 3.6 s": new(1.0), "– / 3.6 s": nil} {
		served := record.Served{Reads: record.Sides{Hit: reads, Others: new(1.0)}, Writes: record.Sides{Hit: new(0.1), Others: new(0.75)}}
		fault := record.FaultResult{Fault: "partition:one", State: "healed", TookEffect: true, EndMS: new(4000.0), Served: served}
		p := newPrinter(layout.TextOptions{})
		p.silence(harness.Results{Faults: []record.FaultResult{fault}})

		_, row, _ := strings.Cut(p.Out.String(), "\n")
		if got := strings.Join(strings.Fields(row), " "); got != "1 partition fault of 4 s "+want+" 0 s / 1 s" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestATimelineOfManyFaultsFitsOnAScreen(t *testing.T) {
	in := reporttest.Violation(400)
	r := &in.Results
	r.Faults = nil
	r.Findings[0].Faults = nil
	for id := range 30 {
		start := 11500 + 15*float64(id)
		r.Faults = append(r.Faults, record.FaultResult{ID: id, Fault: "pause:one", State: "healed", Effects: history.Effects{Pauses: true}, TookEffect: true,
			Nodes: []string{fmt.Sprint("m", id)}, StartMS: start, EndMS: new(start + 10)})
		r.Findings[0].Faults = append(r.Findings[0].Faults, id)
	}

	text := textOf(t, in, layout.TextOptions{})
	omitted := fmt.Sprintf("… %d more faults (pause)", 30-strings.Count(text, " was paused"))
	if strings.Count(text, "\n") >= layout.ScreenLines || !strings.Contains(text, "m29 was paused") || !strings.Contains(text, omitted) {
		t.Errorf("want one screen with the last fault and %q:\n%s", omitted, text)
	}
	if full := textOf(t, in, layout.TextOptions{Full: true}); strings.Count(full, " was paused") != 30 {
		t.Errorf("the full text omits faults:\n%s", full)
	}
}

func TestARoutedResponseIsNotAttributedToTheNode(t *testing.T) {
	attribution := regexp.MustCompile(`n\d (returned|acknowledged)|n3 became leader \S+ \S+ before`)
	for name, render := range map[string]func(io.Writer, figure.Input) error{
		"page": HTML, "Markdown": Markdown, "JUnit": JUnit,
		"terminal": func(w io.Writer, in figure.Input) error { return Text(w, in, layout.TextOptions{}) },
		"explain":  func(w io.Writer, in figure.Input) error { return Explain(w, in, meaning, layout.TextOptions{}) },
	} {
		for _, routed := range []bool{false, true} {
			in := reporttest.Violation(400)
			f := &in.Results.Findings[0]
			f.Events = append(f.Events, reporttest.Election("n3", 5, 11_900))
			for i := range f.Ops {
				f.Ops[i].Routed = routed
			}

			var out strings.Builder
			if err := render(&out, in); err != nil {
				t.Fatal(err)
			}
			text := strings.Join(strings.Fields(out.String()), " ")
			if found := attribution.FindString(text); (found == "") != routed || strings.Contains(text, "a client of n3") != routed {
				t.Errorf("%s, routed %t: found %q in:\n%s", name, routed, found, layout.Clip(out.String(), 3000))
			}
			if name == "terminal" && routed && !strings.Contains(text, "The cluster returned 12") {
				t.Errorf("the explanation does not begin with a capital letter:\n%s", out.String())
			}
		}
	}
}
