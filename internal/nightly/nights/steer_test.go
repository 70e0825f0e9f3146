package nights

import (
	"math/rand/v2"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// searchOf makes 400 runs of a swarm. Each seed has a power loss with a probability, and two other conditions that do
// not matter. A run with a power loss fails with another probability.
func searchOf(night string, limit int, exposure, failure float64) (runs []Run) {
	draws := func(seed uint64) (hasPowerLoss, fails bool, others []string) {
		rng := rand.New(rand.NewPCG(seed, 99))
		hasPowerLoss = rng.Float64() < exposure
		others = []string{[]string{"set", "log"}[rng.IntN(2)], []string{"3 nodes", "5 nodes"}[rng.IntN(2)], "swarm"}
		return hasPowerLoss, hasPowerLoss && rng.Float64() < failure, others
	}
	q := NewQueue([]Cell{{Name: "db", Swarm: true}}, nil, night, limit)
	q.Conditions = func(_ string, seed uint64) []string {
		hasPowerLoss, _, others := draws(seed)
		if hasPowerLoss {
			return append(others, "unplug")
		}
		return others
	}

	for range 400 {
		_, seed, _ := q.Next()
		verdict := harness.Valid
		if _, fails, _ := draws(seed); fails {
			verdict = harness.Invalid
		}
		r := migrated([]Run{run(night, "db", seed, verdict)})[0]
		r.Steered = q.IsSteered("db", seed)
		q.End(r)
		runs = append(runs, r)
	}
	return runs
}

func TestASearchAvoidsOnlyAFailureThatTakesMostOfItsRuns(t *testing.T) {
	for _, c := range []struct {
		name              string
		limit             int
		exposure, failure float64
		isSteered         bool
	}{
		{"a shallow bug", 0, 0.75, 0.9, true},
		{"a fixed number of runs", 400, 0.75, 0.9, false},
		{"a rare bug", 0, 0.75, 0.05, false},
		{"a rare condition", 0, 0.05, 1, false},
		{"no way around it", 0, 1, 0.9, false},
	} {
		runs := searchOf("1", c.limit, c.exposure, c.failure)
		steered, _ := partition(pointers(runs), func(r *Run) bool { return r.Steered })
		failed, _ := partition(pointers(runs), (*Run).Failed)
		if c.isSteered && (len(failed) > len(runs)/3 || len(failed) < len(runs)/10) {
			t.Errorf("%s: %d of %d runs failed", c.name, len(failed), len(runs))
		}
		if isSteered := len(steered) > len(runs)/10; isSteered != c.isSteered {
			t.Errorf("%s: %d of %d seeds were steered", c.name, len(steered), len(runs))
		}
	}
}

func pointers(runs []Run) (all []*Run) {
	for i := range runs {
		all = append(all, &runs[i])
	}
	return all
}

// A night with a fixed number of runs is not steered, so it has far more failures than the one before it.
func TestSteeredRunsDistortNoRate(t *testing.T) {
	const exposure, failure = 0.75, 0.9
	steered := searchOf("1", 0, exposure, failure)
	if got := testedIn(steered)[0]; got.Bound < exposure*failure {
		t.Errorf("at most %v of the runs are said to fail, but %v do", got.Bound, exposure*failure)
	}

	chosen, _ := partition(pointers(steered), func(r *Run) bool { return r.Steered })
	if got := testedIn(steered)[0].Steered; got != len(chosen) {
		t.Errorf("%d runs are said to be steered, but %d are", got, len(chosen))
	}

	history := Shorten(append(steered, searchOf("2", 400, exposure, failure)...), "2")
	night := Judge(State{Name: "2", Finished: true}, history)
	if len(night.Known) != 1 || night.Exit != 0 {
		t.Errorf("got %+v, want only a known failure", night)
	}
}
