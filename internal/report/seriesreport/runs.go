package seriesreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultset"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Run is one of [Runs].
type Run struct {
	Seed    uint64
	Results harness.Results // zero if there are none
	Exit    int             // as in [layout.Outcome]
	Err     error           // why the run itself failed
}

// Runs adds up runs that differ in their seeds. Of each outcome, of each violation by its identity, and of each cause of an unknown verdict,
// it keeps the run with the lowest seed.
type Runs struct {
	Target  string
	Wanted  int  // how many runs there were to be
	Virtual bool // a minority of the runs may be too weak to find anything
	// Accepted has the outcomes that do not affect the exit code.
	Accepted nights.Accepted

	outcomes     map[occurrenceKey]occurrence
	usedKeys     map[string]bool // of Accepted
	passedFaults []faultset.Set  // of each run that passed

	kept   []keptRun
	tally  runcount.Tally
	ops    int
	faults []record.FaultResult
	places harness.Places
	spread *record.FailureSpread // the worst cells of all runs of an application

	leftOut record.Omissions // by any of the runs

	longOutages []uint64 // the seeds of the runs with one

	partlyUpgraded int // runs that left a node with the old version

	unsimulated Run // of the runs with unsimulated events, the one with the lowest seed
	diverged    Run // the same for the runs whose repeats have differed

	threads record.ThreadLimit // of any of the runs

	workload        string // of the latest run
	crashesUntested int    // runs of a project's own tests that stopped no node

	failedOver, stalled bool // in some run, other nodes took over during a fault, or never did
}

// keptRun stands for all runs with its outcome.
type keptRun struct {
	Run
	violation nights.Identity
	counted   runcount.Run
	count     int
}

// Add counts a run. It returns the one that is not kept, whose folder nobody needs.
func (r *Runs) Add(run Run) (needless Run) {
	counted := runcount.Run{Seed: run.Seed, Exit: run.Exit, Simulated: r.Virtual, Cause: runcount.CauseOf(run.Results)}
	counted.What = run.Results.Reason
	if run.Err != nil {
		counted.What = run.Err.Error()
	}
	counted.What, _, _ = strings.Cut(counted.What, "\n") // an excerpt of a log would make each error a reason of its own
	violation, isAccepted := r.observe(run)
	counted.Expected = isAccepted
	r.tally.Add(counted)
	if run.Exit != exitcode.Interrupted {
		r.failedOver = r.failedOver || run.Results.Failover == "observed"
		r.stalled = r.stalled || run.Results.Failover == "none"
		if run.Results.LongOutage != nil {
			r.longOutages = append(r.longOutages, run.Seed)
		}
		r.ops += run.Results.Ops.Total
		r.faults = append(r.faults, run.Results.Faults...)
		if r.places == nil {
			r.places = harness.Places{}
		}
		r.places.Add(run.Results)
		r.addWorkload(run.Results)
		r.addSpread(run.Results.Spread)
		r.addUnsimulated(run)
		r.threads = cmp.Or(r.threads, run.Results.Threads)
		if isPartlyUpgraded(run.Results) {
			r.partlyUpgraded++
		}
		r.leftOut = addOmissions(r.leftOut, run.Results.LeftOut)
	}
	i := slices.IndexFunc(r.kept, func(k keptRun) bool {
		return k.Exit == run.Exit && k.violation == violation && k.counted.Cause == counted.Cause && k.counted.Expected == counted.Expected
	})
	if i < 0 {
		r.kept = append(r.kept, keptRun{run, violation, counted, 1})
		return Run{}
	}
	k := &r.kept[i]
	if k.count++; k.Seed < run.Seed {
		return run
	}
	needless, k.Run = k.Run, run
	return needless
}

func (r *Runs) addSpread(spread *record.FailureSpread) {
	switch {
	case spread == nil:
	case r.spread == nil:
		r.spread = spread
	default:
		r.spread = new(record.FailureSpread(impact.Grid(*r.spread).Join(impact.Grid(*spread))))
	}
}

func (r *Runs) addWorkload(res harness.Results) {
	r.workload = cmp.Or(res.Workload, r.workload)
	if runreport.LeavesCrashesUntested(res) {
		r.crashesUntested++
	}
}

func isPartlyUpgraded(r harness.Results) bool { return len(runreport.NotUpgraded(r)) > 0 }

func (r *Runs) addUnsimulated(run Run) {
	isFirst := len(r.unsimulated.Results.Unsimulated) == 0 || run.Seed < r.unsimulated.Seed
	if len(run.Results.Unsimulated) > 0 && isFirst {
		r.unsimulated = run
	}

	isFirst = r.diverged.Results.Divergence == "" || run.Seed < r.diverged.Seed
	if run.Results.Divergence != "" && isFirst {
		r.diverged = run
	}
}

// divergenceNote returns a warning if a run was not deterministic, or "".
func (r *Runs) divergenceNote() string {
	if r.diverged.Results.Divergence == "" {
		return ""
	}
	return fmt.Sprintf("the simulation is not deterministic, so a seed may not reproduce its run: in a repeat of seed %d, %s",
		r.diverged.Seed, r.diverged.Results.Divergence)
}

// Count returns how many runs had an exit code.
func (r *Runs) Count(exit int) (n int) {
	for _, k := range r.kept {
		if k.Exit == exit {
			n += k.count
		}
	}
	return n
}

// Bad reports whether a run was neither valid nor without a verdict.
func (r *Runs) Bad() bool { return r.tally.Total() > r.Count(exitcode.Valid)+r.Count(exitcode.Unknown) }

// Kept returns the runs that were kept. The first says most about the system: it has the worst outcome, and is one that was
// interrupted only if all were.
func (r *Runs) Kept() []Run {
	slices.SortFunc(r.kept, func(a, b keptRun) int {
		return cmp.Or(r.rank(a)-r.rank(b), a.counted.Cause.Rank()-b.counted.Cause.Rank(), cmp.Compare(a.Seed, b.Seed))
	})
	runs := make([]Run, len(r.kept))
	for i, k := range r.kept {
		runs[i] = k.Run
	}
	return runs
}

// rank is even for the runs that count, so that those with accepted findings fit just before the valid ones.
func (r *Runs) rank(k keptRun) int {
	valid := 2 * exitcode.Rank(exitcode.Valid)
	switch {
	case k.Exit == exitcode.Interrupted:
		return valid + 2
	case r.tally.Expects(k.counted) && k.Exit != exitcode.Unknown:
		return valid - 1
	case r.tally.Expects(k.counted), r.tally.Excuses(k.counted):
		return valid + 1
	}
	return 2 * exitcode.Rank(k.Exit)
}

func (r *Runs) summary() runcount.Summary { return r.tally.Summarize(runcount.Policy{}) }

// Exit returns the exit code of all runs together.
func (r *Runs) Exit() int { return r.summary().Exit }

// Write writes the reports of the first run of [Runs.Kept], which then also account for the other runs. It does nothing if there is
// no such run, or if that has no directory.
func (r *Runs) Write() error {
	kept := r.Kept()
	if len(kept) == 0 || kept[0].Results.Dir == "" {
		return nil
	}
	in, err := runreport.Gather(kept[0].Results)
	if err != nil {
		return err
	}

	if r.tally.Total() > 1 {
		in.Search = new(r.summary())
		in.IsAccepted = r.OnlyAccepted()
		in.Offers = r.offers()
		together := "this run is the first of " + r.String()
		if in.IsAccepted {
			together = r.String()
		}
		in.Results.Notes = slices.Concat([]string{together}, r.acceptanceNotes(), in.Results.Notes)
	}
	return runreport.WriteFiles(kept[0].Results.Dir, in)
}

// Together returns the results of runs that were valid, except for a few that were too weak to find anything.
func (r *Runs) Together() harness.Results {
	res := harness.Results{Target: prose.Counted(r.tally.Total(), "run") + " of " + r.Target, Verdict: harness.Valid, Faults: r.faults}
	res.Ops.Total = r.ops
	res.LeftOut = r.leftOut
	res.Spread = r.spread
	if len(figure.InjectedFaults(r.faults)) == 0 {
		res.Notes = append(res.Notes, "no faults were injected, so these runs say little about how the system handles failures")
	}
	if places := r.places.Text(r.tally.Total()); places != "" {
		res.Notes = append(res.Notes, places)
	}
	if r.workload == testcommand.Workload {
		res.Workload = r.workload
	}
	if r.crashesUntested > 0 && r.crashesUntested >= r.Count(exitcode.Valid) {
		res.Notes = append(res.Notes, rules.UntestedCrashes.String())
		res.AdviceParts = append(res.AdviceParts, rules.UntestedCrashes)
	}
	if r.tally.NoVerdict() > 0 {
		res.Notes = append(res.Notes, r.tally.Counts.String()+": "+r.reasons())
	}
	if len(r.longOutages) > 0 {
		res.Notes = append(res.Notes, fmt.Sprintf("long outage: in %s, a fault on a minority stopped the healthy majority for much longer "+
			"than a failover (--seed %d)", prose.Counted(len(r.longOutages), "run"), slices.Min(r.longOutages)))
	} else if r.stalled && !r.failedOver {
		advice := remedy.Textf("if the system can fail over, use a longer %s", remedy.Set("fault-duration"))
		res.Notes = append(res.Notes, "no failover was tested in any run; "+advice.String())
		res.AdviceParts = append(res.AdviceParts, advice)
	}
	if r.partlyUpgraded > 0 {
		res.Notes = append(res.Notes, "the upgrade was incomplete in "+prose.Counted(r.partlyUpgraded, "run"))
	}
	if events := r.unsimulated.Results.Unsimulated; len(events) > 0 {
		res.Notes = append(res.Notes, fmt.Sprintf("with seed %d, %s", r.unsimulated.Seed, events[0].Text))
	}
	if r.threads != (record.ThreadLimit{}) {
		res.Threads = r.threads
		res.Notes = append(res.Notes, r.threads.Note().String())
		res.AdviceParts = append(res.AdviceParts, r.threads.Note())
	}
	if note := r.divergenceNote(); note != "" {
		res.Notes = append(res.Notes, note)
	}
	if r.tally.Total() < r.Wanted {
		res.Notes = append(res.Notes, r.missing())
	}
	return res
}

// reasons says why runs have no verdict, with a seed for each reason.
func (r *Runs) reasons() string {
	s := r.summary()
	if s.Doubts != "" && s.Weaknesses != "" {
		return s.Doubts + ", " + s.Weaknesses
	}
	return s.Doubts + s.Weaknesses
}

// missing says that the runs were interrupted.
func (r *Runs) missing() string {
	return fmt.Sprintf("interrupted with %s remaining", prose.Counted(r.Wanted-r.tally.Total(), "run"))
}

// String says how many runs had the worst outcome, and what the others showed.
func (r *Runs) String() string {
	worst := r.Kept()[0]
	if worst.Exit == exitcode.Valid {
		res := r.Together()
		return res.Target + ": " + strings.Join(append([]string{runreport.Brief(res)}, res.Notes...), "; ")
	}
	if r.OnlyAccepted() {
		return fmt.Sprintf("Only accepted failures in %s of %s (%s)", prose.Counted(r.tally.Total(), "run"), r.Target, r.tally.Counts)
	}
	n := r.unexpected(worst.Exit)
	text := fmt.Sprintf("%d of %s of %s (%s)", n, prose.Counted(r.tally.Total(), "run"), r.Target, prose.Percent(float64(n)/float64(r.tally.Total())))
	if n < r.tally.Total() {
		text += "; in all, " + r.tally.Counts.String()
	}
	if r.tally.Total() < r.Wanted {
		text += "; " + r.missing()
	}
	var others []string
	for _, k := range r.kept[1:] {
		if k.violation != "" && !k.counted.Expected {
			others = append(others, fmt.Sprintf("%s in %s (--seed %d)", k.violation, prose.Counted(k.count, "run"), k.Seed))
		}
	}
	if slices.Sort(others); len(others) > 0 {
		text += ". Also found: " + strings.Join(others, ", ")
	}
	if r.tally.NoVerdict() > 0 {
		text += ". No verdict: " + r.reasons()
	}
	if places := r.places.Text(r.tally.Total()); places != "" {
		text += ". " + prose.UpperFirst(places)
	}
	if note := r.divergenceNote(); note != "" {
		text += ". " + prose.UpperFirst(note)
	}
	return text
}

// addOmissions adds the operations that a run left out to those of other runs.
func addOmissions(all, more record.Omissions) record.Omissions {
	for _, o := range more {
		if !slices.ContainsFunc(all, func(known record.Omission) bool { return known.F == o.F }) {
			all = append(all, o)
		}
	}
	return all
}
