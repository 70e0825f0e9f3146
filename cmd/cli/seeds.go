package cli

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/harness/virtualtime"
	"github.com/capsize-dev/capsize/internal/shell"
)

// smallerPlan is how many seeds are searched for each smaller plan in virtual time.
const smallerPlan = 100

// chooseSeeds decides whether the recorded seed is repeated, or others are searched.
func (r *repetition) chooseSeeds() {
	if hash := virtualtime.BuildID(); hash != "" && r.plan.Program == hash {
		r.exact = true
		return
	}
	r.otherSeeds = true
	if !r.given {
		r.runs = plans.OtherSeeds
	}
	fmt.Fprintf(r.stderr, "the run was recorded by a different build, so its seed may not reproduce it; trying %s\n",
		harness.Counted(r.runs, "seed"))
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
	case r.hits > 0:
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
	advise(r.stdout, "  To measure how often a violation occurs, try other seeds:\n         %s --runs 1000\n", report.Printable(run))
}

// testSeeds repeats a plan in virtual time under other seeds until one shows the violation.
func (s *shrinker) testSeeds(ctx context.Context, p plans.Plan) (bool, error) {
	found := func() bool { return s.rate(p).hits > 0 }
	for !found() && s.rate(p).attempts < smallerPlan {
		if made, err := s.repeat(ctx, p, smallerPlan-s.rate(p).attempts, found); err != nil || made == 0 {
			return false, err
		}
	}
	return found(), nil
}

// withSeed returns a plan in virtual time with the seed of its best run, which is the run that record keeps.
func (s *shrinker) withSeed(p plans.Plan) plans.Plan {
	best, ok := bestHit(s.attempts[s.key(p)])
	if p.Runtime != harness.VirtualRuntime || !ok || best.Seed == *p.Seed {
		return p
	}
	p.Seed = new(best.Seed)
	if key := s.key(p); len(s.attempts[key]) == 0 {
		s.attempts[key] = []attempt{best}
	}
	return p
}
