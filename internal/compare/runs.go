package compare

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/compare/timetable"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// trial is a run of a comparison.
type trial struct {
	name   string
	plan   plans.Plan
	setup  *setup
	kind   comparereport.Trial // "" for a run with the comparison's own faults
	stored *comparefile.Run    // its entry in the row
	result *pool.Result        // nil until it has ended
}

// trials returns the runs that the rows lack, and adds them to the rows. The targets alternate, so that other load on the host affects
// all of them.
func (m *comparison) trials(setups []*setup) []*trial {
	var all []*trial
	for _, s := range setups {
		s.row.ForgetSkipped()
	}
	for run := range m.Runs {
		for _, s := range setups {
			performed, withVerdict := s.row.Count("")
			if run >= withVerdict {
				name := fmt.Sprintf("%s, run %d of %d", s.name, run+1, m.Runs)
				all = append(all, s.planTrial(name, "", s.series.Nth(performed+run-withVerdict)))
			}
		}
	}
	// Two versions of a Compose file often differ in durability, which no partition shows.
	isProject := func(s *setup) bool { return s.plan.IsCompose() && !s.hasChosenFaults }
	if m.Use.Name == "" && !slices.ContainsFunc(setups, isProject) {
		return all
	}

	for _, s := range setups {
		for _, further := range s.furtherRuns(m.Use) {
			if s.lacks(further.kind) {
				all = append(all, s.planFurther(further.kind, further.plan))
			}
		}
	}
	return all
}

func (s *setup) planTrial(name string, kind comparereport.Trial, p plans.Plan) *trial {
	return &trial{name: name, plan: p, setup: s, kind: kind, stored: s.row.Plan(kind)}
}

// planFurther plans an additional run, with a seed that no earlier run of its kind has had.
func (s *setup) planFurther(kind comparereport.Trial, p plans.Plan) *trial {
	performed, _ := s.row.Count(kind)
	p.Seed = s.series.Nth(performed).Seed
	return s.planTrial(s.name+", with "+string(kind), kind, p)
}

// repeatsOf returns a second attempt at each additional run without a verdict, because that run alone was to fill its column.
func repeatsOf(trials []*trial) (repeats []*trial) {
	for _, t := range trials {
		if t.kind != "" && t.stored.Skipped == "" && !t.stored.HasVerdict {
			repeats = append(repeats, t.setup.planFurther(t.kind, t.plan))
		}
	}
	return repeats
}

func (t *trial) isSimulated() bool { return t.setup.isSimulated() }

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

// runTrials performs the runs, and stores them. It stops at a target that cannot be compared, and returns why.
func (m *comparison) runTrials(ctx context.Context, trials []*trial) (refused error) {
	if len(trials) == 0 {
		return nil
	}
	if err := m.Stored.Save(); err != nil {
		return err
	}
	queue, table := m.timetableOf(trials)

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
		queue[i].end(result)
		m.runner.Display.Warn(m.Stored.Save())
		if result.Refused() && queue[i].kind == "" {
			refused = advice.Refuse("%v", result.Err)
		}
	}
	began := time.Now()
	progress := func() runner.Progress { return trialProgress(queue, table, began, time.Now()) }
	options := runner.BatchOptions{Out: m.Stored.Dir(), Jobs: m.jobs(), Progress: progress}
	_ = m.runner.Batch(ctx, options, next, done) // the exit code reports an interrupt
	return refused
}

func (m *comparison) repeatInconclusive(ctx context.Context, trials []*trial) error {
	repeats := repeatsOf(trials)
	for _, t := range repeats {
		fmt.Fprintf(m.runner.Display.Log(), "repeating an inconclusive run of %s\n", layout.Printable(t.name))
	}
	return m.runTrials(ctx, repeats)
}

// inStartOrder moves the longest additional runs forward, so that the shorter ones overlap with them.
func inStartOrder(trials []*trial) []*trial {
	queue := slices.Clone(trials)
	if first := slices.IndexFunc(queue, func(t *trial) bool { return t.kind != "" }); first >= 0 {
		slices.SortStableFunc(queue[first:], func(a, b *trial) int { return cmp.Compare(b.plan.TimeLimit, a.plan.TimeLimit) })
	}
	return queue
}

// timetableOf returns some runs in the order in which they start, and their timetable.
func (m *comparison) timetableOf(trials []*trial) ([]*trial, *timetable.Timetable) {
	queue := inStartOrder(trials)
	return queue, timetable.New(slice.Map(queue, (*trial).timing), m.jobs())
}

func (m *comparison) jobs() int { return cmp.Or(m.Jobs, usualJobs()) }

// estimate returns how long the comparison will take. The first runs decide which settings are searched and get a follow-up.
func (m *comparison) estimate(trials []*trial, setups []*setup) (least, most time.Duration) {
	var followUps []*trial
	for _, s := range setups {
		if !s.hasChosenFaults {
			followUps = append(followUps, &trial{plan: s.plan, setup: s})
		}
	}
	least = m.lengthOf(trials)
	return least, least + m.lengthOf(followUps) + m.searchTime(setups)
}

func (m *comparison) lengthOf(trials []*trial) time.Duration {
	_, table := m.timetableOf(trials)
	return table.Remaining(time.Now()).Round(time.Second)
}

// searchTime returns the budget, or the time of one real run of each Compose project if that is longer. Most projects are simulated at
// least as fast as they run.
func (m *comparison) searchTime(setups []*setup) (budget time.Duration) {
	var projects []*trial
	for _, s := range setups {
		if m.maySearch(s) {
			budget = m.Budget
		}
		if m.maySearch(s) && s.plan.IsCompose() {
			projects = append(projects, &trial{plan: s.plan, setup: s})
		}
	}
	return max(budget, m.lengthOf(projects))
}

func (m *comparison) announce(trials []*trial, setups []*setup) {
	if len(trials) == 0 {
		return // the search and the follow-ups announce themselves
	}
	noun := "simulated run"
	if slices.ContainsFunc(setups, func(s *setup) bool { return !s.isSimulated() }) {
		noun = "run"
	}
	least, most := m.estimate(trials, setups)
	text := prose.HowLong(least)
	if most > least {
		text += " to " + prose.HowLong(most)
	}
	fmt.Fprintf(m.runner.Display.Log(), "starting %s; estimated time: %s\n", prose.Counted(len(trials), noun), text)
}

// maxActiveShown keeps the live view within a small terminal.
const maxActiveShown = 12

// trialProgress says how many runs have ended, how long the others will take, and what each active one is doing.
func trialProgress(queue []*trial, table *timetable.Timetable, began, now time.Time) runner.Progress {
	ended := 0
	for _, t := range queue {
		if t.result != nil {
			ended++
		}
	}
	elapsed, remaining := now.Sub(began), table.Remaining(now)
	p := runner.Progress{
		Done:  fmt.Sprintf("%d of %s", ended, prose.Counted(len(queue), "run")),
		Left:  "about " + runner.TimeLeft(remaining),
		Share: elapsed.Seconds() / (elapsed + remaining).Seconds(),
	}
	for _, status := range table.Active(now) {
		t := queue[status.Index]
		p.Activities = append(p.Activities, t.name+": "+t.phaseText(status))
	}
	p.Activities = p.Activities[:min(len(p.Activities), maxActiveShown)]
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

// end records the result of the run in its row.
func (t *trial) end(result pool.Result) {
	t.result = &result
	run := t.stored
	switch {
	case result.Results.Interrupted:
		return
	case result.Refused():
		run.Skipped = result.Err.Error()
		return
	}

	run.Skipped = ""
	run.HasVerdict = result.HasVerdict()
	run.Error = failureOf(result)
	if result.Dir != "" {
		run.Dir = filepath.Base(result.Dir)
	}
}

// failureOf returns why a run failed, or "".
func failureOf(result pool.Result) string {
	if result.Err != nil {
		return result.Err.Error()
	}
	return result.Results.Error
}
