package nemesis

import (
	"cmp"
	"math"
	"math/rand/v2"
	"strconv"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
)

// This file chooses the data of a search's run: how many keys it has, how long a key is used, and how large its values
// are.

// dataStream keeps these choices apart from the others, so that they do not change the faults, the load or the cluster of a seed.
const dataStream = 2

// In these lists, 0 keeps the default.
var (
	// keyCounts are keys in use at once. On few, clients contend. Many keep writes that no later one has replaced.
	keyCounts = []int{0, 0, 2, 16}
	// keyLifetimes are operations per key. The workload's MaxOpsPerKey limits them.
	keyLifetimes = []int{0, 0, 0, 8, 30, 500, math.MaxInt, math.MaxInt}
	// valueSizes are in bytes, in ascending order. The values of the last two cross the boundaries of 4 KiB pages.
	valueSizes = []int{0, 0, 0, 0, 200, 2000, 6000, 16384}
)

// These limits keep large values from making a run slow, or from filling a server's disk or memory.
const (
	maxLoadBytes = 64 << 20 // if each operation carried a value
	maxLiveBytes = 1 << 20  // if each key held one value; a server may copy them all into every snapshot
)

// drawData adds the number of keys and the parameters of the data to a test, which must have its tuning, its rate and
// its time limit.
func drawData(test *harness.Test) {
	rng := rand.New(rand.NewPCG(test.Seed, dataStream))
	lifetime := min(draw(rng, keyLifetimes), test.Workload.MaxOpsPerKey)
	sizes := valueSizes[:1+rng.IntN(len(valueSizes))]

	about := harness.AboutOf(test.Target)
	if about.Application != nil {
		return
	}
	if keys := draw(rng, keyCounts); test.Workload.MaxOpsPerKey > 0 { // the keys of other workloads are not alike
		test.Keys = cmp.Or(test.Keys, keys)
	}
	if lifetime > 0 {
		test.Tuning[plankey.OpsPerKey] = strconv.Itoa(lifetime)
	}

	// A user's own server may speak a datastore's protocol, and still accept only numbers.
	if about.Command != "" || !padding.IsSupported(about.Client, test.Workload.Datatype) {
		return
	}
	if size := largestAffordable(sizes, test.Rate*test.TimeLimit.Seconds(), lifetime); size > 0 {
		test.Tuning[plankey.ValueSize] = strconv.Itoa(size)
	}
}

// largestAffordable returns the last of the sizes with which a number of operations stay within the limits, or 0.
func largestAffordable(sizes []int, operations float64, lifetime int) (largest int) {
	keys := 0.0
	if lifetime > 0 {
		keys = operations / float64(lifetime)
	}
	for _, size := range sizes {
		if operations*float64(size) <= maxLoadBytes && keys*float64(size) <= maxLiveBytes {
			largest = size
		}
	}
	return largest
}
