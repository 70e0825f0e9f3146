package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// runView puts the status of a run into a live view. On a terminal, each phase that is over gets a line until the run ends, so that
// the verdict stands alone. A log gets a line when a phase begins.
type runView struct {
	*LiveView
	last  harness.Status
	over  []string  // the lines of the earlier phases
	rates []float64 // one for each second of the load
	load  loadTime
}

func (c *Console) newRunView(test harness.Test) *runView {
	v := &runView{LiveView: c.NewLiveView(), load: loadTimeOf(test)}
	nodes := cmp.Or(harness.AboutOf(test.Target).Roles.String(), prose.Counted(test.Nodes, "node"))
	if test.Regions.Nodes() > 0 {
		nodes += " in regions " + test.Regions.String()
	}
	clientNoun := "client"
	if len(harness.AboutOf(test.Target).Tests) > 0 {
		clientNoun = "driver"
	}
	title := fmt.Sprintf("%s · %s · %s · %s · %s · %s · seed %d", test.Target.Name(), test.Workload.Name,
		cmp.Or(test.Plan, "none"), nodes,
		prose.Counted(test.Concurrency, clientNoun), v.load, test.Seed)
	if v.terminal {
		for _, line := range strings.Split(Hanging("", title, v.width()-1), "\n") {
			v.over = append(v.over, faintStyle.Styled(line))
		}
	} else {
		fmt.Fprintln(v, title)
	}
	if warning := v.load.warning(); warning != "" {
		fmt.Fprintln(v, warning)
	}
	return v
}

// watch is harness.Test.Watch.
func (v *runView) watch(s harness.Status) {
	begins, goesOn := s.Phase != v.last.Phase, s.Phase != "" && s.Phase != harness.PhaseDone
	if begins && v.terminal && v.last.Phase != "" {
		v.over = append(v.over, overLine(v.last, v.width()))
	}
	if s.Warning != v.last.Warning && s.Warning != "" {
		fmt.Fprintln(v, Hanging("! ", OneLine(s.Warning), v.width()))
	}
	if s.Phase == harness.PhaseLoad && s.Elapsed >= time.Duration(len(v.rates)+1)*time.Second {
		v.rates = append(v.rates, s.Rate)
	}
	switch v.last = s; {
	case goesOn && begins && !v.terminal:
		fmt.Fprintln(v, "  "+v.progress().Done)
	case goesOn:
		v.Show(v.progress())
	case s.Phase == harness.PhaseDone:
		v.Clear()
	}
}

// interruptedText is printed after the first Ctrl-C.
const interruptedText = "interrupted: healing faults and checking the history (Ctrl-C again to quit)"

func (v *runView) interrupted() { fmt.Fprintln(v, "! "+interruptedText) }

// overLine returns the line of a phase that is over: its name, what it did and, on the right, how long it took.
func overLine(s harness.Status, width int) string {
	text := s.PhaseDetail
	if s.Phase == harness.PhaseLoad {
		text = prose.Counted(s.Ops.Total, "operation")
	} else if s.Phase == harness.PhaseCheck && s.ToCheck > 0 {
		text = prose.Counted(s.ToCheck, "key")
	}
	took := fmt.Sprintf("%8s", prose.HowLong(s.Elapsed))
	room := max(width-len(took)-19, 5)
	return fmt.Sprintf("  %s %-12s %-*s %s", okStyle.Styled("✓"), s.Phase, room, Shorten(text, room), took)
}

// firstCountdown is when a phase begins to show how long it may still wait. Most end sooner, and their limits are far longer.
const firstCountdown = 5 * time.Second

// firstCountdownUnderLoad is longer, because the estimate of the load allows for the usual recovery from each fault.
const firstCountdownUnderLoad = 20 * time.Second

func (v *runView) progress() runner.Progress {
	s := v.last
	p := runner.Progress{Done: s.PhaseDetail}
	switch {
	case s.Phase == harness.PhaseLoad && s.Limit > 0:
		v.load.limit = s.Limit
		p = v.load.progress(s)
		p.Found = foundText(s.Found)
	case s.Phase == harness.PhaseCheck:
		p = checkProgress(s)
	case s.Found:
		p.Found = foundText(true)
	}
	if left := s.Limit - s.Elapsed; s.Phase != harness.PhaseLoad && left > 0 && s.Elapsed >= firstCountdown {
		p.Left = "at most " + runner.TimeLeft(left)
	}
	switch isLoad := s.Phase == harness.PhaseLoad; {
	case isLoad && s.Wait.Elapsed >= firstCountdownUnderLoad:
		p.Done = "waiting for " + s.Wait.For
		p.Found = ""
		p.Left = "at most " + runner.TimeLeft(s.Wait.Left)
	case !isLoad && s.Wait.Elapsed >= firstCountdown:
		p.Left = "at most " + runner.TimeLeft(s.Wait.Left)
	}
	p.Done = strings.TrimSpace(fmt.Sprintf("%-12s %s", s.Phase, p.Done))
	p.Earlier = v.over
	if len(s.Nodes) > 0 {
		p.Details = v.details()
	}
	return p
}

// details returns the lines about the cluster.
func (v *runView) details() []string {
	s := v.last
	calls := fmt.Sprintf("%.0f ops/s · clients waiting: %d", s.Rate, s.Waiting)
	if s.Ops.Hung > 0 {
		calls += fmt.Sprintf(" · hung: %d", s.Ops.Hung)
	}
	var nodes, on []string
	for _, n := range s.Nodes {
		word, style := nodeWord(n, s.Faults)
		nodes = append(nodes, style.Styled(word))
	}
	faults := faintStyle.Styled("no active fault")
	for _, f := range s.Faults {
		on = append(on, Shorten(f.Fault+" "+f.Detail, 60))
		faults = faultStyle.Styled("fault: " + strings.Join(on, " + "))
	}
	latency := "p50 –  p99 –  "
	if s.Latency.P99 > 0 {
		latency = fmt.Sprintf("p50 %.1f ms  p99 %.1f ms  ", s.Latency.P50, s.Latency.P99)
	}
	return []string{calls, strings.Join(nodes, "  "), faults, latency + sparkline(v.rates, v.width()-len(latency)-5)}
}

// nodeWord shows a node with a glyph and, if it is not a healthy follower, a word.
func nodeWord(n harness.NodeStatus, active []history.Strike) (string, ansi.Style) {
	partitioned := func(s history.Strike) bool { return s.Effects.Partitions && slices.Contains(s.Nodes, n.Name) }
	switch {
	case n.State == harness.Dead:
		return "✕ " + n.Name + " dead", faultStyle
	case n.State == harness.Paused:
		return "‖ " + n.Name + " paused", faultStyle
	case len(n.Faults) > 0 && n.Leader:
		return "◌ " + n.Name + " leader, faulted", faultStyle
	case slices.ContainsFunc(active, partitioned):
		return "◌ " + n.Name + " partitioned", faultStyle
	case len(n.Faults) > 0:
		return "◌ " + n.Name + " " + faultname.Kind(n.Faults[0]), faultStyle
	case n.Leader:
		return "◉ " + n.Name + " leader", okStyle
	}
	return "● " + n.Name, okStyle
}

// sparkline draws the last values as a bar chart of one line.
func sparkline(values []float64, width int) string {
	values = values[max(0, len(values)-max(width, 0)):]
	top := 0.0
	for _, v := range values {
		top = max(top, v)
	}
	var line strings.Builder
	for _, v := range values {
		height := 0
		if top > 0 {
			height = min(int(v/top*7.999), 7)
		}
		line.WriteRune([]rune("▁▂▃▄▅▆▇█")[height])
	}
	return line.String()
}
