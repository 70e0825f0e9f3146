package cli

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/store"
)

// attempt is a line of attemptsFile.
type attempt struct {
	Plan string `json:"plan"` // the key of the plan
	Seed uint64 `json:"seed"`
	Hit  bool   `json:"hit,omitempty"` // the same violation recurred
	Run  string `json:"run,omitempty"` // the folder of a run that showed it
	Ops  int    `json:"ops,omitempty"`
}

// open reads what an earlier process has tried.
func (s *shrinker) open() error {
	if err := os.MkdirAll(s.dir, 0o755); err != nil {
		return advice.Refuse("%v", err).Try("choose another directory with --out")
	}
	old, err := history.ReadLines[attempt](filepath.Join(s.dir, attemptsFile))
	for _, t := range old {
		s.attempts[t.Plan] = append(s.attempts[t.Plan], t)
	}
	if len(old) > 0 {
		fmt.Fprintf(s.stderr, "resuming after %s recorded in %s\n", harness.Counted(len(old), "run"), s.dir)
	}
	return err
}

// key identifies a plan and the violation to look for.
func (s *shrinker) key(p plans.Plan) string {
	sum := sha256.Sum256(append(p.Text(), s.want.String()...))
	return hex.EncodeToString(sum[:8])
}

func (s *shrinker) rate(p plans.Plan) rate {
	var r rate
	for _, t := range s.attempts[s.key(p)] {
		if r.attempts++; t.Hit {
			r.hits++
		}
	}
	return r
}

// rateTest returns what the runs of a plan have shown until it was clear. Later ones do not change what was decided.
func (s *shrinker) rateTest(p plans.Plan, expected float64) rateTest {
	t := rateTest{expected: expected}
	for _, made := range s.attempts[s.key(p)] {
		if _, certain := t.decided(); certain {
			break
		}
		if t.attempts++; made.Hit {
			t.hits++
		}
	}
	return t
}

// record writes down what a run has shown. Of the runs of a plan that show the violation, it keeps the best.
func (s *shrinker) record(key string, e jobResult) error {
	t := attempt{Plan: key, Seed: *e.plan.Seed, Hit: slices.Contains(violations(e.results), s.want)}
	gone := e.dir
	if t.Hit {
		t.Run, t.Ops = filepath.Base(e.dir), e.results.Ops.Total
		if old, ok := bestHit(s.stored(key)); !ok {
			gone = ""
		} else if compareHits(t, old) < 0 {
			gone = s.dirOf(old)
		}
	}
	s.attempts[key] = append(s.attempts[key], t)
	return errors.Join(history.AppendLines(filepath.Join(s.dir, attemptsFile), t), os.RemoveAll(gone))
}

// compareHits orders the runs of a plan that show the violation, the best first. In real time they all have the same
// seed, and the shortest is best. In virtual time the lowest seed is: seeds are started in order, so the choice does not
// depend on the number of jobs, or on which run ends first.
func compareHits(a, b attempt) int {
	return cmp.Or(cmp.Compare(a.Seed, b.Seed), cmp.Compare(a.Ops, b.Ops))
}

// bestHit returns the best of the attempts that show the violation.
func bestHit(attempts []attempt) (best attempt, ok bool) {
	for _, t := range attempts {
		if t.Hit && (!ok || compareHits(t, best) < 0) {
			best, ok = t, true
		}
	}
	return best, ok
}

// stored returns the attempts of a plan whose runs are still in runsDir.
func (s *shrinker) stored(key string) []attempt {
	return slices.DeleteFunc(slices.Clone(s.attempts[key]), func(t attempt) bool {
		_, err := os.Stat(filepath.Join(s.dirOf(t), store.ResultsFile))
		return err != nil
	})
}

func (s *shrinker) dirOf(t attempt) string { return filepath.Join(s.dir, runsDir, t.Run) }
