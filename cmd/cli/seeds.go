package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/shell"
)

// chooseSeeds decides whether the recorded seed is repeated, or others are searched.
func (r *repetition) chooseSeeds() {
	changed := r.plan.CheckProgram(r.servers)
	if changed == nil {
		r.exact = true
		return
	}
	r.otherSeeds = true
	if !r.given {
		r.runs = plans.OtherSeeds
	}
	fmt.Fprintf(r.stderr, "%v, so its seed may not reproduce it; trying %s\n", changed, harness.Counted(r.runs, "seed"))
}

// sameHistory reports whether two runs have recorded the same, byte for byte.
func sameHistory(dir, other string) bool {
	first, errFirst := os.ReadFile(store.Folder{Dir: dir}.Path(store.HistoryFile))
	second, errSecond := os.ReadFile(store.Folder{Dir: other}.Path(store.HistoryFile))
	return errFirst == nil && errSecond == nil && bytes.Equal(first, second)
}

// exactly describes the only run of a repetition that is always the same.
func (r *repetition) exactly() string {
	switch {
	case r.rate.Hits > 0:
		return "the run was reproduced exactly: " + r.anomaly()
	case r.silent > 0:
		return "the run was reproduced exactly and was inconclusive"
	}
	return "the run was reproduced exactly and found no violation"
}

// adviseSeeds prints the command that tells how rare a violation is.
func (r *repetition) adviseSeeds() {
	run := strings.Replace(r.results.Repro, seedFlagOf(*r.plan.Seed), "", 1)
	switch {
	case r.results.Dir == "":
		run = "capsize run " + shell.Path(r.name)
	case run == report.ReproCommand && isZip(r.name):
		return
	case run == report.ReproCommand:
		run = "capsize run " + shell.Path(filepath.Join(r.name, store.ReproFile))
	}
	flags, hasCommand := strings.CutSuffix(run, afterDash(r.plan))
	if hasCommand {
		run = flags + " --runs 1000" + afterDash(r.plan)
	} else {
		run = strings.TrimSuffix(run, report.AllowCommand) + allowing(r.plan) + " --runs 1000"
	}
	advise(r.stdout, "  To measure how often a violation occurs, try other seeds:\n         %s\n", report.Printable(run))
}
