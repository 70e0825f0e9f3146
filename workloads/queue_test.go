package workloads

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestEveryQueueOfTheLoadIsPrecreated(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		load := harness.Load{Keys: rng.IntN(12)}
		operations := rng.IntN(2000)
		created := Queue().Precreate(load, operations)

		calls, _ := Queue().New(load)
		for range operations {
			call, _ := calls.Next(harness.Ask{Rand: rng})
			if !slices.ContainsFunc(created, func(c harness.Call) bool { return c.Key == call.Key }) {
				t.Fatalf("seed %d: %s is not among the %d queues for %d operations", seed, call.Key, len(created), operations)
			}
		}
	}
}
