package workloads

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// LockClient acquires and releases locks by key. Each client is a holder of its own: a lock that one client acquired
// can't be released by another. A revision is the position in the system's own order at which the call was served, or 0
// if the system has none.
type LockClient interface {
	// Acquire takes the lock, or returns acquired = false at once if it is held, be it by this client. The token is a
	// fencing token: it is higher than those of all earlier holders. Workload "lock" ignores it.
	Acquire(ctx context.Context, key string) (token int64, acquired bool, revision int64, err error)
	// Release gives the lock back. If this client does not hold it, the error wraps harness.ErrConditionFailed.
	Release(ctx context.Context, key string) (revision int64, err error)
}

// Lock is the workload of locks. The history has acquire (its result is whether the process got the lock) and release.
//
// Each process makes another call before it releases a lock, so that two processes that hold the same lock are seen. An
// acquire whose response was lost may leave a lock taken for ever; new keys soon replace it.
func Lock() harness.Workload {
	return lockWorkload("lock", "acquire and release locks", false, lock.Checker(harness.Budget{}))
}

// FencedLock is the workload of locks with fencing tokens. The history has acquire (its result is the token, or false
// if the lock was held) and release.
func FencedLock() harness.Workload {
	return lockWorkload("fenced-lock", "acquire and release locks that return fencing tokens", true,
		fencedLock.Checker(harness.Budget{}))
}

func lockWorkload(name, doc string, fenced bool, checker harness.Checker) harness.Workload {
	datatype := "lock"
	if fenced {
		datatype = "fenced-lock"
	}
	return harness.Workload{
		Name:     name,
		Doc:      doc,
		Datatype: datatype,
		New:      newLock,
		Invoke:   invoker(invokeLock(fenced)),
		Accepts:  accepts[LockClient](name),
		Kinds:    []string{acquire, release},
		Contract: lockContract,
		Checker:  checker,
	}
}

func newLock(load harness.Load) (calls, final harness.Generator) {
	inUse := max(load.Workers, 5) // with fewer keys than workers, most locks would be held most of the time
	l := &lockCalls{ring: newKeyring(load, inUse, 100), asked: make(map[int][]string)}
	l.phase = asks * max(load.Workers, 1)
	return gen.Func(l.next), finalReads(l.ring, load, 1, func(number int) harness.Call {
		return harness.Call{F: acquire, Key: keyName(number)}
	})
}

// lockCalls is the state of a run's calls. Unlike in other workloads, they depend on which worker asks.
type lockCalls struct {
	ring  *keyring
	asked map[int][]string // by worker: the keys of the locks that it called acquire on and not yet release
	phase int              // how many calls the workers make before they turn from acquiring to releasing, or back
	made  int
}

// asks is how many locks a worker asks for before it releases the first. Meanwhile others ask for them, too: if the
// cluster forgot who holds a lock, one of them gets it.
const asks = 7

// next acquires and releases locks in waves, so that some faults find many locks held, and others find the latest ones
// released. Without the result of an acquire it can't know whether the process holds the lock: a release of a lock that
// is not held fails.
func (l *lockCalls) next(ask harness.Ask) (harness.Call, bool) {
	isReleasing := l.made/l.phase%2 == 1
	l.made++

	asked := l.asked[ask.Worker]
	switch {
	case isReleasing && len(asked) == 0: // this must fail, and leaves the locks free
		return harness.Call{F: release, Key: l.ring.pick(ask.Rand).name()}, true
	case isReleasing:
		// The newest goes first. A server that derives its state from the locks that are held then loses the most.
		l.asked[ask.Worker] = asked[:len(asked)-1]
		return harness.Call{F: release, Key: asked[len(asked)-1]}, true
	case len(asked) < asks:
		if key := l.ring.pick(ask.Rand).name(); !slices.Contains(asked, key) {
			l.asked[ask.Worker] = append(asked, key)
			return harness.Call{F: acquire, Key: key}, true
		}
	}
	l.asked[ask.Worker] = asked[1:]
	return harness.Call{F: release, Key: asked[0]}, true
}

func invokeLock(fenced bool) func(context.Context, LockClient, harness.Call) (harness.Result, error) {
	return func(ctx context.Context, client LockClient, call harness.Call) (harness.Result, error) {
		switch {
		case call.F == acquire && call.Value == nil:
			token, acquired, revision, err := client.Acquire(ctx, call.Key)
			if fenced && acquired {
				return answered(token, revision, err)
			}
			return answered(acquired, revision, err)
		case call.F == release && call.Value == nil:
			return done(client.Release(ctx, call.Key))
		}
		return harness.Result{}, badCall("lock", call)
	}
}

// lockOps returns the functions of a lock. answer says what Apply gets for what an acquire returned.
func lockOps(answer func(any) any) []linearizable.Op {
	return []linearizable.Op{
		{F: acquire, Answer: answer, IgnoresResult: true, Phrase: acquirePhrase},
		{F: release, Refuses: true, IgnoresResult: true, Phrase: releasePhrase},
	}
}

// lock is a mutex. Its state is the process that holds it, plus one.
var lock = linearizable.Datatype[int]{
	Name:      "lock",
	Doc:       "a lock per key; supports acquire (false if the lock is held) and release",
	Ops:       lockOps(withoutToken),
	ByProcess: true,
	Apply:     applyToLock,
	Without:   withoutTenures,
	Explain:   explainLock,
}

func applyToLock(holder int, op linearizable.Operation) (next int, ok bool) {
	switch me := op.Process + 1; {
	case op.Mismatch:
		return holder, holder != me
	case refused(&op):
		return holder, holder != 0
	case op.F == acquire && holder == 0:
		return me, true
	case op.F == release && holder == me:
		return 0, true
	}
	return holder, op.Pending
}

// refused reports whether the operation is an acquire that found the lock held.
func refused(op *linearizable.Operation) bool { return op.F == acquire && op.Output == false }

// fence is the state of a lock with fencing tokens.
type fence struct {
	holder int
	token  int64 // the last one that a completed acquire returned
}

// fencedLock is a lock whose acquire returns a token, which is higher than all before.
var fencedLock = linearizable.Datatype[fence]{
	Name:      "fenced-lock",
	Doc:       "a lock per key; supports acquire (returns an increasing fencing token) and release",
	Noun:      "lock",
	Ops:       lockOps(withToken),
	ByProcess: true,
	Init:      fence{token: math.MinInt64},
	Apply: func(now fence, op linearizable.Operation) (fence, bool) {
		holder, ok := applyToLock(now.holder, op)
		token, returned := op.Output.(int64)
		if !returned || op.F != acquire {
			return fence{holder, now.token}, ok
		}
		return fence{holder, token}, ok && token > now.token
	},
	Accepts: func(op linearizable.Operation) error {
		if _, token := op.Output.(int64); op.F == acquire && !op.Pending && !op.Failed && !token && !refused(&op) {
			return fmt.Errorf("expected an integer fencing token, got %s (for locks without tokens, use --model lock)",
				linearizable.Spell(op.Output))
		}
		return nil
	},
	Without: withoutTenures,
	Explain: explainFencedLock,
}

// tenure is a part of what a process did with a lock, before and after which it certainly does not hold it: an acquire
// and its release, or all that follows a pending operation.
type tenure struct {
	from, till int // invocation of the acquire, completion of the release
	pending    bool
	// attempt: it is a pending acquire, and the process did nothing after it. Only one attempt can have got the lock.
	attempt bool
}

// tenures returns the tenure that each operation belongs to, nil for one that changed nothing.
func tenures(ops []linearizable.Operation) []*tenure {
	of, current, last := make([]*tenure, len(ops)), map[int]*tenure{}, map[int]int{}
	for i := range ops {
		last[ops[i].Process] = i
	}
	for i := range ops {
		op := &ops[i]
		if refused(op) || op.Mismatch {
			continue
		}
		t, attempt := current[op.Process], op.F == acquire && op.Pending && last[op.Process] == i
		// A second release belongs to the tenure that the first one ended, so that a counterexample shows both.
		if t == nil || t.till != linearizable.Never && (op.F == acquire || op.Pending) || attempt {
			t = &tenure{from: op.Call, till: linearizable.Never, attempt: attempt}
			current[op.Process] = t
		}
		t.pending = t.pending || op.Pending
		if op.F == release && !t.pending {
			t.till = op.Return
		}
		of[i] = t
	}
	return of
}

// withoutTenures leaves out whole tenures, and the acquires that may have found the lock held because of one of them. For an attempt
// these stay if an earlier one does. They also go with the last tenures before them, which show that the lock was free.
func withoutTenures(ops []linearizable.Operation, gone []bool) []linearizable.Operation {
	of, marked := tenures(ops), map[*tenure]bool{}
	for i, t := range of {
		marked[t] = marked[t] || gone[i]
	}
	var missed []*tenure
	attempted := false
	for i, t := range of {
		switch {
		case t == nil || ops[i].F != acquire:
		case !marked[t]:
			attempted = attempted || t.attempt
		case !t.attempt || !attempted:
			missed = append(missed, t)
		}
	}
	var rest []linearizable.Operation
	for i, t := range of {
		op := &ops[i]
		if gone[i] || t != nil && marked[t] {
			continue
		}
		if refused(op) && len(missed) > 0 {
			since := lastAcquired(of, op)
			if slices.ContainsFunc(missed, func(t *tenure) bool { return t.from < op.Return && since < t.till }) {
				continue
			}
		}
		rest = append(rest, *op)
	}
	return rest
}

// lastAcquired returns when the last tenure began that was over before an operation; -1 if there is none.
func lastAcquired(tenures []*tenure, op *linearizable.Operation) int {
	last := -1
	for _, t := range tenures {
		if t != nil && t.till < op.Call {
			last = max(last, t.from)
		}
	}
	return last
}

// holding is an acquire with its release, nil if there is none.
type holding struct{ acquire, release *linearizable.Operation }

// began reports whether the process had the lock before the other released it.
func (h *holding) began(other *holding) bool {
	return other.release == nil || h.acquire.Precedes(other.release)
}

// holdings returns how processes held the lock, by the completion of the acquire, and a release that was answered
// wrongly: by a process that did not hold the lock, or that was told so although it did.
func holdings(ops []linearizable.Operation) (all []*holding, wrong *linearizable.Operation) {
	current := map[int]*holding{}
	for i := range ops {
		switch op := &ops[i]; {
		case op.F == acquire && !op.Pending && !refused(op):
			current[op.Process] = &holding{acquire: op}
			all = append(all, current[op.Process])
		case op.F == acquire:
		case op.Mismatch:
			if current[op.Process] != nil && wrong == nil {
				wrong = op
			}
		case current[op.Process] != nil:
			current[op.Process].release = op
			current[op.Process] = nil
		case !op.Pending && wrong == nil:
			wrong = op
		}
	}
	slices.SortFunc(all, func(a, b *holding) int { return cmp.Compare(a.acquire.Return, b.acquire.Return) })
	return all, wrong
}

func explainLock(c linearizable.Counterexample) (anomaly, sentence string) {
	all, wrong := holdings(c.Ops)
	switch {
	case wrong != nil && wrong.Mismatch:
		return linearizable.LostLock, fmt.Sprintf("Process %d lost a lock that it held. %s, although it had acquired the lock and "+
			"had not released it.", wrong.Process, begin(wrong))
	case wrong != nil:
		return linearizable.UnheldRelease, fmt.Sprintf("Process %d released a lock that it did not hold. %s.", wrong.Process, begin(wrong))
	}
	for i, b := range all {
		for _, a := range all[:i] {
			if a.began(b) && b.began(a) {
				what := fmt.Sprintf("Processes %d and %d held the lock at the same time", a.acquire.Process, b.acquire.Process)
				if a.acquire.Process == b.acquire.Process {
					what = fmt.Sprintf("Process %d acquired a lock that it already held", a.acquire.Process)
				}
				return linearizable.SplitLock, fmt.Sprintf("%s. %s, and had not released it when %s.", what, begin(a.acquire), b.acquire)
			}
		}
	}
	return linearizable.NonLinearizable, explainRefusal(c.Ops, all)
}

// explainRefusal explains an acquire that found the lock held after every holder had released it, or returns "".
func explainRefusal(ops []linearizable.Operation, holdings []*holding) string {
	at := slices.IndexFunc(ops, func(op linearizable.Operation) bool { return refused(&op) })
	if at < 0 || slices.ContainsFunc(ops, func(op linearizable.Operation) bool { return op.Pending }) {
		return ""
	}
	refusal := &ops[at]

	var released *linearizable.Operation
	for _, h := range holdings {
		if h.release == nil || !h.release.Precedes(refusal) {
			return ""
		}
		released = h.release
	}
	if released == nil {
		return fmt.Sprintf("%s, although no process had acquired it.", begin(refusal))
	}
	return fmt.Sprintf("%s, %s. No process had acquired the lock since that release.", begin(refusal), refusal.After(released))
}

func explainFencedLock(c linearizable.Counterexample) (anomaly, sentence string) {
	if anomaly, sentence = explainLock(c); anomaly != linearizable.NonLinearizable {
		return anomaly, sentence
	}
	all, _ := holdings(c.Ops)
	for _, a := range all {
		for _, b := range all {
			earlier, _ := a.acquire.Output.(int64)
			token, _ := b.acquire.Output.(int64)
			if a != b && a.began(b) && token <= earlier {
				return linearizable.TokenNotIncreasing, fmt.Sprintf("Fencing token %d was issued after token %d. %s, and later %s.",
					token, earlier, begin(a.acquire), b.acquire)
			}
		}
	}
	return anomaly, sentence
}
