package shrink

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/series/pool"
)

// The contents of the output directory.
const (
	logFile   = "tries.jsonl" // one attempt per line
	runsDir   = "runs"        // the best run of each plan, until the search is complete
	resultDir = "run"         // the best run of the smallest plan
	othersDir = "others"      // the first run of each other violation
)

// attempt is the outcome of one run.
type attempt struct {
	Plan string `json:"plan"` // see attemptLog.key
	Seed uint64 `json:"seed"`
	Hit  bool   `json:"hit,omitempty"` // the run reproduced the violation
	Run  string `json:"run,omitempty"` // for a hit, the name of the run directory
	Ops  int    `json:"ops,omitempty"` // for a hit, the length of the history
	// Other names a different violation that the run has. Run is then set too.
	Other string `json:"other,omitempty"`
	// Sites holds, for a hit, the call sites that the seed selected and the faults hit, by the ID of the fault.
	Sites map[int][]string `json:"sites,omitempty"`
}

// Other is a violation that differs from the one to preserve.
type Other struct {
	Name   string
	Runs   int
	RunDir string // the first of them
}

// attemptLog records every attempt, both in memory and in logFile.
type attemptLog struct {
	dir       string
	violation string
	attempts  map[string][]attempt // by key, in order of completion
	others    []Other
}

// openLog creates the output directory if necessary, and returns its log with the number of attempts already in it.
func openLog(dir, violation string) (*attemptLog, int, error) {
	if err := store.CreateOutDir(dir); err != nil {
		return nil, 0, advice.Refuse("%v", err).Try("choose another directory with --out")
	}
	earlier, err := history.ReadLines[attempt](filepath.Join(dir, logFile))
	if err != nil {
		return nil, 0, err
	}

	l := &attemptLog{dir: dir, violation: violation, attempts: map[string][]attempt{}}
	for _, a := range earlier {
		l.remember(a)
	}
	return l, len(earlier), nil
}

// remember reports whether an attempt is the first with its other violation.
func (l *attemptLog) remember(a attempt) (isNewOther bool) {
	l.attempts[a.Plan] = append(l.attempts[a.Plan], a)
	if a.Other == "" {
		return false
	}
	if i := slices.IndexFunc(l.others, func(o Other) bool { return o.Name == a.Other }); i >= 0 {
		l.others[i].Runs++
		return false
	}
	l.others = append(l.others, Other{Name: a.Other, Runs: 1, RunDir: filepath.Join(l.dir, othersDir, a.Run)})
	return true
}

// key identifies the combination of a plan and the violation.
func (l *attemptLog) key(p plans.Plan) string {
	sum := sha256.Sum256(append(p.Text(), l.violation...))
	return hex.EncodeToString(sum[:8])
}

// add logs a run of the plan with the given key. To save disk space, it keeps only the plan's best run directory, and
// the first of each other violation.
func (l *attemptLog) add(key string, r pool.Result, hit bool, other string) error {
	a := attempt{Plan: key, Seed: *r.Plan.Seed, Hit: hit, Other: other}
	obsolete := r.Dir
	if hit || other != "" {
		a.Run = filepath.Base(r.Dir)
	}
	if hit {
		a.Ops = r.Results.Ops.Total
		a.Sites = hitSites(r.Results)
		previous, ok := bestHit(l.onDisk(key))
		if !ok {
			obsolete = ""
		} else if compareHits(a, previous) < 0 {
			obsolete = l.runDir(previous)
		}
	}

	if l.remember(a) {
		kept := l.others[len(l.others)-1].RunDir
		if err := errors.Join(os.MkdirAll(filepath.Dir(kept), 0o777), os.Rename(r.Dir, kept)); err != nil {
			return err
		}
	}
	err := history.AppendLines(filepath.Join(l.dir, logFile), a)
	return errors.Join(err, os.RemoveAll(obsolete))
}

// rate returns how often a plan has reproduced the violation.
func (l *attemptLog) rate(p plans.Plan) stats.Rate {
	var rate stats.Rate
	for _, a := range l.attempts[l.key(p)] {
		rate.Add(a.Hit)
	}
	return rate
}

// hitWithin reports whether one of the first n seeds of a simulated plan has reproduced the violation. It ignores later seeds, so that a
// resumed search makes the same decision.
func (l *attemptLog) hitWithin(p plans.Plan, n int) bool {
	return slices.ContainsFunc(l.attempts[l.key(p)], func(a attempt) bool { return a.Hit && a.Seed-*p.Seed < uint64(n) })
}

// hitSites returns the Sites of a plan's best run.
func (l *attemptLog) hitSites(p plans.Plan) map[int][]string {
	best, _ := bestHit(l.attempts[l.key(p)])
	return best.Sites
}

// sequentialTest replays a plan's attempts until the test is decided. It ignores later attempts, so that a resumed search
// makes the same decision.
func (l *attemptLog) sequentialTest(p plans.Plan, expected float64) stats.SequentialTest {
	test := stats.SequentialTest{Expected: expected}
	for _, a := range l.attempts[l.key(p)] {
		if _, decided := test.Result(); decided {
			break
		}
		test.Add(a.Hit)
	}
	return test
}

// withBestSeed returns a simulated plan with the seed of its best run. It returns other plans unchanged.
func (l *attemptLog) withBestSeed(p plans.Plan) plans.Plan {
	best, ok := bestHit(l.attempts[l.key(p)])
	if p.Runtime != harness.VirtualRuntime || !ok || best.Seed == *p.Seed {
		return p
	}

	// The seed is part of the key, so the hit must also be recorded under the new key.
	p.Seed = new(best.Seed)
	if key := l.key(p); len(l.attempts[key]) == 0 {
		l.attempts[key] = []attempt{best}
	}
	return p
}

// moveBestRun moves the best run of a plan to dir, unless an earlier search has already moved it there.
func (l *attemptLog) moveBestRun(p plans.Plan, dir string) error {
	key := l.key(p)
	if best, ok := bestHit(l.onDisk(key)); ok {
		return errors.Join(os.RemoveAll(dir), os.Rename(l.runDir(best), dir))
	}

	info, err := harness.ReadInfo(dir)
	if err == nil && slices.ContainsFunc(l.attempts[key], func(a attempt) bool { return a.Run == info.ID }) {
		return nil
	}
	return advice.Refuse("cannot resume shrinking: the smallest run found so far is missing from %s", l.dir).
		Try("choose another directory with --out to start over")
}

// onDisk returns the attempts whose run directories are still in runsDir.
func (l *attemptLog) onDisk(key string) []attempt {
	return slices.DeleteFunc(slices.Clone(l.attempts[key]), func(a attempt) bool {
		_, err := os.Stat(filepath.Join(l.runDir(a), store.ResultsFile))
		return !a.Hit || err != nil
	})
}

func (l *attemptLog) runDir(a attempt) string {
	return filepath.Join(l.dir, runsDir, a.Run)
}

// bestHit returns the best attempt that reproduced the violation, if there is one.
func bestHit(attempts []attempt) (best attempt, ok bool) {
	for _, a := range attempts {
		if a.Hit && (!ok || compareHits(a, best) < 0) {
			best = a
			ok = true
		}
	}
	return best, ok
}

// compareHits orders the hits of one plan, best first. With real processes, all hits have the same seed, and the shortest
// history is best. In simulation, the lowest seed is best: seeds start in order, so the choice depends neither on the
// number of jobs nor on which run finishes first.
func compareHits(a, b attempt) int {
	return cmp.Or(cmp.Compare(a.Seed, b.Seed), cmp.Compare(a.Ops, b.Ops))
}
