package plans_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/nemesis"
)

// randomDuration returns up to 80 ms, 2 s or 30 s, so that faults are shorter than any rounding and longer than the run.
func randomDuration(rng *rand.Rand) time.Duration {
	limit := []int{80, 2000, 30_000}[rng.IntN(3)]
	return time.Duration(1+rng.IntN(limit)) * time.Millisecond
}

func randomPlan(rng *rand.Rand) plans.Plan {
	p := plans.Plan{
		Target: "db", Nemesis: "none", Nodes: 5, Concurrency: "2n", Keys: rng.IntN(4), Seed: new(uint64(1)), TimeLimit: randomDuration(rng),
		Runtime: []string{harness.LocalRuntime, harness.VirtualRuntime}[rng.IntN(2)],
		Regions: []string{"", "2+2+1:70ms"}[rng.IntN(2)],
	}

	var free [2]time.Duration // by lane
	for i := range rng.IntN(6) {
		line := nemesis.Line{Fault: []string{"kill:one", "pause:n4", "partition:leader"}[rng.IntN(3)], Lane: rng.IntN(len(free))}
		line.At = free[line.Lane] + randomDuration(rng)
		line.For = randomDuration(rng)
		if i > 0 && rng.IntN(4) == 0 {
			line.When = "1s after " + p.Schedule[i-1].Fault + " ends"
		}
		free[line.Lane] = line.At + line.For
		p.Nemesis = ""
		p.Schedule = append(p.Schedule, line)
	}
	rng.Shuffle(len(p.Schedule), func(i, j int) { p.Schedule[i], p.Schedule[j] = p.Schedule[j], p.Schedule[i] })
	return p
}

func checkSmaller(smaller, original plans.Plan) error {
	if smaller.TimeLimit <= 0 || smaller.TimeLimit > original.TimeLimit { // zero would mean the default
		return fmt.Errorf("the time limit is %v", smaller.TimeLimit)
	}
	if smaller.Nodes < 4 && slices.ContainsFunc(smaller.Schedule, func(l nemesis.Line) bool { return strings.HasSuffix(l.Fault, "n4") }) {
		return fmt.Errorf("a fault names n4, but there are %d nodes", smaller.Nodes)
	}
	test, _, _, err := testParts.Resolve(smaller)
	if err != nil {
		return err
	}
	_, err = harness.Plan(test)
	return err
}

func TestEverySmallerPlanIsValid(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 100 {
		p := randomPlan(rng)
		wrong := record.OpResult{CallMS: float64(randomDuration(rng).Milliseconds())}
		candidates := slices.Concat(
			p.Smaller(),
			p.Boldest(harness.Results{}),
			p.Boldest(harness.Results{Findings: []harness.Finding{{Name: "crash"}}}),
			p.Boldest(harness.Results{Findings: []harness.Finding{{Ops: []record.OpResult{wrong}}}}),
		)

		for steps := 0; len(candidates) > 0; steps++ {
			for _, smaller := range candidates {
				if err := checkSmaller(smaller.Plan, p); err != nil {
					t.Fatalf("%s: %v\n%s\nfrom\n%s", smaller.How, err, smaller.Text(), p.Text())
				}
			}
			if steps > 200 {
				t.Fatalf("shrinking does not end:\n%s", p.Text())
			}
			p = candidates[rng.IntN(len(candidates))].Plan
			candidates = p.Smaller()
		}
	}
}

func TestAShorterFaultSavesOnlyItsTimeWithinTheRun(t *testing.T) {
	for limit, want := range map[time.Duration]time.Duration{4: 4, 15: 11, 30: 20} {
		p := parsed(t, "schedule: [{at: 1s, for: 20s, fault: kill}]")
		p.TimeLimit = limit * time.Second
		all := p.Smaller()
		i := slices.IndexFunc(all, func(s plans.Smaller) bool { return strings.HasPrefix(s.How, "kill for") })
		if got := all[i].TimeLimit; got != want*time.Second {
			t.Errorf("halving the fault shortens a run of %v to %v, want %v", p.TimeLimit, got, want*time.Second)
		}
	}
}
