package workloads

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// firstFollowUp is how long after a write its key is read, unless another read has shown the write. The delay doubles each time.
const firstFollowUp = time.Second

// applicationCalls adapts the calls on registers, lists or sets to a [harness.Application]. Its keys are replaced within seconds, perhaps
// before a worker has applied their writes, so up to half of the reads follow up on writes that have not been seen.
type applicationCalls struct {
	calls harness.Generator
	ring  *keyring

	now        time.Duration
	unseen     []*unseenWrites // the oldest first
	followedUp bool            // with the latest read
}

// unseenWrites are the acknowledged writes of a key that no read has shown yet.
type unseenWrites struct {
	key    string
	values []int64
	delay  time.Duration
	due    time.Duration
}

// forApplication returns the calls unchanged if the load is that of a datastore.
func forApplication(load harness.Load, ring *keyring, calls harness.Generator) harness.Generator {
	if load.Application == nil {
		return calls
	}
	return &applicationCalls{calls: calls, ring: ring}
}

func (a *applicationCalls) Next(ask harness.Ask) (harness.Call, bool) {
	a.now = ask.Now
	call, more := a.calls.Next(ask)
	if call.F != read {
		return call, more
	}
	if a.followedUp {
		a.followedUp = false
		return call, more
	}

	// The latest writes come first, because they show whether the application works now.
	for _, u := range slices.Backward(a.unseen) {
		if u.due <= a.now {
			u.delay *= 2
			u.due = a.now + u.delay
			a.followedUp = true
			call.Key = u.key
			break
		}
	}
	return call, more
}

func (a *applicationCalls) Observe(worker int, call harness.Call, completion history.Op) {
	if observer, observes := a.calls.(harness.Observer); observes {
		observer.Observe(worker, call, completion)
	}

	value, isWrite := call.Value.(int64)
	switch {
	case completion.Type == history.Fail && completion.RateLimited && isWrite:
		// The setup of each key may count against the same limit, so rejected writes must not use up keys.
		a.ring.refund(call.Key)
	case completion.Type != history.OK:
	case isWrite:
		a.expect(call.Key, value)
	case call.F == read:
		a.saw(call.Key, completion.Value)
	}
}

func (a *applicationCalls) indexOf(key string) int {
	return slices.IndexFunc(a.unseen, func(u *unseenWrites) bool { return u.key == key })
}

func (a *applicationCalls) expect(key string, value int64) {
	at := a.indexOf(key)
	if at < 0 {
		at = len(a.unseen)
		a.unseen = append(a.unseen, &unseenWrites{key: key})
	}
	u := a.unseen[at]
	u.values = append(u.values, value)
	u.delay = firstFollowUp
	u.due = a.now + u.delay
}

func (a *applicationCalls) saw(key string, result any) {
	at := a.indexOf(key)
	if at < 0 {
		return
	}
	elements, _ := result.([]int64)
	current, _ := result.(int64) // of a register, in which it has replaced the earlier values

	u := a.unseen[at]
	u.values = slices.DeleteFunc(u.values, func(value int64) bool { return value <= current || slices.Contains(elements, value) })
	if len(u.values) == 0 {
		a.unseen = slices.Delete(a.unseen, at, at+1)
	}
}
