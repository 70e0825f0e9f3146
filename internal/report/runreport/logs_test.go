package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

func linesByNode(p Page) map[string][]logLine {
	lines := map[string][]logLine{}
	for _, line := range p.Logs {
		lines[line.Node] = append(lines[line.Node], line)
	}
	return lines
}

func TestWhichLinesAreShown(t *testing.T) {
	for name, c := range map[string]struct {
		in    figure.Input
		lines int // of n2, which writes every half second
		story bool
	}{
		"around a violation and its fault": {reporttest.Violation(400), 10, true},
		"around a fault without effect":    {reporttest.Inconclusive(400), 14, false},
		"the last ones after an error":     {reporttest.Broken(400), tailLines, false},
		"around a valid run's first fault": {reporttest.Valid(400), 9, false},
		"none without faults":              {reporttest.Faultless(), 0, false},
	} {
		p := PageOf(c.in)
		if lines := linesByNode(p); len(lines["n2"]) != c.lines || (lines[""] != nil) != c.story {
			t.Errorf("%s: %d lines, and the story %v", name, len(lines["n2"]), lines[""])
		}
		if !slices.IsSortedFunc(p.Logs, func(a, b logLine) int { return cmp.Compare(a.ms, b.ms) }) {
			t.Errorf("%s: the lines are not in the order of time", name)
		}
	}
}

func TestLogsAreBounded(t *testing.T) {
	in := reporttest.Violation(400)
	var many strings.Builder
	for i := range 5000 {
		fmt.Fprintln(&many, reporttest.Origin().Add(10*time.Second+time.Duration(i)*time.Millisecond).Format(time.RFC3339Nano), strings.Repeat("y", 2000))
	}
	in.Logs = map[string][]byte{"n1": []byte(many.String()), "n2": []byte("no time\n\tat all\n"), "n3": nil,
		"n4": []byte("2026-11-23T12:37:22Z panic: boom\n\ngoroutine 1 [running]:\n")}
	p := PageOf(in)
	lines := linesByNode(p)
	if n := len(lines["n1"]); n*layout.MaxLineLength > maxLogBytes || lines["n1"][0].ms < 10_900 || !strings.Contains(p.LogsAbout, "more lines did not fit") {
		t.Errorf("%d lines from %s: %s", n, lines["n1"][0].At, p.LogsAbout)
	}
	if len(lines["n2"]) != 2 || len(lines["n4"]) != 3 {
		t.Errorf("lines without a time: %v and %v", lines["n2"], lines["n4"])
	}
}

func TestLogsOfASimulatedServerHaveAnotherDate(t *testing.T) {
	in := reporttest.Violation(400)
	want := PageOf(in).Logs

	in.Info.Runtime = harness.VirtualRuntime
	in.Info.Origin = in.Info.Origin.AddDate(-26, 0, 0)
	got := PageOf(in).Logs
	if len(got) == 0 || !slices.EqualFunc(got, want, func(a, b logLine) bool { return a.Node == b.Node && a.ms == b.ms }) {
		t.Errorf("got the lines %v, want %v", got, want)
	}
}
