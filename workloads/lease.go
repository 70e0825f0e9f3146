package workloads

import (
	"context"
	"math"
	"time"

	"github.com/capsize-dev/capsize/checkers/lease"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// LeaseClient takes locks that end by themselves. It holds one at a time: if it asks for another or is closed, it
// falls silent about the one before, like a holder that has died, and must not release it.
type LeaseClient interface {
	// Lease takes the lock for at least this long, or returns acquired = false at once if it is held. The token is
	// higher than those of all earlier holders.
	Lease(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error)
	// EndLease gives the lock back. It asks the server also if it did not get the lock, so that an outage shows. If
	// this client does not hold it, the error wraps harness.ErrConditionFailed.
	EndLease(ctx context.Context, key string) error
}

const (
	leaseLength = 3 * time.Second
	// oneDies is of how many holders one never releases its lock. So about half of the locks are held at any time.
	oneDies = 15
	// leaseRate lets a client release or renew its lock before the lease has expired.
	leaseRate = 1
)

// Lease is the workload of locks whose leases end by time. Its history is that of package lease. The keys stay the
// same, so that a lock that never ends is seen.
func Lease() harness.Workload {
	return harness.Workload{
		Name: "lease",
		Doc:  "acquire locks with a 3 s lease, then release them or let them expire",
		Details: "A lease is valid until its release begins, or for 99% of its duration from when the request was sent. A run " +
			"without contention or expiries is inconclusive.",
		New:     newLease,
		Invoke:  invoker(invokeLease),
		Accepts: accepts[LeaseClient]("lease"),
		Kinds:   []string{lease.Acquire, lease.Release},
		Checker: lease.Checker(),
		MinRate: leaseRate,
	}
}

func newLease(load harness.Load) (calls, final harness.Generator) {
	ring := newKeyring(load, max(load.Workers, 5), math.MaxInt32)
	asked := map[int]string{} // by worker
	return gen.Func(func(ask harness.Ask) (harness.Call, bool) {
		if key := asked[ask.Worker]; key != "" && ask.Rand.IntN(oneDies) > 0 {
			delete(asked, ask.Worker)
			return harness.Call{F: lease.Release, Key: key}, true
		}
		call := takeLease(ring.pick(ask.Rand).number)
		asked[ask.Worker] = call.Key
		return call, true
	}), finalReads(ring, load, 1, takeLease)
}

func takeLease(number int) harness.Call {
	return harness.Call{F: lease.Acquire, Key: keyName(number), Value: leaseLength.Milliseconds()}
}

func invokeLease(ctx context.Context, client LeaseClient, call harness.Call) (harness.Result, error) {
	ms, isLength := call.Value.(int64)
	switch {
	case call.F == lease.Acquire && isLength:
		token, acquired, err := client.Lease(ctx, call.Key, time.Duration(ms)*time.Millisecond)
		if acquired {
			return answered(token, 0, err)
		}
		return answered(false, 0, err)
	case call.F == lease.Release && call.Value == nil:
		return done(0, client.EndLease(ctx, call.Key))
	}
	return harness.Result{}, badCall("lease", call)
}
