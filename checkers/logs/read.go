package logs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// record is a value at an offset, as one operation reported it.
type record struct {
	offset, value int64
	op            *history.Pair
	via           *subscription // nil if op is the write itself
	sequence      int           // orders the records of one poll
	progress      *progress     // the highest that the subscription had reported before; nil if there is none
}

// progress is a notification that a subscription has delivered every record up to an offset.
type progress struct {
	offset int64
	op     *history.Pair
}

// subscription is what one process received from one log, without a break.
type subscription struct {
	opened *history.Pair // the operation that ended the process's previous subscription; nil if there is none
	// hasStart is false if the history does not say where the subscription starts. from and start are then meaningless.
	hasStart    bool
	from, start int64
	final       bool
	inGroup     bool // it is one poll of a member of a consumer group
	records     []record
	progress    *progress     // the highest so far
	trimmed     []offsetRange // what it passed over because a fault may have discarded it, in ascending order
}

// log is what happened to one key.
type log struct {
	key           string
	kafka         bool                    // a negative value is then no delete
	final         bool                    // the history has final operations, of this log or another
	writes        map[int64]*history.Pair // with any outcome, by the value of their record
	acknowledged  []record                // with the sends of indeterminate transactions that are known to have committed
	unplaced      []int64                 // values that were acknowledged without an offset
	subscriptions []*subscription

	refusedDeletes []*history.Pair // that did not find their value
	// hidesTrims is true if no subscription of the history started late, so its clients may be unable to report discarded records.
	hidesTrims bool

	// These are for Kafka histories.
	sendOrders [][2]int64              // the values of successive sends of one operation
	committed  map[int64]*history.Pair // by the value of an indeterminate send: a poll that shows that its transaction committed
	blindPolls *blindPolls             // of all logs
	consumed   []consumption           // in the order of the commits

	acknowledgements map[int64]record // by value; nil until an example needs them
}

// consumer is the state of one process.
type consumer struct {
	resetBy       *history.Pair
	key           string                   // of its latest subscribe
	subscriptions map[string]*subscription // by key
	inGroup       bool                     // the server may move its position between any two polls
}

// reader sorts the operations of a history by log and by subscription.
type reader struct {
	logs      map[string]*log
	consumers map[int]*consumer // by process
	// touched has one record for each operation that reported any, by the operation's Index. Violations are planted there.
	touched map[int]keyedRecord

	final            bool // any operation is final
	kafka, groups    bool // groups is true if any consumer was ever in a group
	hasCommits       bool
	polls, delivered int

	transactions []*transaction
	blindPolls   blindPolls
}

type keyedRecord struct {
	key string
	record
}

func read(h history.History) (*reader, error) {
	r := &reader{logs: map[string]*log{}, consumers: map[int]*consumer{}, touched: map[int]keyedRecord{}}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		add := r.add
		if r.isKafka(p) {
			add = r.addKafka
		}
		if err := add(p); err != nil {
			return nil, fmt.Errorf("operation %d (%s) is not valid for model log: %w", p.Index, p.F, err)
		}
	}

	if r.logs[""] != nil && len(r.logs) > 1 {
		return nil, errors.New("model log needs a key in every operation or in none, except in a poll after a subscribe")
	}

	r.commitObserved()
	if r.hasCommits { // only a commit moves the group, and none follows a poll without a result
		r.blindPolls.polls = nil
	}
	r.blindPolls.index()
	hidesTrims := !slices.ContainsFunc(slices.Collect(maps.Values(r.logs)), (*log).hasLateStart)
	for _, l := range r.logs {
		l.final = r.final // the final reads may have been cut off before they got to this log
		l.hidesTrims = hidesTrims
	}
	return r, nil
}

// errOneLine is for a poll whose argument is a copy of its records, because the file has no invocations.
var errOneLine = errors.New("the file has one line per operation, but an append needs both its value and its offset: " +
	"record the value in an invocation, and the offset in its completion")

func (r *reader) add(p *history.Pair) error {
	r.final = r.final || p.Final
	switch p.F {
	case Append, Delete:
		return r.addWrite(p)
	case AppendAll:
		return r.addAppendAll(p)
	case Subscribe:
		return r.addSubscribe(p)
	case Poll:
		r.polls++
		if history.IsList(p.Input) {
			return errOneLine
		}
		if p.Outcome != history.OK {
			r.reset(p)
			return nil
		}
		return r.deliver(p, cmp.Or(p.Key, r.consumer(p).key), p.Output)
	}
	return errors.New("the function must be append, append-all, delete, subscribe or poll")
}

func (r *reader) addWrite(p *history.Pair) error {
	value, _ := p.Input.(int64)
	if value <= 0 {
		return errors.New("its value must be a positive integer")
	}
	if _, isOffset := p.Output.(int64); p.Outcome == history.OK && !isOffset {
		return errors.New("its result must be an integer offset")
	}
	if p.F == Delete {
		value = -value
	}
	if p.F == Delete && p.Outcome == history.Fail && p.ConditionFailed {
		l := r.log(p.Key)
		l.refusedDeletes = append(l.refusedDeletes, p)
	}
	return r.write(p, p.Key, value, p.Output)
}

func (r *reader) addSubscribe(p *history.Pair) error {
	r.reset(p)
	if p.Outcome != history.OK {
		return nil
	}
	from, hasFrom := p.Input.(int64)
	start, hasStart := p.Output.(int64)
	if !hasFrom || !hasStart {
		return errors.New("its value and its result must be integer offsets")
	}

	r.consumer(p).key = p.Key
	s := r.subscription(p, p.Key)
	s.hasStart = true
	s.from = from
	s.start = start
	return nil
}

// write adds a write with any outcome. offset is nil if it is not known.
func (r *reader) write(p *history.Pair, key string, value int64, offset any) error {
	l := r.log(key)
	switch earlier := l.writes[value]; {
	case earlier == nil || earlier.Outcome == history.Fail:
		l.writes[value] = p
	case p.Outcome != history.Fail:
		return fmt.Errorf("operation %d wrote the same value, but the values in a log must be unique", earlier.Index)
	}
	if p.Outcome == history.OK {
		r.acknowledge(p, l, value, offset)
	}
	return nil
}

// acknowledge adds a write that is known to have taken effect. offset is nil if it is not known.
func (r *reader) acknowledge(p *history.Pair, l *log, value int64, offset any) {
	at, isPlaced := offset.(int64)
	if !isPlaced {
		l.unplaced = append(l.unplaced, value)
		return
	}
	written := record{offset: at, value: value, op: p}
	l.acknowledged = append(l.acknowledged, written)
	r.touched[p.Index] = keyedRecord{l.key, written}
}

var errNoRecords = errors.New("a poll must return a list of [offset value] pairs of integers")

// deliver adds a list of records to the subscription of an operation's process.
func (r *reader) deliver(p *history.Pair, key string, records any) error {
	list, isList := history.Elements(records)
	if !isList {
		return errNoRecords
	}
	if len(list) == 0 {
		return nil
	}

	s := r.subscription(p, key)
	earlier := len(s.records)
	for _, element := range list {
		switch pair, _ := element.([]int64); {
		case len(pair) == 2:
			r.delivered++
			s.records = append(s.records, record{offset: pair[0], value: pair[1], op: p, via: s, sequence: r.delivered, progress: s.progress})
		case len(pair) != 1 || r.kafka:
			return errNoRecords
		case s.progress == nil || pair[0] > s.progress.offset:
			s.progress = &progress{offset: pair[0], op: p}
		}
	}
	if len(s.records) > earlier {
		r.touched[p.Index] = keyedRecord{key, s.records[earlier]}
	}
	return nil
}

func (r *reader) log(key string) *log {
	if r.logs[key] == nil {
		r.logs[key] = &log{key: key, kafka: r.kafka, writes: map[int64]*history.Pair{}, blindPolls: &r.blindPolls}
	}
	return r.logs[key]
}

func (r *reader) consumer(p *history.Pair) *consumer {
	if r.consumers[p.Process] == nil {
		r.consumers[p.Process] = &consumer{subscriptions: map[string]*subscription{}}
	}
	return r.consumers[p.Process]
}

// reset ends the subscriptions of an operation's process.
func (r *reader) reset(p *history.Pair) {
	c := r.consumer(p)
	c.resetBy = p
	clear(c.subscriptions)
}

// subscription returns the subscription of an operation's process to a log, and begins one if there is none.
func (r *reader) subscription(p *history.Pair, key string) *subscription {
	c := r.consumer(p)
	if c.subscriptions[key] == nil {
		s := &subscription{opened: c.resetBy, final: p.Final, inGroup: c.inGroup}
		c.subscriptions[key] = s
		l := r.log(key)
		l.subscriptions = append(l.subscriptions, s)
	}
	return c.subscriptions[key]
}

// first returns the lowest offset that the subscription is responsible for. It must have a start or a record.
func (s *subscription) first() int64 {
	if s.hasStart {
		return s.start
	}
	return s.records[0].offset
}
