package workloads

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

const (
	// rivalsPerKey go to different nodes, so one of them reaches a node that is not paused.
	rivalsPerKey = 2
	// rivalDelay is as late as a write can still finish within a default pause.
	rivalDelay = pacing.LongOutage - 1500*time.Millisecond
)

// rivalWrites returns to each key on which a write's outcome is unknown. That write may belong to a paused replica, which holds a lock and
// will store an old copy of the key when it resumes. That loses data only if a rival has written after the lock's expiry, and by then the
// load has moved on to other keys.
type rivalWrites struct {
	calls harness.Generator
	ring  *keyring

	healed    int                   // the number of heals at the latest call
	invoked   map[int]time.Duration // the latest call of each worker since the last heal
	contested map[string]bool       // by key
	waiting   []*contest
}

// contest is a key that has not had all of its rivals.
type contest struct {
	key   string
	due   time.Duration
	nodes []string // that have had one
}

// withRivals redirects some writes to lists or sets, if the application has replicas and its pages have room. The ring must be unused.
func withRivals(load harness.Load, ring *keyring, calls harness.Generator) harness.Generator {
	if len(load.Nodes) < rivalsPerKey || ring.life < 2*rivalsPerKey {
		return calls
	}
	ring.life -= rivalsPerKey
	ring.retiringAtHeals(load.Application) // the next fault needs keys that have not had their rivals
	return &rivalWrites{calls: calls, ring: ring, invoked: map[int]time.Duration{}, contested: map[string]bool{}}
}

func (r *rivalWrites) Next(ask harness.Ask) (harness.Call, bool) {
	call, more := r.calls.Next(ask) // this updates the ring's count of heals

	// Nothing is paused after a heal. A late rival could itself be caught by the next pause, on a key that has no room for more.
	if r.ring.healed > r.healed {
		r.healed = r.ring.healed
		r.waiting = nil
		clear(r.invoked)
	}

	r.invoked[ask.Worker] = ask.Now
	at := slices.IndexFunc(r.waiting, func(c *contest) bool { return c.due <= ask.Now && !slices.Contains(c.nodes, ask.Node) })
	if at < 0 || call.F == read {
		return call, more
	}

	c := r.waiting[at]
	c.nodes = append(c.nodes, ask.Node)
	if len(c.nodes) == rivalsPerKey {
		r.waiting = slices.Delete(r.waiting, at, at+1)
	}
	r.ring.refund(call.Key)
	call.Key = c.key
	return call, more
}

func (r *rivalWrites) Observe(worker int, call harness.Call, completion history.Op) {
	invoked, isSinceHeal := r.invoked[worker]
	if !isSinceHeal || call.F == read || completion.Type != history.Info || r.contested[call.Key] {
		return
	}
	r.contested[call.Key] = true
	r.waiting = append(r.waiting, &contest{key: call.Key, due: invoked + rivalDelay})
}
