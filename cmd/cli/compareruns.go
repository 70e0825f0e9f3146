package cli

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/cmd/cli/internal/timetable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/faultname"
)

// trial is a run of a comparison.
type trial struct {
	name   string
	plan   plans.Plan
	setup  *setup
	kind   report.Trial // "" for a run with the comparison's own faults
	result *pool.Result // nil until it has ended
}

// trials returns the runs of a comparison. The targets alternate, so that other load on the host affects all of them.
func (a *app) trials(setups []*setup, m comparison) []*trial {
	var all []*trial
	for run := range m.runs {
		for _, s := range setups {
			all = append(all, &trial{name: fmt.Sprintf("%s, run %d of %d", s.name, run+1, m.runs), plan: s.series.Nth(run), setup: s})
		}
	}
	if m.use.name == "" {
		return all
	}
	for _, s := range setups {
		all = append(all, a.furtherTrials(s, m.use)...)
	}
	return all
}

func (t *trial) isSimulated() bool { return t.plan.Runtime == harness.VirtualRuntime }

// How long a cluster takes to start if its target does not say, and how much longer each container makes that.
const (
	usualStartup     = 1500 * time.Millisecond
	containerStartup = 1500 * time.Millisecond
)

func (t *trial) timing() timetable.Run {
	run := timetable.Run{Target: t.setup.name, Startup: cmp.Or(t.setup.about.Startup, usualStartup)}
	if t.isSimulated() {
		return run // it reports no phases, so all of its time counts as startup
	}
	if t.plan.Runtime == harness.ContainerRuntime {
		run.Startup += time.Duration(t.plan.Nodes) * containerStartup
	}
	run.Load = t.plan.TimeLimit
	run.Alone = t.plan.Rate == 0
	if t.kind == "" {
		run.Baseline = run.Load
		for _, line := range t.plan.Schedule {
			run.Baseline = min(run.Baseline, line.At)
		}
	}
	return run
}

// usualJobs returns how many runs may overlap: three for two CPU cores. A cluster at a fixed rate needs a third of a core, and one that
// starts needs more than a whole one. Twice as many runs finish barely sooner, and distort the latencies.
func usualJobs() int { return (3*runtime.GOMAXPROCS(0) + 1) / 2 }

// runTrials performs the runs, and adds them to their rows. It stops at a target that cannot be compared, and returns why.
func (a *app) runTrials(ctx context.Context, trials []*trial, jobs int, out string) (refused error) {
	queue := inStartOrder(trials)
	jobs = cmp.Or(jobs, usualJobs())
	table := timetable.New(each(queue, (*trial).timing), jobs)
	a.announce(queue, table)

	next := func() (pool.Job, bool) {
		if refused != nil {
			return pool.Job{}, false
		}
		i, ok := table.Start(time.Now())
		onPhase := func(phase harness.Phase) { table.Enter(i, phase, time.Now()) }
		return pool.Job{Name: queue[i].name, Plan: queue[i].plan, OnPhase: onPhase, KeepValid: true}, ok
	}
	done := func(result pool.Result) {
		i := slices.IndexFunc(queue, func(t *trial) bool { return t.name == result.Name })
		table.Finish(i, time.Now())
		queue[i].result = &result
		if result.Refused() && queue[i].kind == "" {
			refused = advice.Refuse("%v", result.Err)
		}
	}
	began := time.Now()
	options := batchOptions{out: out, jobs: jobs, progress: func() progress { return trialProgress(queue, table, began, time.Now()) }}
	_ = a.batch(ctx, options, next, done) // the exit code reports an interrupt

	for _, t := range trials {
		t.addToRow()
	}
	return refused
}

// inStartOrder moves the longest additional runs forward, so that the shorter ones overlap with them.
func inStartOrder(trials []*trial) []*trial {
	queue := slices.Clone(trials)
	if first := slices.IndexFunc(queue, func(t *trial) bool { return t.kind != "" }); first >= 0 {
		slices.SortStableFunc(queue[first:], func(a, b *trial) int { return cmp.Compare(b.plan.TimeLimit, a.plan.TimeLimit) })
	}
	return queue
}

func (a *app) announce(trials []*trial, table *timetable.Timetable) {
	if !slices.ContainsFunc(trials, func(t *trial) bool { return !t.isSimulated() }) {
		fmt.Fprintf(a.stderr, "starting %s\n", harness.Counted(len(trials), "simulated run"))
		return
	}
	estimate := table.Remaining(time.Now()).Round(time.Second)
	fmt.Fprintf(a.stderr, "starting %s; estimated time: %s\n", harness.Counted(len(trials), "run"), harness.HowLong(estimate))
}

// maxActiveShown keeps the live view within a small terminal.
const maxActiveShown = 12

// trialProgress says how many runs have ended, how long the others will take, and what each active one is doing.
func trialProgress(queue []*trial, table *timetable.Timetable, began, now time.Time) progress {
	ended := 0
	for _, t := range queue {
		if t.result != nil {
			ended++
		}
	}
	elapsed, remaining := now.Sub(began), table.Remaining(now)
	p := progress{
		done:  fmt.Sprintf("%d of %s", ended, harness.Counted(len(queue), "run")),
		left:  "about " + timeLeft(remaining),
		share: elapsed.Seconds() / (elapsed + remaining).Seconds(),
	}
	for _, status := range table.Active(now) {
		t := queue[status.Index]
		p.activities = append(p.activities, t.name+": "+t.phaseText(status))
	}
	p.activities = p.activities[:min(len(p.activities), maxActiveShown)]
	return p
}

var phaseTexts = map[harness.Phase]string{
	harness.PhaseBuild: "building the server",
	harness.PhaseStart: "starting the cluster",
	harness.PhaseHeal:  "waiting for recovery",
	harness.PhaseFinal: "final reads",
	harness.PhaseCheck: "checking the history",
	harness.PhaseStop:  "stopping the cluster",
}

func (t *trial) phaseText(status timetable.Status) string {
	switch {
	case t.isSimulated() && status.Phase != harness.PhaseBuild:
		return "simulating"
	case status.Phase != harness.PhaseLoad:
		return cmp.Or(phaseTexts[status.Phase], "writing the report")
	}

	stage := "load without faults"
	var active []string
	for _, line := range t.plan.Schedule {
		switch {
		case line.At+line.For <= status.Loaded:
			stage = "recovering"
		case line.At <= status.Loaded:
			active = append(active, faultname.Kind(line.Fault))
		}
	}
	if t.plan.IsSwarm() {
		stage = "load"
	}
	loaded := min(status.Loaded, t.plan.TimeLimit)
	return fmt.Sprintf("%s, %.0f of %.0f s", cmp.Or(strings.Join(active, " + "), stage), loaded.Seconds(), t.plan.TimeLimit.Seconds())
}

// addToRow adds the result of the run to its target.
func (t *trial) addToRow() {
	switch {
	case t.result == nil:
		t.skip("the comparison ended early")
	case t.result.Results.Interrupted:
		t.skip("interrupted")
	case t.result.Refused():
		t.skip(t.result.Err.Error())
	case t.kind == "":
		t.setup.row.Add(t.gather())
	default:
		t.setup.row.AddTrial(t.kind, t.gather())
	}
}

func (t *trial) gather() report.Input {
	in, err := report.Gather(t.result.Results)
	in.Logs = nil // a comparison does not show them, and keeps all of its runs in memory
	if err = cmp.Or(t.result.Err, err); err != nil {
		// The run may have failed before it recorded what it was to check.
		in.Results.Verdict = harness.Error
		in.Results.Error = err.Error()
		in.Results.Require, _ = harness.ParseNeeds(t.plan.Require) // it was parsed before
	}
	return in
}

// skip notes that the run was not made. Fewer partitions need no note, since the comparison counts them.
func (t *trial) skip(reason string) {
	if t.kind != "" {
		t.setup.row.SkipTrial(t.kind, reason)
	}
}
