package workloads

import (
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// The roles of a node's workers, by their position on that node. The first worker and all further ones write. Subscribers never do,
// because an indeterminate write would cost them their client, and the subscription with it.
const (
	tailer = iota + 1 // keeps one subscription, and resumes after its last record if that breaks
	hopper            // subscribes again and again: at the oldest offset, at a recent one, or at the next one
	waiter            // subscribes at an offset that does not exist yet

	subscribersPerNode = waiter
)

const (
	pollLimit      = 1000                  // records
	shortPollLimit = 50                    // for subscribers that only look at the start of each subscription
	pollInterval   = 50 * time.Millisecond // without it, each delivery would be an operation

	hopTimeout = 500 * time.Millisecond // how long the hopper waits for a first record
	waitAhead  = 2 * time.Second        // how soon the log should reach the waiter's offset
	// The waiter stays after the log has passed its offset, because its node may lag. It also leaves if the log never gets there.
	minWait = waitAhead + time.Second
	maxWait = 10 * time.Second

	recentOffsets = 100 // among which the hopper chooses
	// usualLiveValues is the number of undeleted values at which a write is as likely to be a delete as an append.
	usualLiveValues = 8
	maxOffset       = 1<<53 - 1
)

// logCalls generates the load of [Log] and [Watch]. It learns offsets from the responses.
type logCalls struct {
	nodes, workers int
	deletes        bool
	transacts      bool // it writes with append-all
	logs           []*logState
	clients        map[int]*logWorker
	appended       int64 // the last value; the next one is new to the run
	now            time.Duration
}

// logState is what the acknowledged writes have shown about one log.
type logState struct {
	key    string
	writes int // that may have taken effect
	oldest int64
	head   int64   // the highest offset
	recent []int64 // offsets
	live   []int64 // values that have not been deleted, the oldest first

	// The first acknowledged write, from which the growth of the offsets is measured.
	firstOffset int64
	firstAt     time.Duration
}

// logWorker is the state of a worker's client.
type logWorker struct {
	log    *logState // of its latest call
	failed bool      // its latest call

	open      bool          // it has a subscription
	since     time.Duration // when it last asked for one
	next      int64         // the offset after the last record that it got, or else the start
	polled    bool          // since it subscribed
	delivered bool          // any record, since it subscribed
	backlog   bool          // its latest poll was full, and had new records
}

func newLogCalls(load harness.Load, deletes bool) *logCalls {
	l := &logCalls{nodes: max(len(load.Nodes), 1), workers: max(load.Workers, 1), deletes: deletes, clients: map[int]*logWorker{}}
	for number := range max(load.Keys, 1) {
		l.logs = append(l.logs, &logState{key: keyName(number), oldest: 1})
	}
	return l
}

func (l *logCalls) Next(ask harness.Ask) (harness.Call, bool) {
	l.now = ask.Now
	w := l.clients[ask.Worker]
	if w == nil {
		w = &logWorker{}
		l.clients[ask.Worker] = w
	}

	switch ask.Worker / l.nodes {
	case tailer:
		return l.tail(w, ask), true
	case hopper:
		return l.hop(w, ask), true
	case waiter:
		return l.wait(w, ask), true
	default:
		return l.write(w, ask.Rand), true
	}
}

func (l *logCalls) pick(rng *rand.Rand) *logState { return l.logs[rng.IntN(len(l.logs))] }

// write appends, or deletes the oldest value. So few values are live, and a compaction often falls between a value's append and its
// delete. After a failure it appends, because an outage would otherwise use up the live values on deletes that fail.
func (l *logCalls) write(w *logWorker, rng *rand.Rand) harness.Call {
	if l.transacts {
		return l.appendAll(rng)
	}
	w.log = l.pick(rng)
	live := w.log.live
	if !l.deletes || w.failed || rng.IntN(len(live)+usualLiveValues) >= len(live) {
		return l.appendTo(w.log)
	}
	w.log.live = live[1:]
	return harness.Call{F: logs.Delete, Key: w.log.key, Value: live[0]}
}

func (l *logCalls) appendTo(log *logState) harness.Call {
	l.appended++
	return harness.Call{F: logs.Append, Key: log.key, Value: l.appended}
}

func (l *logCalls) tail(w *logWorker, ask harness.Ask) harness.Call {
	if w.open {
		return w.poll(pollLimit)
	}
	if w.log == nil {
		log := l.logs[ask.Worker%l.nodes%len(l.logs)]
		return w.subscribe(log, log.oldest, ask.Now)
	}
	return w.subscribe(w.log, w.next, ask.Now)
}

func (l *logCalls) hop(w *logWorker, ask harness.Ask) harness.Call {
	if w.open && !w.delivered && (!w.polled || ask.Now-w.since < hopTimeout) {
		return w.poll(shortPollLimit)
	}

	// The oldest offset gets half of the subscriptions: after a compaction, they start right at its boundary.
	log := l.pick(ask.Rand)
	from := log.oldest
	switch where := ask.Rand.IntN(4); {
	case where == 0:
		from = log.head + 1
	case where == 1 && len(log.recent) > 0:
		from = log.recent[ask.Rand.IntN(len(log.recent))]
	}
	return w.subscribe(log, from, ask.Now)
}

func (l *logCalls) wait(w *logWorker, ask harness.Ask) harness.Call {
	if w.open && !w.delivered {
		timeout := maxWait
		if w.log.head >= w.next {
			timeout = minWait
		}
		if !w.polled || ask.Now-w.since < timeout {
			return w.poll(shortPollLimit)
		}
	}
	log := l.pick(ask.Rand)
	return w.subscribe(log, log.futureOffset(ask.Now), ask.Now)
}

// futureOffset returns an offset that the log will reach in about waitAhead, and that the next write will not get.
func (s *logState) futureOffset(now time.Duration) int64 {
	perSecond := float64(s.head-s.firstOffset) / max(now-s.firstAt, time.Second).Seconds()
	return s.head + 2 + int64(perSecond*waitAhead.Seconds())
}

func (w *logWorker) subscribe(log *logState, from int64, now time.Duration) harness.Call {
	call := harness.Call{F: logs.Subscribe, Key: log.key, Value: min(from, maxOffset)}
	if w.failed {
		call.Pause = pollInterval
	}
	*w = logWorker{log: log, since: now, next: from}
	return call
}

func (w *logWorker) poll(limit int64) harness.Call {
	call := harness.Call{F: logs.Poll, Key: w.log.key, Value: limit}
	if !w.backlog {
		call.Pause = pollInterval
	}
	return call
}

func (l *logCalls) Observe(worker int, call harness.Call, completion history.Op) {
	w := l.clients[worker]
	w.observe(call, completion)
	if call.F == logs.AppendAll && completion.Type != history.Fail {
		l.observeAppendAll(call, completion)
	}
	if call.F != logs.Append && call.F != logs.Delete || completion.Type == history.Fail {
		return
	}

	w.log.writes++
	if offset, ok := completion.Value.(int64); ok && completion.Type == history.OK {
		w.log.acknowledge(offset, l.now)
		if l.deletes && call.F == logs.Append {
			w.log.live = append(w.log.live, call.Value.(int64))
		}
	}
}

func (s *logState) acknowledge(offset int64, now time.Duration) {
	offset = min(max(offset, 0), maxOffset)
	if len(s.recent) == 0 {
		s.firstOffset = offset
		s.firstAt = now
	}
	s.oldest = min(s.oldest, offset) // only a server that counts from 0 is asked for that offset; to others it may mean "now"
	s.head = max(s.head, offset)
	s.recent = append(s.recent[max(len(s.recent)+1-recentOffsets, 0):], offset)
}

func (w *logWorker) observe(call harness.Call, completion history.Op) {
	w.failed = completion.Type != history.OK
	switch {
	case w.failed:
		w.open = false
	case call.F == logs.Subscribe:
		w.open = true
		w.next, _ = completion.Value.(int64)
	case call.F == logs.Poll:
		records := recordsOf(completion.Value)
		before := w.next
		w.polled = true
		for _, record := range records {
			w.delivered = true
			w.next = max(w.next, min(record[0], maxOffset)+1)
		}
		// A server that repeats a full page must not be polled without a pause, or it would fill the history.
		w.backlog = call.Value == int64(len(records)) && w.next > before
	}
}
