package harness

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/contract/responses"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// load runs the workers. Each worker talks to one node and makes one call at a time. If a call ignores its deadline,
// the watchdog abandons it and starts a new goroutine for the worker. The old goroutine ends when its call returns.
type load struct {
	test     Test
	recorder *history.Recorder
	meter    *meter
	secrets  *secret.Redactor
	wire     *wiretap.Writer  // nil if the calls are not recorded
	accesses history.Accesses // only for the readers
	values   context.Context  // the parent of each call's context; it never ends
	stage    stage
	writes   *latestWrites // nil after the load
	pacer    *clusterPacer // nil after the load, or if the run has none
	arrivals *arrivals     // nil if the workers have timetables, or no rate
	bursts   *bursts       // nil if the load is even
	gate     *gate         // nil except in the load of an application, or one that waits for invariants

	random *toggle // nil except in the load of a scenario

	acknowledged *acknowledgements // nil after the load, or if no invariant uses them

	origin time.Time // time 0 of the history

	// extend, unless it is nil, delays the end of the load until it returns. It depends on successes.
	extend    func()
	successes *successes

	mu         sync.Mutex // guards the fields below, which the workers share
	calls      Generator
	rng        *rand.Rand // for the generator only, so that the n-th call depends on nothing else
	start      time.Time
	latestRead *Call // for the readers; nil until the generator has made one
	notMade    int   // calls that fell due while their worker waited for an answer

	hadFailures atomic.Bool // some call was not served

	stop    chan struct{} // closed when no new call may start
	ended   time.Time     // when stop was closed; valid once it is
	workers []*worker
	running sync.WaitGroup  // counts the workers that have calls left
	closing *sync.WaitGroup // counts those that are done and close their client, also for the final reads
}

// stage is the part of a run to which operations belong. The later stages are marked in the history, and not limited by Test.Rate.
type stage uint8

const (
	loadStage stage = iota
	recoveryStage
	finalStage
)

// worker makes calls on one node. Only its current goroutine uses process, timeout and rng.
type worker struct {
	id       int
	process  int // the process number in the history, which changes after each indeterminate operation
	node     Node
	timeout  time.Duration // of its next call
	rng      *rand.Rand    // for the worker's timetable and its pauses
	slot     int           // the next one of its timetable
	isReader bool          // see [Test].Readers
	current  Call          // the latest call that the generator gave it; guarded by load.mu

	lastBurst  int // the number of the latest burst that it has joined
	burstCalls int // that it still has to make in that burst

	// These are nil unless the worker makes the calls of a scenario's steps.
	steps       chan Call
	completions chan history.Op

	mu       sync.Mutex // guards the fields below, which the watchdog uses too
	call     int        // changes when a call starts and when it is abandoned
	open     history.Op // the invocation of the current call
	deadline time.Time  // of the current call; zero between calls
}

// begin registers a call with the watchdog and returns its number.
func (w *worker) begin(op history.Op, deadline time.Time) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.call++
	w.open, w.deadline = op, deadline
	return w.call
}

// end unregisters a call. It returns false if the call was abandoned.
func (w *worker) end(call int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.call != call {
		return false
	}
	w.deadline = time.Time{}
	return true
}

// expired abandons the current call if it is overdue, and returns its invocation.
func (w *worker) expired(now time.Time) (history.Op, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.deadline.IsZero() || now.Before(w.deadline.Add(Grace)) {
		return history.Op{}, false
	}
	w.call++
	w.deadline = time.Time{}
	return w.open, true
}

// Grace is how long after its deadline a call is abandoned.
const Grace = 500 * time.Millisecond

// Without a timetable, a worker pauses after several failed calls in a row. Without the pause, the client of a partitioned
// node would fill the history with thousands of failed calls.
const (
	backoffAfter = 3 // failed calls in a row
	backoffMin   = 5 * time.Millisecond
	backoffMax   = 25 * time.Millisecond
)

// newLoad returns the load of a run, with its workers spread over the nodes.
func newLoad(test Test, nodes []Node, recorder *history.Recorder, origin time.Time, meter *meter,
	calls Generator) *load {
	l := &load{
		test: test, recorder: recorder, meter: meter, calls: calls, origin: origin, values: context.Background(),
		rng: replay.Rand(test.Seed, streamLoad), stop: make(chan struct{}), closing: new(sync.WaitGroup),
	}
	if test.Readers { // creating a map draws a random number, which would change the history of every simulated seed
		l.accesses = consistency.AccessesOf(test.Workload.Checker)
	}
	_, dependsOnResponses := calls.(Observer)
	firstReader := max(len(nodes), test.Concurrency-len(nodes))
	for id := range test.Concurrency {
		l.workers = append(l.workers, &worker{
			id: id, process: id, node: nodes[id%len(nodes)], timeout: test.OpTimeout,
			rng: replay.Rand(test.Seed, streamWorker+uint64(id)), isReader: test.Readers && !dependsOnResponses && id >= firstReader,
		})
	}
	return l
}

// finalLoad returns the load for the final reads. l must have ended. Its workers open new connections, so they are new
// processes: a system may keep the guarantees of a session only as long as its connection.
func (l *load) finalLoad(final Generator) *load {
	next := &load{
		test: l.test, recorder: l.recorder, meter: l.meter, calls: final, origin: l.origin, stage: finalStage,
		secrets: l.secrets, wire: l.wire, values: l.values, rng: l.rng, stop: make(chan struct{}), closing: l.closing,
	}
	for _, w := range l.workers {
		next.workers = append(next.workers, &worker{
			id: w.id, process: w.process + l.test.Concurrency, node: w.node, timeout: w.timeout, rng: w.rng,
		})
	}
	return next
}

// run runs the workers until ctx ends or the generator has no more calls. When it returns, every call has returned or
// was abandoned.
func (l *load) run(ctx context.Context) {
	l.start = time.Now()
	for _, w := range l.workers {
		l.running.Add(1)
		go l.work(w, false)
	}
	var dispatching sync.WaitGroup
	if l.arrivals != nil {
		dispatching.Go(l.dispatch)
	}
	over := make(chan struct{})
	watched := make(chan struct{})
	go func() { defer close(watched); l.watchdog(over) }()
	done := make(chan struct{})
	go func() { l.running.Wait(); close(done) }()
	select {
	case <-ctx.Done():
		if l.extend != nil {
			l.extend()
		}
	case <-done:
	}
	l.ended = time.Now()
	close(l.stop)
	dispatching.Wait()
	<-done
	close(over)
	<-watched
}

// work makes calls until there are no more, or until one is abandoned. Unless it replaces a goroutine whose call was
// abandoned, it starts after a short random pause, so that the workers are not in step.
func (l *load) work(w *worker, replacement bool) {
	var client Client
	leave := func() {
		if client != nil {
			ctx, cancel := context.WithTimeout(context.Background(), Grace)
			old := client // if it hangs, the worker goes on with another one
			_ = contain.Do(ctx, 0, func(context.Context) error { return old.Close() })
			cancel()
		}
	}
	finish := func() {
		l.closing.Add(1)
		defer l.closing.Done()
		l.running.Done()
		leave()
	}
	if !replacement && w.steps == nil && !l.timed() && !l.sleep(time.Duration(w.rng.Int64N(int64(time.Millisecond)))) {
		finish()
		return
	}
	for failed := 0; ; {
		call, more := l.next(w)
		if !more {
			finish()
			return
		}
		op, abandoned := l.call(w, &client, call)
		if abandoned {
			leave()
			return // the replacement finishes
		}
		l.observe(w, op)
		if op.Type == history.Info {
			// the old connection may still deliver a late response, so the new process opens a new one
			w.process += l.test.Concurrency
			leave()
			client = nil
		}
		failed++
		if op.Answered() {
			failed = 0
		}
		if failed >= backoffAfter && w.steps == nil && !l.timed() && !l.sleep(backoff(w.rng)) {
			finish()
			return
		}
	}
}

func backoff(rng *rand.Rand) time.Duration {
	return backoffMin + time.Duration(rng.Int64N(int64(backoffMax-backoffMin)))
}

// timed reports whether the workers follow timetables.
func (l *load) timed() bool { return l.test.Rate > 0 && l.stage == loadStage }

// next waits until the next call is due and returns it. It returns false if there is none.
func (l *load) next(w *worker) (Call, bool) {
	if l.random != nil {
		return l.nextInScenario(w)
	}
	if !l.awaitTurn(w) || l.gate != nil && !l.passGate(w) {
		return Call{}, false
	}
	return l.nextOfGenerator(w)
}

func (l *load) nextOfGenerator(w *worker) (Call, bool) {
	select {
	case <-l.stop:
		return Call{}, false
	default:
	}
	call, more := l.generate(w)
	return call, more && (l.timed() || l.sleep(call.Pause))
}

// awaitTurn waits until the rate allows a worker's next call. It returns false if the load stops first.
func (l *load) awaitTurn(w *worker) bool {
	if l.arrivals != nil {
		return l.arrivals.await(w, l.stop)
	}
	if l.bursts != nil {
		return l.awaitBurstOrSlot(w)
	}
	return !l.timed() || l.sleep(time.Until(l.due(w)))
}

func (l *load) generate(w *worker) (call Call, more bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.isReader && l.latestRead != nil {
		w.current = *l.latestRead
		return w.current, true
	}

	w.current, more = l.calls.Next(Ask{Worker: w.id, Node: w.node.Name(), Now: time.Since(l.start), Rand: l.rng})
	if l.test.Readers && more && l.onlyReads(w.current) {
		l.latestRead = new(w.current)
	}
	return w.current, more
}

func (l *load) onlyReads(call Call) bool {
	invocation := history.Pair{F: call.F, Input: call.Value, Declared: l.accesses[call.F]}
	return invocation.OnlyReads()
}

// observe notes the completion of a worker's call, and passes it to the generator if that is an [Observer].
func (l *load) observe(w *worker, completion history.Op) {
	if !completion.WasServed() {
		l.hadFailures.Store(true)
	}
	if l.gate != nil {
		l.gate.release(w)
	}
	if l.writes != nil {
		l.writes.add(completion, w.current.Value)
	}
	if l.pacer != nil {
		l.pacer.observe(completion, w.current.Value)
	}
	if l.acknowledged != nil {
		l.acknowledged.add(completion, w.current.Value)
	}
	if l.successes != nil {
		l.successes.add(completion, w.current.Value)
	}
	if w.steps != nil {
		w.completions <- completion
	} else if observer, ok := l.calls.(Observer); ok {
		l.mu.Lock()
		defer l.mu.Unlock()
		observer.Observe(w.id, w.current, completion)
	}
}

// due returns when the next call of a worker is due. Each worker has a timetable of its own, with a call at a random time
// in the first half of each interval. The calls that fell due while it waited for an answer are not made.
func (l *load) due(w *worker) time.Time {
	free := time.Now()
	select {
	case <-l.stop:
		free = l.ended // nothing is due after the end
	default:
	}
	interval := float64(time.Second) * float64(l.test.Concurrency) / l.test.evenRate()
	first := float64(w.id) / float64(l.test.Concurrency) // so that the workers are not in step
	for missed := 0; ; missed++ {
		at := l.start.Add(time.Duration((first + float64(w.slot) + w.rng.Float64()/2) * interval))
		w.slot++
		if !at.Before(free) {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.notMade += missed
			return at
		}
	}
}

// sleep waits for d. It returns false if the load stops first.
func (l *load) sleep(d time.Duration) bool {
	if d <= 0 {
		return true
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-l.stop:
		return false
	}
}

// call makes one call, and records and returns its completion. It returns true if the call was abandoned meanwhile; its
// completion is then recorded already.
func (l *load) call(w *worker, client *Client, call Call) (history.Op, bool) {
	op := history.Op{
		Process: w.process, Type: history.Invoke, F: call.F, Key: call.Key, Value: call.Value,
		Node: w.node.Name(), Final: l.stage == finalStage, Recovery: l.stage == recoveryStage,
	}
	index, began := l.recorder.Invoke(op)
	l.meter.invoked(w.id)
	deadline := time.Now().Add(w.timeout)
	number := w.begin(op, deadline)

	ctx, cancel := context.WithDeadline(l.values, deadline)
	ctx, tape := wiretap.Start(ctx)
	var summary *responses.Summary
	if l.gate != nil {
		ctx, summary = responses.Collect(ctx)
	}
	result, err := l.invoke(ctx, w, client, call)
	cancel()
	if !w.end(number) {
		return history.Op{}, true
	}
	op.Type, op.Value, op.Revision = history.OK, result.Value, result.Revision
	if err != nil {
		op.Type, op.Value, op.Revision, op.Error = classify(err), call.Value, 0, l.secrets.Redact(err.Error())
		op.ConditionFailed, op.Aborted = errors.Is(err, ErrConditionFailed), errors.Is(err, ErrAborted)
		op.Abandoned = errors.Is(err, ErrAbandoned)
		op.Malformed = errors.Is(err, ErrMalformed) && !errors.Is(err, remedy.ErrLacksRule)
		op.RateLimited = errors.Is(err, ErrRateLimited)
		op.Pending = errors.Is(err, ErrPending)
	}
	if summary != nil {
		op.Form = l.secrets.Redact(string(summary.Form))
		op.Rejected = summary.IsRejection
		op.MatchedAtOnce = summary.MatchedAtOnce
	}
	_, ended := l.recorder.Complete(op)
	l.meter.completed(w.id, op, ended-began)
	if l.wire != nil {
		l.tap(index, tape, *client, &op)
	}
	if !op.Answered() && latency.TimedOut(&history.Pair{Call: began, Return: ended}, w.timeout) {
		l.extendTimeout(w)
	}
	return op, false
}

// generousTimeout is how far the timeout grows once the load is over, so that a slow response is not mistaken for none.
const generousTimeout = 10 * time.Second

// extendTimeout doubles the timeout of a worker whose call has timed out, if the load is over.
func (l *load) extendTimeout(w *worker) {
	if l.stage != loadStage {
		w.timeout = max(w.timeout, min(2*w.timeout, generousTimeout))
	}
}

// invoke makes the call, after connecting if necessary. If it cannot connect, the call certainly had no effect.
func (l *load) invoke(ctx context.Context, w *worker, client *Client, call Call) (result Result, err error) {
	defer contain.Recover(&err)
	if *client == nil {
		c, err := w.node.Dial(ctx)
		if err != nil {
			return Result{}, fmt.Errorf("%w: dial %s: %w", ErrNotApplied, w.node.Name(), err)
		}
		*client = c
	}
	return l.test.Workload.Invoke(ctx, *client, call)
}

func classify(err error) history.Type {
	if errors.Is(err, ErrNotApplied) {
		return history.Fail
	}
	return history.Info
}

// watchdog abandons calls that ignore their deadline, until over is closed.
func (l *load) watchdog(over <-chan struct{}) {
	ticker := time.NewTicker(Grace / 5)
	defer ticker.Stop()
	for {
		select {
		case <-over:
			return
		case <-ticker.C:
		}
		for _, w := range l.workers {
			if open, late := w.expired(time.Now()); late {
				l.abandon(w, open)
			}
		}
	}
}

// abandon records the current call of a worker as hung, and starts a new goroutine for the worker.
func (l *load) abandon(w *worker, op history.Op) {
	op.Type, op.Hung = history.Info, true
	op.Error = fmt.Sprintf("hung: the client had not returned %s after its %s timeout, so the operation was abandoned", Grace, w.timeout)
	l.extendTimeout(w)
	l.recorder.Complete(op)
	l.meter.completed(w.id, op, 0)
	l.observe(w, op)
	w.process += l.test.Concurrency
	go l.work(w, true)
}
