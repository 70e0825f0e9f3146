package console

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/series/runner"
)

// terminal keeps what is on the screen, without colours. It knows the few escapes with which a live view erases.
type terminal struct{ lines []string }

func (s *terminal) Write(text []byte) (int, error) {
	rest := string(text)
	if erase, after, erases := strings.Cut(rest, ansi.EraseScreenBelow); erases {
		s.lines, rest = append(s.lines[:len(s.lines)-1-strings.Count(erase, ansi.CUU1)], ""), after
	}
	s.lines = strings.Split(s.String()+ansi.Strip(rest), "\n")
	return len(text), nil
}

func (s *terminal) String() string { return strings.Join(s.lines, "\n") }

// onTerminal returns the view of a run on a screen of so many columns, and a function that shows statuses and returns the screen.
func onTerminal(width int) (*runView, func(...harness.Status) string) {
	screen := new(terminal)
	v := &runView{LiveView: &LiveView{w: screen, terminal: true, width: func() int { return width }, height: 24}}
	return v, func(statuses ...harness.Status) string {
		for _, s := range statuses {
			v.due = time.Time{}
			v.watch(s)
		}
		return screen.String()
	}
}

func TestLiveView(t *testing.T) {
	screen := new(terminal)
	v := &LiveView{w: screen, terminal: true, width: func() int { return 15 }}
	v.Show(runner.Progress{Done: "1 of 9", Share: 0.5, Details: []string{"more"}})
	fmt.Fprintln(v, "found something")
	v.due = time.Now().Add(time.Hour)
	v.Show(runner.Progress{Done: "too soon"})
	if want := "found something\n  ▸ 1 of 9\n    █████░░░░░\n    more"; screen.String() != want {
		t.Errorf("on a terminal %q, expected %q", screen, want)
	}
	v.Clear()
	v.Clear()
	if screen.String() != "found something\n" {
		t.Errorf("it leaves %q", screen)
	}

	var out strings.Builder
	file := &LiveView{w: &out, pause: firstLine}
	file.Show(runner.Progress{Done: "1 of 9", Details: []string{"more"}})
	file.Show(runner.Progress{Done: "2 of 9"})
	fmt.Fprintln(file, "found something")
	file.due = time.Time{}
	file.Show(runner.Progress{Done: "3 of 9", Left: "1 s left"})
	file.Clear()
	if want := "  1 of 9\nfound something\n  3 of 9 · 1 s left\n"; out.String() != want {
		t.Errorf("elsewhere %q, expected %q", out.String(), want)
	}
	if file.pause != 4*firstLine {
		t.Errorf("the next line comes after %s", file.pause)
	}
}

// busy is a status with faults, hung operations and nodes in every state.
func busy(nodes int) harness.Status {
	s := harness.Status{
		Phase: harness.PhaseLoad, Elapsed: 12300 * time.Millisecond, Limit: 30 * time.Second, Rate: 123456,
		Ops:     harness.OpCounts{Total: 1234567, OK: 1000000, Fail: 200000, ConditionFailed: 100000, Info: 34567, Hung: 1234},
		Latency: harness.Latency{P50: 1234.5, P99: 12345.6},
		Faults: []history.Strike{{Fault: "partition:majorities-ring", Nodes: []string{"n4"}, Effects: history.Effects{Partitions: true},
			Detail: "n1 n2 n3 | n2 n3 n4 | n3 n4 n5 | n4 n5 n1"},
			{Fault: "kill:one", Detail: "n5"}},
	}
	states := []harness.NodeStatus{
		{Leader: true, State: harness.Running}, {State: harness.Dead, Faults: []string{"kill:one"}},
		{State: harness.Paused, Leader: true}, {State: harness.Running, Faults: []string{"partition:one", "slow:one"}},
		{Leader: true, Faults: []string{"partition:leader"}}, {Faults: []string{"slow:one"}}, {},
	}
	for i := range nodes {
		n := states[i%len(states)]
		n.Name = fmt.Sprintf("n%d", i+1)
		s.Nodes = append(s.Nodes, n)
	}
	return s
}

func TestNoLineIsWiderThanTheScreen(t *testing.T) {
	for _, width := range []int{40, 80, 100} {
		_, show := onTerminal(width)
		check := func(s harness.Status) {
			for line := range strings.SplitSeq(show(s), "\n") {
				if n := len([]rune(line)); n >= width {
					t.Fatalf("a line of %d columns on %d: %q", n, width, line)
				}
			}
		}
		check(harness.Status{Phase: harness.PhaseStart, PhaseDetail: strings.Repeat("5 nodes of raft ", 9)})
		for nodes := range 20 {
			check(busy(nodes))
		}
		load := busy(5)
		for range 200 { // a long sparkline
			load.Elapsed += time.Second
			check(load)
		}
		check(harness.Status{Phase: harness.PhaseCheck, Checked: 12345, ToCheck: 99999, Elapsed: 100 * time.Hour})
		check(harness.Status{Phase: harness.PhaseDone})
	}
}

func TestPhasesThatAreOverHaveLinesUntilTheRunEnds(t *testing.T) {
	v, show := onTerminal(80)
	shows := func(screen string, texts ...string) {
		t.Helper()
		for _, want := range texts {
			if strings.Count(screen, want) != 1 {
				t.Errorf("%q is not shown once:\n%s", want, screen)
			}
		}
	}
	text := show(harness.Status{Phase: harness.PhaseStart, PhaseDetail: "5 nodes of raft", Elapsed: 1200 * time.Millisecond})
	if text != "  ▸ start        5 nodes of raft" {
		t.Errorf("a phase that goes on:\n%s", text)
	}
	shows(show(busy(5), busy(5)), "✓ start        5 nodes of raft", "1.2 s", "▸ load         12 s of 30 s · no anomaly yet · 18 s left",
		"123456 ops/s", "◉ n1 leader", "✕ n2 dead", "‖ n3 paused", "◌ n4 partitioned", "fault: partition:majorities-ring", "p50 1234.5 ms")
	calm := busy(1)
	calm.Faults, calm.Found = nil, true
	shows(show(calm), "no active fault", "found an anomaly")
	v.interrupted()
	shows(show(harness.Status{Phase: harness.PhaseCheck, Checked: 5, ToCheck: 10, Limit: time.Minute}),
		"▸ check        5 of 10 keys · no anomaly yet · at most 1 min left")
	shows(show(harness.Status{Phase: harness.PhaseStop, Elapsed: 10 * time.Second, Limit: time.Minute}),
		"✓ load         1,234,567 operations", "✓ check        10 keys", "at most 50 s left")
	if text = show(harness.Status{Phase: harness.PhaseDone}); text != "! "+interruptedText+"\n" {
		t.Errorf("the verdict would follow:\n%s", text)
	}
}

func TestALatencyWithoutSamplesIsADash(t *testing.T) {
	_, show := onTerminal(80)
	idle := busy(1)
	idle.Latency = harness.Latency{}
	if text := show(idle); !strings.Contains(text, "p50 –  p99 –") {
		t.Errorf("got:\n%s", text)
	}
}

func TestNodeWords(t *testing.T) {
	for want, n := range map[string]harness.NodeStatus{
		"● n":                 {State: harness.Running},
		"◉ n leader":          {Leader: true},
		"◌ n leader, faulted": {Leader: true, Faults: []string{"partition:leader"}},
		"◌ n slow":            {Faults: []string{"slow:one"}},
		"◌ n partitioned":     {Faults: []string{"partition:bridge"}},
		"✕ n dead":            {State: harness.Dead, Leader: true},
		"‖ n paused":          {State: harness.Paused, Faults: []string{"pause:one"}},
	} {
		n.Name = "n"
		var active []history.Strike
		for _, fault := range n.Faults {
			active = append(active, history.Strike{Nodes: []string{n.Name}, Effects: history.InferEffects(fault)})
		}
		if got, _ := nodeWord(n, active); got != want {
			t.Errorf("%q, expected %q", got, want)
		}
	}
}

func TestSparkline(t *testing.T) {
	for _, c := range []struct {
		values []float64
		width  int
		want   string
	}{
		{nil, 5, ""}, {[]float64{0, 0}, 5, "▁▁"}, {[]float64{0, 4, 8}, 5, "▁▄█"}, {[]float64{9, 9, 0, 8}, 2, "▁█"},
		{[]float64{1}, -3, ""},
	} {
		if got := sparkline(c.values, c.width); got != c.want {
			t.Errorf("%v: %q, expected %q", c.values, got, c.want)
		}
	}
	for share, want := range map[float64]string{0: "░░░░", 0.5: "██░░", 1: "████", 7: "████", -1: "░░░░"} {
		if got := bar(share, 4); got != want {
			t.Errorf("%v: %q, expected %q", share, got, want)
		}
	}
}

func TestALogHasALineForEachPhaseAndSomeBetween(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var text strings.Builder
		v := &runView{LiveView: (&Console{Stderr: &text}).NewLiveView()}
		v.watch(harness.Status{})
		v.watch(harness.Status{Phase: harness.PhaseStart, PhaseDetail: "5 nodes"})
		for s := busy(5); s.Elapsed < 50*time.Second; s.Elapsed += time.Second {
			s.Limit, s.Found = time.Minute, s.Elapsed > 30*time.Second
			v.watch(s)
			time.Sleep(time.Second)
		}
		v.interrupted()
		v.watch(harness.Status{Phase: harness.PhaseCheck, Checked: 1, ToCheck: 4})
		v.watch(harness.Status{Phase: harness.PhaseDone})
		v.Clear()
		want := `  start        5 nodes
  load         12 s of 1 min
  load         22 s of 1 min · no anomaly yet · 38 s left
  load         42 s of 1 min · found an anomaly · 18 s left
! ` + interruptedText + `
  check        1 of 4 keys
`
		if text.String() != want {
			t.Errorf("it said:\n%s", &text)
		}
	})
}

func TestASlowRecoveryCorrectsTheEstimateAndThenCountsDown(t *testing.T) {
	v, show := onTerminal(80)
	v.load = loadTime{round: 2 * time.Minute, isOneRound: true}
	s := harness.Status{Phase: harness.PhaseLoad, Limit: time.Hour, FaultsPlanned: 9}
	for _, step := range []struct {
		elapsed, waited time.Duration
		over            int
		want            string
	}{
		{15 * time.Second, 0, 1, "1 of 9 faults · no anomaly yet · 2 min left"},
		{time.Minute, 0, 1, "1 of 9 faults · no anomaly yet · 4 min 15 s left"},
		{2 * time.Minute, time.Minute, 1, "waiting for the recovery · at most 5 min left"},
	} {
		s.Elapsed, s.FaultsOver = step.elapsed, step.over
		s.Wait = harness.WaitStatus{For: "the recovery", Elapsed: step.waited, Left: 5 * time.Minute}
		if screen := show(s); !strings.Contains(screen, step.want) {
			t.Errorf("want %q:\n%s", step.want, screen)
		}
	}
}

func TestTheSummaryStaysOnTheScreenOnlyWithTheProgress(t *testing.T) {
	v, show := onTerminal(80)
	v.header = []string{"compose.yaml", "  members    api, db"}
	if screen := show(busy(3)); !strings.HasPrefix(screen, "compose.yaml\n  members") {
		t.Errorf("during the run:\n%s", screen)
	}
	v.header = slices.Repeat(v.header, 20)
	if screen := show(busy(3)); strings.Count(screen, "\n") >= 23 || !strings.Contains(screen, "▸ load") {
		t.Errorf("lines that scroll off cannot be erased:\n%s", screen)
	}
	if screen := show(harness.Status{Phase: harness.PhaseDone}); screen != "" {
		t.Errorf("the verdict would follow:\n%s", screen)
	}
}
