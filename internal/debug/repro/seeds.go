package repro

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/simulation/depends"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// chooseSeeds decides whether the recorded seed is repeated, or others are searched. Whatever has changed, the seed comes first if there is a
// history to compare with.
func (r *repetition) chooseSeeds() {
	r.changed = r.Plan.CheckProgram(r.servers)
	if host := depends.Changed(r.Results.Dir); host != nil && (r.changed == nil || !r.runsImages()) { // it names the file, which may be the server
		r.changed = host
	}
	if r.changed == nil || r.Results.Dir != "" && !r.Bisect {
		r.exact = true
		return
	}
	r.searchSeeds()
	fmt.Fprintf(r.Stderr, "%v, so its seed may not reproduce it; trying %s\n", r.changed, prose.Counted(r.Runs, "seed"))
}

func (r *repetition) runsImages() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(r.servers)), func(e harness.Executable) bool { return e.Image != "" })
}

// searchSeeds gives each further run another seed. With other settings for the server, the user wants one failing run and not a rate.
func (r *repetition) searchSeeds() {
	r.exact = false
	r.otherSeeds = true
	r.UntilFail = r.UntilFail || r.Settings.given()
	if !r.HasRuns {
		r.Runs = plans.OtherSeeds
	}
}

// compareWithOriginal notes whether a simulated run with the original seed had the original history, and decides how to continue if not.
func (r *repetition) compareWithOriginal(e pool.Result, hit bool) {
	if r.Plan.Runtime != harness.VirtualRuntime || r.isSearch || e.Err != nil || r.Results.Dir == "" || *e.Plan.Seed != *r.Plan.Seed {
		return
	}
	difference, err := investigate.CompareHistories(store.Folder{Dir: r.Results.Dir}, store.Folder{Dir: e.Dir})
	difference.Differs = difference.Differs || err != nil
	r.difference = &difference

	switch {
	case !difference.Differs || !r.exact:
	case r.Settings.given():
		r.searchSeeds()
		if !hit {
			fmt.Fprintf(r.Stderr, "the history has changed, so the violation is sought in up to %s\n", prose.Counted(r.Runs, "seed"))
		}
	case r.changed != nil:
		r.searchSeeds()
		fmt.Fprintf(r.Stderr, "%v, and its seed gave another history; trying %s\n", r.changed, prose.Counted(r.Runs, "seed"))
	default:
		r.exact = false
		fmt.Fprintln(r.Stderr, "the same seed produced a different history on this host; measuring how often the violation recurs instead")
	}
}

// historyText says whether a replay had the history of the original run.
func historyText(d investigate.Difference) string {
	if d.Differs {
		return "differs from the original run from " + prose.At(d.At) + " on"
	}
	return "identical to the original run"
}

// SameHistory reports whether two runs have recorded the same, byte for byte.
func SameHistory(dir, other string) bool {
	difference, err := investigate.CompareHistories(store.Folder{Dir: dir}, store.Folder{Dir: other})
	return err == nil && !difference.Differs
}

// exactly describes the only run of a repetition that is always the same.
func (r *repetition) exactly() string {
	switch {
	case r.difference == nil && r.rate.Hits > 0: // a plan has no history to compare with
		return "the violation recurred with the plan's seed: " + r.Anomaly()
	case r.difference == nil && r.silent > 0:
		return "the run with the plan's seed was inconclusive"
	case r.difference == nil:
		return "the run with the plan's seed found no violation"
	case r.rate.Hits > 0:
		return "the run was reproduced exactly: " + r.Anomaly()
	case r.silent > 0:
		return "the run was reproduced exactly and was inconclusive"
	}
	return "the run was reproduced exactly and found no violation"
}

// adviseSeeds prints the command that tells how rare a violation is.
func (r *repetition) adviseSeeds() {
	var run cmdline.Command
	switch recorded, isReadable := cmdline.Parse(r.Results.Repro); {
	case r.Results.Dir == "":
		run = cmdline.New("run", r.Name)
	case isReadable && r.Results.Repro != runreport.ReproCommand:
		run = recorded.Without("seed")
	case records.IsPacked(r.Name):
		return
	default:
		run = cmdline.New("run", filepath.Join(r.Name, store.ReproFile))
	}

	namesFile := len(run.Server) == 0
	run = run.Without(cmdline.AllowFlag).Allowing(namesFile && r.Plan.NeedsTrust() && !r.Records.IsTrusted(r.Name))
	run = run.With("runs", affordableRuns(r.took))
	fmt.Fprintf(r.Stdout, "  To measure how often a violation occurs, try other seeds:\n         %s\n", run.Typed())
}

// affordableRuns returns a round number of runs that take at most an hour together, but enough to show a rate.
func affordableRuns(each time.Duration) (runs int) {
	for _, runs = range []int{1000, 100, 20} {
		if time.Duration(runs)*each <= time.Hour {
			break
		}
	}
	return runs
}
