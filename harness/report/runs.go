package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/exitcode"
)

// Run is one of [Runs].
type Run struct {
	Seed    uint64
	Results harness.Results // zero if there are none
	Exit    int             // as in [Outcome]
	Err     error           // why the run itself failed
}

// Runs adds up runs that differ in their seeds. Of each outcome, and of each violation by its name, it keeps the run with the lowest
// seed.
type Runs struct {
	Target  string
	Wanted  int  // how many runs there were to be
	Virtual bool // some may prove nothing: some seeds leave hardly a moment without a fault

	kept   []keptRun
	runs   int // without those that were interrupted
	ops    int
	faults []harness.FaultResult
	places harness.Places

	leftOut harness.Omissions // by any of the runs

	partlyUpgraded int // runs that left a node with the old version

	unsimulated Run // of the runs with unsimulated events, the one with the lowest seed
	unconfirmed int // runs whose findings do not count because of such events
}

// keptRun stands for all runs with its outcome.
type keptRun struct {
	Run
	violation string
	count     int
}

// Add counts a run. It returns the one that is not kept, whose folder nobody needs.
func (r *Runs) Add(run Run) (needless Run) {
	if run.Exit != exitcode.Interrupted {
		r.runs++
		r.ops += run.Results.Ops.Total
		r.faults = append(r.faults, run.Results.Faults...)
		if r.places == nil {
			r.places = harness.Places{}
		}
		r.places.Add(run.Results)
		r.addUnsimulated(run)
		if len(notUpgraded(run.Results)) > 0 {
			r.partlyUpgraded++
		}
		r.leftOut = addOmissions(r.leftOut, run.Results.LeftOut)
	}
	violation := ""
	if run.Exit == exitcode.Violation && len(run.Results.Findings) > 0 {
		violation = run.Results.Findings[0].Name
	}
	i := slices.IndexFunc(r.kept, func(k keptRun) bool { return k.Exit == run.Exit && k.violation == violation })
	if i < 0 {
		r.kept = append(r.kept, keptRun{run, violation, 1})
		return Run{}
	}
	k := &r.kept[i]
	if k.count++; k.Seed < run.Seed {
		return run
	}
	needless, k.Run = k.Run, run
	return needless
}

func (r *Runs) addUnsimulated(run Run) {
	if len(run.Results.Unconfirmed) > 0 {
		r.unconfirmed++
	}
	isFirst := len(r.unsimulated.Results.Unsimulated) == 0 || run.Seed < r.unsimulated.Seed
	if len(run.Results.Unsimulated) > 0 && isFirst {
		r.unsimulated = run
	}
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
func (r *Runs) Bad() bool { return r.runs > r.Count(exitcode.Valid)+r.Count(exitcode.Unknown) }

// Kept returns the runs that were kept. The first says most about the system: it has the worst outcome, and is one that was
// interrupted only if all were.
func (r *Runs) Kept() []Run {
	slices.SortFunc(r.kept, func(a, b keptRun) int { return cmp.Or(r.rank(a)-r.rank(b), cmp.Compare(a.Seed, b.Seed)) })
	runs := make([]Run, len(r.kept))
	for i, k := range r.kept {
		runs[i] = k.Run
	}
	return runs
}

func (r *Runs) rank(k keptRun) int {
	switch {
	case k.Exit == exitcode.Interrupted:
		return exitcode.Rank(exitcode.Valid) + 2
	case k.Exit == exitcode.Unknown && r.Virtual && k.count < r.Count(exitcode.Valid):
		return exitcode.Rank(exitcode.Valid) + 1
	}
	return exitcode.Rank(k.Exit)
}

// Together returns the results of runs that were valid, but for a few that proved nothing.
func (r *Runs) Together() harness.Results {
	res := harness.Results{Target: harness.Counted(r.runs, "run") + " of " + r.Target, Verdict: harness.Valid, Faults: r.faults}
	res.Ops.Total = r.ops
	res.LeftOut = r.leftOut
	if len(struckFaults(r.faults)) == 0 {
		res.Notes = append(res.Notes, "no faults were injected, so these runs say little about how the system handles failures")
	}
	if places := r.places.Text(r.runs); places != "" {
		res.Notes = append(res.Notes, places)
	}
	if n := r.Count(exitcode.Unknown); n > 0 {
		res.Notes = append(res.Notes, harness.Counted(n, "run")+" reached no verdict")
	}
	if r.partlyUpgraded > 0 {
		res.Notes = append(res.Notes, "the upgrade was incomplete in "+harness.Counted(r.partlyUpgraded, "run"))
	}
	if r.unconfirmed > 0 {
		res.Notes = append(res.Notes, harness.Counted(r.unconfirmed, "run")+" had findings that do not count, because the simulator may have caused them")
	}
	if events := r.unsimulated.Results.Unsimulated; len(events) > 0 {
		res.Notes = append(res.Notes, fmt.Sprintf("with seed %d, %s", r.unsimulated.Seed, events[0].Text))
	}
	if r.runs < r.Wanted {
		res.Notes = append(res.Notes, r.missing())
	}
	return res
}

// missing says that the runs were interrupted.
func (r *Runs) missing() string {
	return fmt.Sprintf("interrupted with %s remaining", harness.Counted(r.Wanted-r.runs, "run"))
}

// String says how many runs had the worst outcome, and what the others showed.
func (r *Runs) String() string {
	worst := r.Kept()[0]
	if worst.Exit == exitcode.Valid {
		res := r.Together()
		return res.Target + ": " + strings.Join(append([]string{Brief(res)}, res.Notes...), "; ")
	}
	n := r.Count(worst.Exit)
	text := fmt.Sprintf("%d of %s of %s (%s)", n, harness.Counted(r.runs, "run"), r.Target, harness.Percent(float64(n)/float64(r.runs)))
	if silent := r.Count(exitcode.Unknown) + r.Count(exitcode.Environment); worst.Exit == exitcode.Violation && silent > 0 {
		text += "; " + harness.Counted(silent, "run") + " reached no verdict"
	}
	if r.runs < r.Wanted {
		text += "; " + r.missing()
	}
	var others []string
	for _, k := range r.kept[1:] {
		if k.violation != "" {
			others = append(others, fmt.Sprintf("%s in %s (--seed %d)", k.violation, harness.Counted(k.count, "run"), k.Seed))
		}
	}
	if slices.Sort(others); len(others) > 0 {
		text += ". Also found: " + strings.Join(others, ", ")
	}
	if places := r.places.Text(r.runs); places != "" {
		text += ". " + upper(places)
	}
	return text
}
