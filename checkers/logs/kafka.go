package logs

import (
	"errors"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// The functions of the kafka workloads of Jepsen and Maelstrom, besides send, poll and subscribe. The value of a send, a poll or a txn is a
// list of steps: [send key value], which completes as [send key [offset value]], and [poll], which completes as
// [poll {key [[offset value] ...]}].
const (
	kafkaTxn    = "txn"
	kafkaAssign = "assign"
	kafkaSeek   = "seek-to-beginning" // what package history calls an assign with :seek-to-beginning? true
	kafkaCrash  = "crash"
	kafkaDebug  = "debug-topic-partitions"
)

func (r *reader) isKafka(p *history.Pair) bool {
	switch p.F {
	case Send, Commit, kafkaTxn, kafkaAssign, kafkaSeek, kafkaCrash, kafkaDebug:
		return true
	case Subscribe:
		return history.IsList(p.Input)
	case Poll:
		steps, _ := p.Input.([]any)
		if len(steps) == 0 {
			return r.kafka && history.IsList(p.Input)
		}
		_, isRecord := steps[0].([]int64)
		return !isRecord
	}
	return false
}

func (r *reader) addKafka(p *history.Pair) error {
	r.kafka = true
	switch c := r.consumer(p); p.F {
	case kafkaDebug:
	case Commit:
		return r.addCommit(p)
	case kafkaCrash:
		r.reset(p)
	case kafkaAssign, kafkaSeek:
		// Unless it seeks, the consumer resumes at a committed offset, which the history does not show.
		r.reset(p)
		c.inGroup = c.inGroup && p.Outcome != history.OK
		if p.F == kafkaSeek && p.Outcome == history.OK {
			return r.addSeek(p)
		}
	case Subscribe:
		r.reset(p)
		c.inGroup = true
		r.groups = true
	default:
		return r.addSteps(p)
	}
	return nil
}

// addSeek begins a subscription at the start of each assigned log. Jepsen's final reads begin in this way.
func (r *reader) addSeek(p *history.Pair) error {
	keys, isList := history.Elements(p.Input)
	if !isList {
		return errors.New("its value must be a list of keys")
	}
	for _, key := range keys {
		s := r.subscription(p, fmt.Sprint(key))
		s.hasStart = true
		s.final = true
	}
	return nil
}

// step is a send or a poll within an operation.
type step struct {
	isSend bool

	key    string
	value  int64
	offset any // an int64, or nil if it is not known

	polled    any
	hasResult bool // the history records what the poll returned
}

var errNoSteps = errors.New("its value must be a list of the steps [send key value] and [poll]")

func parseSteps(value any) ([]step, error) {
	list, isList := history.Elements(value)
	if !isList || value == nil {
		return nil, errNoSteps
	}

	steps := make([]step, len(list))
	for i, element := range list {
		var err error
		switch parts, _ := history.Elements(element); {
		case len(parts) == 3 && parts[0] == Send:
			steps[i], err = parseSend(parts[1], parts[2])
		case len(parts) == 1 && parts[0] == Poll:
		case len(parts) == 2 && parts[0] == Poll:
			steps[i] = step{polled: parts[1], hasResult: true}
		default:
			err = errNoSteps
		}
		if err != nil {
			return nil, err
		}
	}
	return steps, nil
}

func parseSend(key, sent any) (step, error) {
	offset, message, isPlaced := history.Two(sent)
	if !isPlaced {
		message = sent
	}
	value, isInteger := message.(int64)
	if !isInteger {
		return step{}, errors.New("messages must be integers")
	}
	if _, isOffset := offset.(int64); offset != nil && !isOffset {
		return step{}, errors.New("offsets must be integers")
	}
	return step{isSend: true, key: fmt.Sprint(key), value: value, offset: offset}, nil
}

// stepsOf returns the steps of an operation with their results. Jepsen records those also for an operation that then failed.
func stepsOf(p *history.Pair) ([]step, error) {
	invoked, invalidCall := parseSteps(p.Input)
	completed, err := parseSteps(p.Output)
	if err != nil && p.Outcome != history.OK {
		return invoked, invalidCall
	}
	if err != nil || invalidCall != nil {
		return completed, err
	}

	isSame := func(a, b step) bool { return a.isSend == b.isSend && a.key == b.key && a.value == b.value }
	if p.Outcome != history.OK && len(completed) < len(invoked) {
		completed = append(completed, invoked[len(completed):]...)
	}
	if !slices.EqualFunc(invoked, completed, isSame) {
		return nil, errors.New("its result must have the same sends and polls as its invocation")
	}
	return completed, nil
}

func (r *reader) addSteps(p *history.Pair) error {
	steps, err := stepsOf(p)
	if err != nil {
		return err
	}

	for _, s := range steps {
		if s.isSend {
			err = r.write(p, s.key, s.value, s.offset)
		} else {
			err = r.addPoll(p, s)
		}
		if err != nil {
			return err
		}
	}
	r.addTransaction(p, steps)

	// After an error, the client may have rewound its consumer, or have dropped records that it had already received.
	if p.Outcome != history.OK {
		r.reset(p)
	}
	return nil
}

// addPoll adds the records of a poll, whatever the outcome of its operation: a consumer must get only committed records, even in a
// transaction that aborts.
func (r *reader) addPoll(p *history.Pair, poll step) error {
	r.polls++
	if !poll.hasResult && p.Outcome == history.OK {
		return errors.New("its result must show what each poll returned, as in [poll {}]")
	}
	if poll.polled == nil && p.Outcome != history.OK {
		r.blindPolls.polls = append(r.blindPolls.polls, p)
		r.reset(p)
		return nil
	}
	if r.consumer(p).inGroup {
		clear(r.consumer(p).subscriptions) // a rebalance may have moved it
	}

	entries, isMap := history.Elements(poll.polled)
	for _, entry := range entries {
		key, records, isEntry := history.Two(entry)
		if !isEntry {
			isMap = false
			break
		}
		if err := r.deliver(p, fmt.Sprint(key), records); err != nil {
			return err
		}
	}
	if !isMap {
		return errors.New("a poll must return a map from keys to lists of [offset value] pairs")
	}
	return nil
}

// uncheckedInKafka says which parts of a Kafka history the checker does not cover.
func (r *reader) uncheckedInKafka() []string {
	if r.hasCommits {
		return nil
	}
	notes := []string{"not checked: committed offsets (after an assign, a crash or an error, a consumer may resume anywhere)"}
	if r.groups {
		notes = append(notes, "not checked: gaps and repeats between two polls of a consumer that used subscribe, because a rebalance may move it")
	}
	if slices.ContainsFunc(r.transactions, func(t *transaction) bool { return len(t.sends) > 1 }) {
		notes = append(notes, "not checked: whether the sends of different transactions interleave, which Kafka allows")
	}
	return notes
}
