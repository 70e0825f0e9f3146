package logs

import (
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// transaction is an append-all, or a Kafka operation that sends or polls. Its sends become visible together when it commits, or never.
type transaction struct {
	op    *history.Pair
	sends []step

	observedBy *history.Pair // the first operation that polled one of its sends; nil if there is none
	reads      []dependency

	// A transaction commits after the ones that it polled. latestStart is the latest invocation among the transactions that must commit
	// no later than this one, and via is the first read on the way there. via is nil if that invocation is its own.
	latestStart int
	via         *dependency
	state       visit
}

// dependency is a record that was polled, with the transaction that sent it.
type dependency struct {
	log    *log
	record record
	sender *transaction
}

// visit is the progress of a depth-first search at one transaction.
type visit uint8

const (
	unvisited visit = iota
	visiting
	visited
)

func (r *reader) addTransaction(p *history.Pair, steps []step) {
	t := &transaction{op: p, sends: slices.DeleteFunc(steps, func(s step) bool { return !s.isSend }), latestStart: p.Index}
	r.transactions = append(r.transactions, t)

	previous := map[string]int64{} // by key
	for _, send := range t.sends {
		if value, follows := previous[send.key]; follows && p.Outcome != history.Fail {
			l := r.logs[send.key]
			l.sendOrders = append(l.sendOrders, [2]int64{value, send.value})
		}
		previous[send.key] = send.value
	}
}

// eachDependency calls do for every polled record that a transaction sent, with the transaction that polled it, or nil.
func (r *reader) eachDependency(do func(poller *transaction, d dependency)) {
	if len(r.transactions) == 0 {
		return
	}
	byOp := make(map[*history.Pair]*transaction, len(r.transactions))
	for _, t := range r.transactions {
		byOp[t.op] = t
	}

	for _, key := range slices.Sorted(maps.Keys(r.logs)) {
		l := r.logs[key]
		for _, s := range l.subscriptions {
			for _, polled := range s.records {
				// A record that was polled before its send began is a phantom, and shows nothing about the transaction.
				if sender := byOp[l.writes[polled.value]]; sender != nil && sender.op.Index < polled.op.End {
					do(byOp[polled.op], dependency{l, polled, sender})
				}
			}
		}
	}
}

// commitObserved acknowledges all sends of each indeterminate transaction of which a poll returned any.
func (r *reader) commitObserved() {
	r.eachDependency(func(_ *transaction, d dependency) {
		if d.sender.observedBy == nil || d.record.op.End < d.sender.observedBy.End {
			d.sender.observedBy = d.record.op
		}
	})

	for _, t := range r.transactions {
		if t.op.Outcome != history.Info || t.observedBy == nil {
			continue
		}
		for _, send := range t.sends {
			l := r.logs[send.key]
			if l.committed == nil {
				l.committed = map[int64]*history.Pair{}
			}
			l.committed[send.value] = t.observedBy
			r.acknowledge(t.op, l, send.value, send.offset)
		}
	}
}

// withCommit adds to the example of a lost record why it counts as acknowledged, if its transaction was indeterminate.
func (l *log) withCommit(e example, lost record) example {
	if poll := l.committed[lost.value]; poll != nil {
		e.whole = append(e.whole, poll)
		e.text += fmt.Sprintf(" Its transaction was indeterminate, but must have committed, because a poll %s returned another of its sends.",
			where(poll))
	}
	return e
}

// checkSendOrders finds the sends of one transaction that reached a log in the wrong order.
func (m *merger) checkSendOrders() {
	l := m.log
	for _, values := range l.sendOrders {
		first, second := m.byValue[values[0]], m.byValue[values[1]]
		if first == nil || second == nil || first.offset <= second.offset {
			continue
		}
		m.note(offsetWentBack, l, second.record, func() example {
			return example{records: []record{second.record, first.record}, text: fmt.Sprintf(
				"One transaction sent %d and then %d to %s, but they got the offsets %d and %d.",
				first.value, second.value, l, first.offset, second.offset)}
		})
	}
}

// checkTransactions finds the polls that returned a record before its transaction can have committed. A transaction commits after its
// own polls, and so after the transactions that sent what it polled.
func (f *findings) checkTransactions(r *reader) {
	var reads []dependency
	r.eachDependency(func(poller *transaction, d dependency) {
		if d.sender.op.Outcome == history.Fail { // an aborted read
			return
		}
		reads = append(reads, d)
		if poller != nil {
			poller.reads = append(poller.reads, d)
		}
	})

	for _, t := range r.transactions {
		f.followReads(t, nil)
	}
	for _, d := range reads {
		if d.record.op.End < d.sender.latestStart {
			f.noteEarlyRead(d)
		}
	}
}

// followReads sets the latestStart of a transaction, and reports the cycles among its reads. path has the transactions that led to it.
func (f *findings) followReads(t *transaction, path *readPath) {
	if t.state != unvisited {
		return
	}
	t.state = visiting
	path = &readPath{t, path}
	for i, d := range t.reads {
		if d.sender.state == visiting {
			f.noteCycle(d, path)
			continue
		}
		f.followReads(d.sender, path)
		if d.sender.latestStart > t.latestStart {
			t.latestStart = d.sender.latestStart
			t.via = &t.reads[i]
		}
	}
	t.state = visited
}

// readPath is a list of transactions, each of which sent a record that the next one polled.
type readPath struct {
	*transaction
	next *readPath
}

// noteCycle reports the read with which the first transaction of a path closes a cycle.
func (f *findings) noteCycle(d dependency, path *readPath) {
	f.note(precommitted, d.log, d.record, func() example {
		e := example{records: []record{d.record}, whole: []*history.Pair{path.op}}
		for rest := path; rest.transaction != d.sender; rest = rest.next {
			e.whole = append(e.whole, rest.next.op)
		}

		sender := "which it had sent itself"
		if len(e.whole) > 1 {
			sender = "whose transaction depends on this one: each polled a record of the other, directly or through further transactions (G1c)"
		}
		e.text = fmt.Sprintf("A transaction %s polled %s of %s, %s.", where(path.op), d.log.describe(d.record), d.log, sender)
		return e
	})
}

func (f *findings) noteEarlyRead(d dependency) {
	f.note(precommitted, d.log, d.record, func() example {
		e := example{records: []record{d.record}, whole: []*history.Pair{d.sender.op}}
		for t := d.sender; t.via != nil; t = t.via.sender {
			e.whole = append(e.whole, t.via.sender.op)
		}
		e.text = fmt.Sprintf("%s delivered %s before its transaction had committed: that transaction depends on a record that was sent "+
			"only after this poll had completed.", d.log.subscriber(d.record), d.log.describe(d.record))
		return e
	})
}
