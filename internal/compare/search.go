package compare

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/pin"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/nemesis"
)

// swarmSearch is the search of one target of a comparison.
type swarmSearch struct {
	row         *comparefile.Row
	series      runner.Series
	version     string // of the server that was compared
	first       int    // the position in the series at which this command continues
	isCandidate bool   // it lacks only a search to be recommended

	started, ended int
	spent          time.Duration // by the runs that have ended
	isOver         bool
}

// average returns how long a run takes, or 0 before the first one has ended.
func (s *swarmSearch) average() time.Duration { return s.spent / time.Duration(max(s.ended, 1)) }

// committed returns the time that the runs will have taken once those in progress have ended.
func (s *swarmSearch) committed() time.Duration {
	return s.spent + time.Duration(s.started-s.ended)*s.average()
}

func (m *comparison) maySearch(s *setup) bool {
	return m.Budget > 0 && (!s.hasChosenFaults || m.HasBudget)
}

// searchSetups simulates swarms of the targets that no run has refuted yet, until the budget is used up.
func (m *comparison) searchSetups(ctx context.Context, setups []*setup) error {
	setups = slices.DeleteFunc(slices.Clone(setups), func(s *setup) bool { return !m.maySearch(s) })
	if len(setups) == 0 {
		return nil
	}
	soFar, err := m.targetsSoFar()
	if err != nil {
		return err
	}

	var searches []*swarmSearch
	for _, s := range setups {
		s.row.Search = cmp.Or(s.row.Search, &comparereport.Search{})
		target := soFar[s.name]
		if target.Violated || target.Runs == 0 {
			continue
		}

		s.row.Search.Stopped = ""
		p := m.swarmPlan(s)
		p.Image = cmp.Or(p.Image, comparedImage(s, target))
		series, err := m.prepareSearch(ctx, p)
		if err != nil {
			s.row.Search.Stopped = err.Error()
			continue
		}
		s.row.Search.Image = p.Image
		searches = append(searches, &swarmSearch{
			row: s.row, series: series, version: target.Versions["server"], first: runsSoFar(s.row.Search, series),
			isCandidate: target.Correct && target.Available != nil && *target.Available,
		})
	}

	if len(searches) > 0 && ctx.Err() == nil {
		m.runSearches(ctx, searches, m.searchLimit(setups))
		m.pointToKeptRuns(m.Stored)
	}
	return m.Stored.Save()
}

// comparedImage returns the image that the containers of a built-in datastore have run, or "". Without it, the search would simulate
// whichever version is installed.
func comparedImage(s *setup, target *comparereport.Compared) string {
	if s.plan.Runtime != harness.ContainerRuntime || s.plan.IsProgram() || !slices.Contains(s.about.Runtimes, harness.NativeRuntime) {
		return ""
	}
	image, _ := pin.Parse(target.Versions[pin.KeyPrefix+s.about.Image])
	return image.Ref
}

// runsSoFar returns the length of the series up to the last seed that a search has counted.
func runsSoFar(search *comparereport.Search, series runner.Series) int {
	seeds := slices.Concat(search.Passed, search.Violated, search.Inconclusive)
	if len(seeds) == 0 {
		return 0
	}
	return int(slices.Max(seeds)-*series.Plan.Seed) + 1
}

// prepareSearch builds the server for simulation, so that the budget does not include that.
func (m *comparison) prepareSearch(ctx context.Context, p plans.Plan) (runner.Series, error) {
	series, err := m.runner.Series(p)
	if err != nil {
		return series, err
	}
	_, err = m.runner.Build(ctx, series.Test)
	return series, err
}

// swarmPlan keeps the cluster and the load of a setup, and leaves the faults to the seed.
func (m *comparison) swarmPlan(s *setup) plans.Plan {
	p := s.plan
	p.Runtime = harness.VirtualRuntime
	p.Nemesis = nemesis.SwarmName
	p.Schedule = nil
	p.Interval = 0
	p.FaultDuration = 0
	p.TimeLimit = 0
	p.OpTimeout = 0
	p.Precreate = false
	p.Readers = false
	p.FailFast = false
	p.Given = nil
	p.Require = guaranteesIn(p.Require)

	// A swarm would tune the server, but a row is about one configuration. Its disk is that of the real runs, which models ext4.
	tuning, _ := record.ParseTuning(cmp.Or(p.Tuning, "none")) // it was resolved before
	if slices.ContainsFunc(s.about.Settings, func(setting harness.Setting) bool { return setting.Name == replay.JournalParameter }) {
		tuning[replay.JournalParameter] = "ordered"
	}
	p.Tuning = tuning.String()
	return p
}

// searchLimit returns the time at which even a first run is abandoned, or 0. Nothing tells how long a user's project takes to simulate, and
// one run of several minutes would decide nothing. A user who has chosen a budget gets that run all the same.
func (m *comparison) searchLimit(setups []*setup) time.Duration {
	if m.HasBudget || !slices.ContainsFunc(setups, func(s *setup) bool { return s.plan.IsCompose() }) {
		return 0
	}
	return m.searchTime(setups)
}

func (m *comparison) runSearches(ctx context.Context, searches []*swarmSearch, limit time.Duration) {
	length := "about " + prose.HowLong(m.Budget)
	if limit > 0 {
		length = "at most " + prose.HowLong(limit)
	}
	fmt.Fprintf(m.runner.Display.Log(), "searching %s in simulation for %s\n", prose.Counted(len(searches), "target"), length)
	jobs := min(cmp.Or(m.Jobs, runtime.GOMAXPROCS(0)), runtime.GOMAXPROCS(0)) // simulations never wait
	total := m.Budget * time.Duration(jobs)

	next := func() (pool.Job, bool) {
		s := nextSearch(searches, total)
		if s == nil {
			return pool.Job{}, false
		}
		p := s.series.Nth(s.first + s.started)
		s.started++
		return pool.Job{Name: fmt.Sprintf("%s with seed %d", s.row.Target, *p.Seed), Label: s.row.Target, Plan: p, SkipReports: true}, true
	}
	done := func(result pool.Result) {
		s := searches[slices.IndexFunc(searches, func(s *swarmSearch) bool { return s.row.Target == result.Label })]
		if s.add(result) {
			m.runner.Display.Warn(runreport.Write(result.Results))
			m.runner.Display.Warn(m.Stored.Save())
		} else if result.Dir != "" {
			m.runner.Display.Warn(os.RemoveAll(result.Dir))
		}
	}
	options := runner.BatchOptions{Out: m.Stored.Dir(), Jobs: jobs, Progress: func() runner.Progress { return searchProgress(searches, total, jobs) }}
	if limit > 0 {
		options.Cutoff = time.Now().Add(limit)
	}
	_ = m.runner.Batch(ctx, options, next, done) // the exit code reports an interrupt

	for _, s := range searches {
		if s.ended == 0 && limit > 0 && ctx.Err() == nil {
			s.row.Search.Stopped = "no simulated run ended within " + prose.HowLong(limit) + "; set --budget to wait for one"
		}
	}
}

// nextSearch returns the search that gets the next run, or nil. Every search gets one run, however long that takes. The time then goes to
// the searches on which a recommendation depends, and what they leave is shared by all.
func nextSearch(searches []*swarmSearch, total time.Duration) *swarmSearch {
	if at := slices.IndexFunc(searches, func(s *swarmSearch) bool { return s.started == 0 }); at >= 0 {
		return searches[at]
	}
	if urgent := lackingRuns(searches); len(urgent) > 0 {
		return leastServed(urgent, searches, total)
	}
	return leastServed(searches, searches, total)
}

// lackingRuns returns the search of each product's cheapest candidate, if it needs more runs for a recommendation.
func lackingRuns(searches []*swarmSearch) (lacking []*swarmSearch) {
	hasCandidate := map[string]bool{}
	for _, s := range searches { // a product's settings are in the order of its ladder
		product := cmp.Or(s.row.Product, s.row.Target)
		if !s.isCandidate || s.isOver || hasCandidate[product] {
			continue
		}
		hasCandidate[product] = true
		if s.row.Search.Lacks() > s.started-s.ended {
			lacking = append(lacking, s)
		}
	}
	return lacking
}

// leastServed returns the one of some searches that has had the least time, if another of its runs fits in its share. They share what the
// other searches have left of the total, and so a search that has ended or exceeded its share counts among the others.
func leastServed(some, all []*swarmSearch, total time.Duration) *swarmSearch {
	open := slices.DeleteFunc(slices.Clone(some), func(s *swarmSearch) bool { return s.isOver || s.ended == 0 })
	// The first run of a search is not limited, so it costs the others no more than an equal share.
	equalShare := total / time.Duration(len(all))
	cost := func(s *swarmSearch) time.Duration {
		if s.started == 1 {
			return min(s.committed(), equalShare)
		}
		return s.committed()
	}
	for _, s := range all {
		if !slices.Contains(open, s) {
			total -= cost(s)
		}
	}

	slices.SortStableFunc(open, func(a, b *swarmSearch) int { return cmp.Compare(a.committed(), b.committed()) })
	for i, s := range slices.Backward(open) {
		share := total / time.Duration(i+1)
		if s.committed()+s.average()/2 > share {
			total -= cost(s)
			open = slices.Delete(open, i, i+1)
		}
	}
	if len(open) == 0 {
		return nil
	}
	return open[0]
}

// add accounts for a run, and reports whether its directory must be kept.
func (s *swarmSearch) add(result pool.Result) (isEvidence bool) {
	s.ended++
	s.spent += result.Took
	search := s.row.Search
	if result.Results.Interrupted {
		return false
	}
	if reason := s.whyUseless(result); reason != "" {
		search.Stopped = reason
		s.isOver = true
		return false
	}

	isEvidence = search.Add(result.Results)
	search.Command = s.series.Command.With("runs", runsSoFar(search, s.series)).String()
	s.isOver = s.isOver || len(search.Violated) > 0
	if isEvidence {
		s.row.Runs = append(s.row.Runs, &comparefile.Run{Trial: comparereport.Swarm, Dir: filepath.Base(result.Dir), HasVerdict: result.HasVerdict()})
	}
	return isEvidence
}

// whyUseless says why a run tells nothing about the server that was compared, or returns "".
func (s *swarmSearch) whyUseless(result pool.Result) string {
	// A violation is proven by its history, even if the run failed afterwards.
	if failure := failureOf(result); failure != "" && result.Results.Verdict != harness.Invalid {
		return fmt.Sprintf("the simulation with seed %d failed: %s", *result.Plan.Seed, failure)
	}

	if recorded := result.Results.Recorded; recorded != nil {
		if simulated := recorded.Info.Versions["server"]; simulated != "" && s.version != "" && simulated != s.version {
			return fmt.Sprintf("the simulator runs %s, but the comparison is of %s", simulated, s.version)
		}
	}
	return ""
}

func searchProgress(searches []*swarmSearch, total time.Duration, jobs int) runner.Progress {
	var p runner.Progress
	var spent time.Duration
	runs := 0
	for _, s := range searches {
		spent += s.spent
		runs += s.ended
		if s.started > s.ended {
			p.Activities = append(p.Activities, fmt.Sprintf("%s: simulating run %d", s.row.Target, s.first+s.started))
		}
	}
	p.Done = prose.Counted(runs, "simulated run")
	p.Share = min(spent.Seconds()/total.Seconds(), 1)
	if spent < total {
		p.Left = "about " + runner.TimeLeft((total-spent)/time.Duration(jobs))
	}
	return p
}

// pointToKeptRuns repairs the links latest and latest-failed, which may lead to simulated runs that were removed.
func (m *comparison) pointToKeptRuns(file *comparefile.File) {
	var names []string
	for _, row := range file.Rows {
		for _, run := range row.Runs {
			if run.Dir != "" {
				names = append(names, run.Dir)
			}
		}
	}
	slices.Sort(names) // by time
	for _, name := range names {
		folder := store.Folder{Dir: filepath.Join(file.Dir(), name)}
		if results, err := harness.ReadResults(folder.Dir); err == nil {
			m.runner.Display.Warn(folder.Point(results.Verdict == harness.Invalid))
		}
	}
}
