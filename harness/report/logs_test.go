package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func TestStampOf(t *testing.T) {
	zone := time.FixedZone("", 2*60*60)
	origin := time.Date(2026, 11, 23, 14, 37, 11, 0, zone)
	for line, want := range map[string]float64{
		"2026-11-23T12:37:12.500Z [INFO]  raft: entering follower state":    1500,
		"2026-11-23T12:37:12.500+0000 [WARN]  raft: heartbeat timeout":      1500,
		"2026-11-23T14:37:12.5+02:00 x":                                     1500,
		"time=2026-11-23T12:37:12.500Z level=INFO msg=hello":                1500,
		`{"level":"warn","ts":"2026-11-23T12:37:12.500123Z","msg":"slow"}`:  1500.123,
		"2026/11/23 14:37:12.500000 a line of Go's log, in local time":      1500,
		"2026-11-23 12:37:12.500 UTC [41] LOG:  checkpoint starting":        1500,
		"2026-11-23 12:37:13,250 UTC - INFO  [main:QuorumPeer@123] - hello": 2250,
		"1:M 23 Nov 2026 14:37:12.500 * Redis":                              1500,
		"2026-11-23  4:37:11 0 [Note] MariaDB":                              -36e6,
		"2026-11-23T12:37:11Z exactly at the beginning":                     0,
		"2026-11-23T12:37:10Z before the load":                              -1000,
	} {
		at, _, ok := stampOf(line, origin)
		if got := milliseconds(at.Sub(origin)); !ok || got != want {
			t.Errorf("%s: got %v ms (%v), want %v", line, got, ok, want)
		}
	}
	for _, line := range []string{"", "goroutine 1 [running]:", "2026-13-45T99:99:99Z", strings.Repeat("x",
		100) + "2026-11-23T12:37:12Z"} {
		if at, _, ok := stampOf(line, origin); ok {
			t.Errorf("%q has the time %v", line, at)
		}
	}
}

func linesByNode(p page) map[string][]logLine {
	lines := map[string][]logLine{}
	for _, line := range p.Logs {
		lines[line.Node] = append(lines[line.Node], line)
	}
	return lines
}

func TestWhichLinesAreShown(t *testing.T) {
	for name, c := range map[string]struct {
		in    Input
		lines int // of n2, which writes every half second
		story bool
	}{
		"around a violation and its fault": {violation(400), 10, true},
		"around a fault without effect":    {vacuous(400), 14, false},
		"the last ones after an error":     {broken(400), tailLines, false},
		"around a valid run's first fault": {fixtureOf(400), 9, false},
		"none without faults":              {faultless(), 0, false},
	} {
		p := pageOf(c.in)
		if lines := linesByNode(p); len(lines["n2"]) != c.lines || (lines[""] != nil) != c.story {
			t.Errorf("%s: %d lines, and the story %v", name, len(lines["n2"]), lines[""])
		}
		if !slices.IsSortedFunc(p.Logs, func(a, b logLine) int { return cmp.Compare(a.ms, b.ms) }) {
			t.Errorf("%s: the lines are not in the order of time", name)
		}
	}
}

func TestLogsAreBounded(t *testing.T) {
	in := violation(400)
	var many strings.Builder
	for i := range 5000 {
		fmt.Fprintln(&many, fixtureOrigin().Add(10*time.Second+time.Duration(i)*time.Millisecond).Format(time.RFC3339Nano), strings.Repeat("y", 2000))
	}
	in.Logs = map[string][]byte{"n1": []byte(many.String()), "n2": []byte("no time\n\tat all\n"), "n3": nil,
		"n4": []byte("2026-11-23T12:37:22Z panic: boom\n\ngoroutine 1 [running]:\n")}
	p := pageOf(in)
	lines := linesByNode(p)
	if n := len(lines["n1"]); n*longestLine > maxLogBytes || lines["n1"][0].ms < 10_900 || !strings.Contains(p.LogsAbout, "more lines did not fit") {
		t.Errorf("%d lines from %s: %s", n, lines["n1"][0].At, p.LogsAbout)
	}
	if len(lines["n2"]) != 2 || len(lines["n4"]) != 3 {
		t.Errorf("lines without a time: %v and %v", lines["n2"], lines["n4"])
	}
}

func TestLogsOfASimulatedServerHaveAnotherDate(t *testing.T) {
	in := violation(400)
	want := pageOf(in).Logs

	in.Info.Runtime = harness.VirtualRuntime
	in.Info.Origin = in.Info.Origin.AddDate(-26, 0, 0)
	got := pageOf(in).Logs
	if len(got) == 0 || !slices.EqualFunc(got, want, func(a, b logLine) bool { return a.Node == b.Node && a.ms == b.ms }) {
		t.Errorf("got the lines %v, want %v", got, want)
	}
}
