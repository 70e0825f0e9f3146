package workloads

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

const (
	// A member rejoins after a time in this range, so that the group also rebalances without faults.
	minMembership, maxMembership = 5 * time.Second, 25 * time.Second
	// maxFailures is the number of consecutive failures after which a member rejoins. Each phase of a run has new clients, which are not members.
	maxFailures = 2
	// drainStallTimeout is how long the final consumers wait for a new record. A rebalance first waits for the sessions of former members.
	drainStallTimeout = 2 * finalStallTimeout
)

// groupCalls generates the load of [ConsumerGroup].
type groupCalls struct {
	nodes   int
	keys    []string
	members map[int]*groupMember // by worker
	sent    int64                // the last value; the next one is new to the run
}

// groupMember is the state of a worker that consumes.
type groupMember struct {
	isJoined bool
	failures int // since its last successful call
	leavesAt time.Duration
	commit   *harness.Call // of the records of its latest poll; nil if there is nothing to commit
}

// isMember reports whether a worker is the second one of its node.
func (g *groupCalls) isMember(worker int) bool { return worker/g.nodes == 1 }

func (g *groupCalls) Next(ask harness.Ask) (harness.Call, bool) {
	if !g.isMember(ask.Worker) {
		return g.send(g.keys[ask.Rand.IntN(len(g.keys))]), true
	}

	m := g.members[ask.Worker]
	if m == nil || ask.Now > m.leavesAt { // without a commit, so that the next member has to repeat records
		m = &groupMember{leavesAt: ask.Now + minMembership + time.Duration(ask.Rand.Int64N(int64(maxMembership-minMembership)))}
		g.members[ask.Worker] = m
	}
	return m.next(g.keys), true
}

func (g *groupCalls) send(key string) harness.Call {
	g.sent++
	return harness.Call{F: logs.Send, Value: sendValue(key, g.sent)}
}

func (g *groupCalls) Observe(worker int, call harness.Call, completion history.Op) {
	if m := g.members[worker]; m != nil {
		m.observe(call, completion)
	}
}

func (m *groupMember) next(keys []string) harness.Call {
	switch {
	case !m.isJoined:
		return harness.Call{F: logs.Subscribe, Value: anyList(keys), Pause: pollInterval}
	case m.commit != nil:
		return *m.commit
	}
	return harness.Call{F: logs.Poll, Value: []any{[]any{logs.Poll}}, Pause: pollInterval}
}

func anyList(keys []string) []any {
	list := make([]any, len(keys))
	for i, key := range keys {
		list[i] = key
	}
	return list
}

func (m *groupMember) observe(call harness.Call, completion history.Op) {
	m.commit = nil
	if call.F == logs.Poll && completion.Aborted {
		m.failures = 0 // leaving the group would only begin another rebalance
		return
	}
	if completion.Type != history.OK {
		m.failures++
		// After an indeterminate call, the harness replaces the client.
		m.isJoined = m.isJoined && completion.Type == history.Fail && m.failures < maxFailures
		return
	}

	m.failures = 0
	switch call.F {
	case logs.Subscribe:
		m.isJoined = true
	case logs.Poll:
		if key, records := polledOf(completion.Value); len(records) > 0 {
			m.commit = &harness.Call{F: logs.Commit, Value: []any{key, records[len(records)-1][0] + 1}}
		}
	}
}

// groupDrain generates the final calls of [ConsumerGroup]. The senders append a marker to each log, and the group consumes up to the
// markers. So a record that the group has passed over cannot be confused with one that it has not reached.
type groupDrain struct {
	load *groupCalls

	members    map[int]*groupMember // nil until the load has ended
	markers    map[string][]int64   // by key: the values that have been sent
	unmarked   []string             // the keys without an acknowledged marker
	undrained  []string             // the keys of which no marker has been polled
	polled     map[recordID]bool    // since the final calls began
	now        time.Duration
	progressAt time.Duration
}

// recordID identifies a record of a log.
type recordID struct {
	key    string
	offset int64
}

// Restart begins the final calls again, with new markers.
func (d *groupDrain) Restart() { d.members = nil }

func (d *groupDrain) Next(ask harness.Ask) (harness.Call, bool) {
	if d.members == nil {
		*d = groupDrain{
			load: d.load, members: map[int]*groupMember{}, markers: map[string][]int64{}, polled: map[recordID]bool{},
			unmarked: slices.Clone(d.load.keys), undrained: slices.Clone(d.load.keys), progressAt: ask.Now,
		}
	}
	d.now = ask.Now
	if len(d.undrained) == 0 || d.now-d.progressAt > drainStallTimeout {
		return harness.Call{}, false
	}

	if d.load.isMember(ask.Worker) {
		if d.members[ask.Worker] == nil {
			d.members[ask.Worker] = &groupMember{}
		}
		return d.members[ask.Worker].next(d.load.keys), true
	}
	if len(d.unmarked) == 0 {
		return harness.Call{}, false
	}

	key := d.unmarked[ask.Worker%len(d.unmarked)]
	call := d.load.send(key)
	if len(d.markers[key]) > 0 {
		call.Pause = finalRetryInterval
	}
	d.markers[key] = append(d.markers[key], d.load.sent)
	return call, true
}

func (d *groupDrain) Observe(worker int, call harness.Call, completion history.Op) {
	if m := d.members[worker]; m != nil {
		m.observe(call, completion)
	}
	if completion.Type != history.OK {
		return
	}

	if key, _, isSend := sendOf(call); isSend {
		d.unmarked = slices.DeleteFunc(d.unmarked, func(other string) bool { return other == key })
		d.progressAt = d.now
	}
	key, records := polledOf(completion.Value)
	for _, record := range records {
		// A group that cannot commit repeats the same records forever.
		if id := (recordID{key, record[0]}); !d.polled[id] {
			d.polled[id] = true
			d.progressAt = d.now
		}
		if slices.Contains(d.markers[key], record[1]) {
			d.undrained = slices.DeleteFunc(d.undrained, func(other string) bool { return other == key })
		}
	}
}
