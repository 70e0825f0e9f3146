package repro

import (
	"fmt"
	"path/filepath"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/cmd/cli/internal/records"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/depends"
	"github.com/capsize-dev/capsize/internal/investigate"
)

// chooseSeeds decides whether the recorded seed is repeated, or others are searched.
func (r *repetition) chooseSeeds() {
	changed := r.Plan.CheckProgram(r.servers)
	if host := depends.Changed(r.Results.Dir); host != nil { // it names the file, which may be the server
		changed = host
	}
	if changed == nil || r.Settings.given() && r.Results.Dir != "" { // then the first run shows whether the history is the same
		r.exact = true
		return
	}
	r.searchSeeds()
	fmt.Fprintf(r.Stderr, "%v, so its seed may not reproduce it; trying %s\n", changed, harness.Counted(r.Runs, "seed"))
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
	if r.Plan.Runtime != harness.VirtualRuntime || e.Err != nil || r.Results.Dir == "" || *e.Plan.Seed != *r.Plan.Seed {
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
			fmt.Fprintf(r.Stderr, "the history has changed, so the violation is sought in up to %s\n", harness.Counted(r.Runs, "seed"))
		}
	default:
		r.exact = false
		fmt.Fprintln(r.Stderr, "the same seed produced a different history on this host; measuring how often the violation recurs instead")
	}
}

// historyText says whether a replay had the history of the original run.
func historyText(d investigate.Difference) string {
	if d.Differs {
		return "differs from the original run from " + harness.At(d.At) + " on"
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
	case isReadable && r.Results.Repro != report.ReproCommand:
		run = recorded.Without("seed")
	case records.IsPacked(r.Name):
		return
	default:
		run = cmdline.New("run", filepath.Join(r.Name, store.ReproFile))
	}

	namesFile := len(run.Server) == 0
	run = run.Allowing(namesFile && r.Plan.NeedsTrust()).With("runs", 1000)
	fmt.Fprintf(r.Stdout, "  To measure how often a violation occurs, try other seeds:\n         %s\n", run.Typed())
}
