package workloads

import (
	"context"
	"math"
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/checkers/lease"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// RenewingClient is a [LeaseClient] that can keep a lock for longer than one lease.
type RenewingClient interface {
	LeaseClient
	// RenewLease starts the lease of the lock again, with the length that it was taken for. If this client no longer holds the lock,
	// the error wraps harness.ErrConditionFailed.
	RenewLease(ctx context.Context, key string, length time.Duration) error
}

// RenewedLease is [Lease] with renew. A holder renews its lease a few times, some of them just before or after it expires.
func RenewedLease() harness.Workload {
	const name = "renewed-lease"
	return harness.Workload{
		Name:    name,
		Doc:     "like lease, but holders renew their leases, sometimes too late",
		Details: "A successful renewal claims that the client has held the lock all along.",
		New:     newRenewedLease,
		Invoke: invoker(func(ctx context.Context, client RenewingClient, call harness.Call) (harness.Result, error) {
			if ms, isLength := call.Value.(int64); call.F == lease.Renew && isLength {
				return done(0, client.RenewLease(ctx, call.Key, time.Duration(ms)*time.Millisecond))
			}
			return invokeLease(ctx, client, call)
		}),
		Accepts: accepts[RenewingClient](name),
		Kinds:   []string{lease.Acquire, lease.Renew, lease.Release},
		Checker: lease.Checker(),
		MinRate: leaseRate,
	}
}

// renewingCalls generates the load of [RenewedLease].
type renewingCalls struct {
	ring    *keyring
	holders map[int]*leaseHolder // by worker
}

type leaseHolder struct {
	key     string
	since   time.Duration // when it asked for the lease or its last renewal
	renewAt time.Duration // 0 until it has been chosen
}

// idleKey is a lock that nobody takes. A holder releases it while it waits, because a fixed rate does not let a worker pause.
const idleKey = "idle"

func newRenewedLease(load harness.Load) (calls, final harness.Generator) {
	// With half as many locks as workers, the others keep asking for locks that are held.
	c := &renewingCalls{ring: newKeyring(load, max(load.Workers/2, 1), math.MaxInt32), holders: map[int]*leaseHolder{}}
	return c, finalReads(c.ring, load, 1, takeLease)
}

func (c *renewingCalls) Next(ask harness.Ask) (harness.Call, bool) {
	h := c.holders[ask.Worker]
	if h != nil && h.renewAt == 0 {
		switch ask.Rand.IntN(8) {
		case 0: // it abandons its lock by asking for another
			h = nil
		case 1, 2:
			return harness.Call{F: lease.Release, Key: h.key}, true
		default:
			h.renewAt = h.since + renewalDelay(ask.Rand)
		}
	}

	switch {
	case h == nil:
		call := takeLease(c.ring.pick(ask.Rand).number)
		c.holders[ask.Worker] = &leaseHolder{key: call.Key, since: ask.Now}
		return call, true
	case ask.Now < h.renewAt:
		return harness.Call{F: lease.Release, Key: idleKey, Pause: min(h.renewAt-ask.Now, leaseLength/10)}, true
	}
	*h = leaseHolder{key: h.key, since: ask.Now}
	return harness.Call{F: lease.Renew, Key: h.key, Value: leaseLength.Milliseconds()}, true
}

// renewalDelay is mostly negligible. Otherwise it makes the renewal race with the revocation of the lease.
func renewalDelay(rng *rand.Rand) time.Duration {
	if rng.IntN(6) > 0 {
		return 1
	}
	return time.Duration((0.9 + 0.4*rng.Float64()) * float64(leaseLength))
}

// Observe forgets a lock that the worker has not got, or no longer has. After an indeterminate call, the worker has a new client.
func (c *renewingCalls) Observe(worker int, call harness.Call, completion history.Op) {
	stillHolds := completion.Type == history.OK && call.F != lease.Release && completion.Value != false
	if call.Key == idleKey {
		stillHolds = completion.Type != history.Info
	}
	if !stillHolds {
		delete(c.holders, worker)
	}
}
