package checkers_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// replicas is a simulated system that keeps every write in one order, and answers reads from what some replica has. So
// it has all guarantees but linearizable, and those that it is told to break.
type replicas struct {
	dice
	breaks    []consistency.Guarantee
	revisions bool // operations return their position in the order of the writes
}

// run makes a history, and reads the object three times in the end.
func (r replicas) run(rng *rand.Rand) []history.Pair {
	type session struct {
		at          int // its open operation, -1 if there is none
		wrote, read int // positions that its next read must not be before
	}
	var pairs []history.Pair
	states, line, fresh := [][]int64{nil}, 0, int64(0)
	sessions := make([]session, r.processes)
	for i := range sessions {
		sessions[i].at = -1
	}
	invoke := func(p history.Pair) {
		p.Index, p.End, p.Call, p.Outcome = line, -1, at1(line), history.Info
		pairs = append(pairs, p)
		line++
	}
	complete := func(p *history.Pair, position int) {
		if p.End, p.Return = line, at1(line); r.revisions {
			p.Revision = int64(position)
		}
		line++
	}
	for open := 0; len(pairs) < r.ops || open > 0; {
		process := rng.IntN(r.processes)
		s := &sessions[process]
		if s.at < 0 {
			if len(pairs) < r.ops {
				fresh++
				p := r.call(rng, fresh, latest(states))
				p.Process, s.at = process, len(pairs)
				invoke(p)
				open++
			}
			continue
		}
		p, newest := &pairs[s.at], len(states)-1
		s.at, open = -1, open-1
		if p.F == "read" {
			oldest := 0
			if !slices.Contains(r.breaks, consistency.ReadYourWrites) {
				oldest = s.wrote
			}
			if !slices.Contains(r.breaks, consistency.MonotonicReads) {
				oldest = max(oldest, s.read)
			}
			s.read = oldest + rng.IntN(newest-oldest+1)
			p.Output, p.Outcome = r.answer(states[s.read]), history.OK
			complete(p, s.read)
			continue
		}
		p.Outcome = history.OK
		next, fits := bruteStep(r.model, *p, states[newest])
		refused := fits && rng.IntN(100) < r.fails
		if !fits || refused {
			p.Outcome, p.ConditionFailed = history.Fail, !fits
		}
		if !fits {
			s.read = newest // what made it fail was there
		}
		if fits && (!refused || slices.Contains(r.breaks, consistency.DefiniteErrors)) {
			states = append(states, next)
			s.wrote = newest + 1
		}
		complete(p, len(states)-1)
	}
	last := len(states) - 1
	if slices.Contains(r.breaks, consistency.Durable) {
		last /= 2
	}
	for process := range 3 {
		invoke(history.Pair{F: "read", Process: r.processes + process, Final: true})
		p := &pairs[len(pairs)-1]
		p.Output, p.Outcome = r.answer(states[last]), history.OK
		complete(p, last)
	}
	return pairs
}

// latest returns the first value of each state.
func latest(states [][]int64) (ever []int64) {
	for _, s := range states {
		ever = append(ever, s[:min(1, len(s))]...)
	}
	return ever
}

// TestEachGuaranteeIsJudgedAlone: a system that breaks some guarantees is found out, and never accused of breaking
// another one.
func TestEachGuaranteeIsJudgedAlone(t *testing.T) {
	if testing.Short() {
		t.Skip("checks thousands of random histories")
	}
	models := []string{"register", "cas-register", "register with delete", "cas-register with delete", "append", "set", "counter"}
	for _, model := range testtier.QuickSample(4, models) {
		model, deletes := strings.CutSuffix(model, " with delete")
		for _, breaks := range [][]consistency.Guarantee{
			nil, {consistency.ReadYourWrites}, {consistency.MonotonicReads}, {consistency.ReadYourWrites, consistency.MonotonicReads},
			{consistency.Durable}, {consistency.DefiniteErrors}, {consistency.Durable, consistency.ReadYourWrites},
		} {
			r := replicas{dice: dice{model: model, processes: 4, fails: 15, deletes: deletes}, breaks: breaks}
			rng, found := rand.New(rand.NewPCG(7, 7)), map[consistency.Guarantee]int{}
			histories, longest := 100, 50
			if model == "counter" {
				histories, longest = 30, 15 // without a fast algorithm
			}
			for i := range histories {
				r.ops, r.revisions = 5+rng.IntN(longest), i%2 == 0
				pairs := r.run(rng)
				v := check(t, checkerOf(t, model), pairs)
				if v.Validity != consistency.Invalid {
					continue
				}
				found[consistency.Linearizable]++
				for _, g := range weakerGuarantees {
					broken := slices.Contains(breaks, g) || g == consistency.Sequential &&
						(slices.Contains(breaks, consistency.ReadYourWrites) || slices.Contains(breaks, consistency.MonotonicReads))
					if v.Weaker[g] == consistency.Invalid {
						found[g]++
					}
					if v.Weaker[g] == consistency.Invalid && !broken || v.Weaker[g] == consistency.Unknown && model != "counter" {
						t.Fatalf("%s that breaks %q: %s is %s: %+v\n%s", model, breaks, g, v.Weaker[g], v.Anomalies, show(pairs))
					}
				}
				proves(t, checkerOf(t, model), v)
			}
			for _, g := range append(slices.Clone(breaks), consistency.Linearizable) {
				if found[g] < histories/10 && (model != "counter" || g == consistency.Linearizable) {
					t.Errorf("%s that breaks %q: %s was found broken %d times", model, breaks, g, found[g])
				}
			}
		}
	}
}
