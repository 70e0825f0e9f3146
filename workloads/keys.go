package workloads

import (
	"cmp"
	"fmt"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
)

// keyring hands out keys k0, k1, … A fixed number of them is in use at once, and each is replaced after a fixed number
// of calls. The first keys get fewer calls, each another number, so that there are young and old keys at any moment.
type keyring struct {
	life int // calls of a key
	keys []*key
	next int // number of the next key

	// isLoadOver is nil if the keys stay in use after the load, or once they have been retired.
	isLoadOver func() bool
	// heals is nil if the keys stay in use after a heal. healed is its latest result.
	heals  func() int
	healed int
}

// key is a key in use.
type key struct {
	number int
	left   int     // calls until it is replaced
	recent []int64 // of a register: values it may hold now, the likeliest first
	length int     // of a queue: how many values it holds if every call succeeded
}

// newKeyring returns a ring with as many keys in use at once as the user wants, or else the workload's own choice.
func newKeyring(load harness.Load, ownChoice, life int) *keyring {
	return &keyring{life: life, keys: make([]*key, max(cmp.Or(load.Keys, ownChoice), 1))}
}

// The highest numbers of operations per key that a swarm chooses. With them, the first keys outlast most runs of a swarm.
const (
	maxRegisterLife = 10_000
	// maxCollectionLife is lower because each read returns, or depends on, all earlier writes to its key.
	maxCollectionLife = 1500
)

// newVariableKeyring is newKeyring for a workload that sets MaxOpsPerKey: the run may override the life of its keys.
func newVariableKeyring(load harness.Load, ownChoice, life int) *keyring {
	return newKeyring(load, ownChoice, cmp.Or(load.OpsPerKey, life))
}

// retiringAfter makes the ring replace all of its keys when the load has ended. It is for keys whose writes replace each other: see
// [harness.Load].IsOver.
func (r *keyring) retiringAfter(load harness.Load) *keyring {
	r.isLoadOver = load.IsOver
	return r
}

// retiringAtHeals makes the ring replace all of its keys after each heal: see [harness.ApplicationLoad].Heals.
func (r *keyring) retiringAtHeals(load *harness.ApplicationLoad) *keyring {
	r.heals = load.Heals
	return r
}

// refund lets a key have one more call, if it is still in use.
func (r *keyring) refund(name string) {
	for _, k := range r.keys {
		if k != nil && k.name() == name {
			k.left++
		}
	}
}

// pick chooses a key for a call.
func (r *keyring) pick(rng *rand.Rand) *key { return r.use(rng.IntN(len(r.keys))) }

// favour is pick with favourites: the first keys get most calls and are soon replaced, the last ones live long.
func (r *keyring) favour(rng *rand.Rand) *key { return r.use(rng.IntN(1 + rng.IntN(len(r.keys)))) }

// use returns a key for a call, a new one if the old one has had all of its calls.
func (r *keyring) use(i int) *key {
	if r.isLoadOver != nil && r.isLoadOver() {
		r.isLoadOver = nil
		clear(r.keys)
	}
	if r.heals != nil && r.heals() > r.healed {
		r.healed = r.heals()
		clear(r.keys)
	}

	k := r.keys[i]
	switch {
	case k == nil:
		k = &key{number: r.next, left: max(r.life*(i+1)/len(r.keys), 1)}
	case k.left == 0:
		k = &key{number: r.next, left: r.life}
	}
	if k != r.keys[i] {
		r.keys[i] = k
		r.next++
	}
	k.left--
	return k
}

// latest returns the numbers of up to limit keys: those in use, then the youngest of the others. The rest are older.
func (r *keyring) latest(limit int) (latest, older []int) {
	inUse := make(map[int]bool)
	var numbers []int
	for _, k := range r.keys {
		if k != nil {
			inUse[k.number] = true
			numbers = append(numbers, k.number)
		}
	}
	for n := r.next - 1; n >= 0; n-- {
		if !inUse[n] {
			numbers = append(numbers, n)
		}
	}
	for i, n := range numbers {
		if i < limit {
			latest = append(latest, n)
		} else {
			older = append(older, n)
		}
	}
	return latest, older
}

func keyName(number int) string { return fmt.Sprintf("k%d", number) }

func (k *key) name() string { return keyName(k.number) }

// remember notes that the key most likely holds this value now.
func (k *key) remember(value int64) {
	const depth = 6
	if len(k.recent) < depth {
		k.recent = append(k.recent, 0)
	}
	copy(k.recent[1:], k.recent)
	k.recent[0] = value
}
