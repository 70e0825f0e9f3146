package logs

import (
	"errors"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

var errNoAppends = errors.New("its value must be a list of [key value] pairs, with positive integers as values")

// addAppendAll adds a transaction that appends to several logs.
func (r *reader) addAppendAll(p *history.Pair) error {
	appends, _ := p.Input.([]any)
	if len(appends) == 0 {
		return errNoAppends
	}
	offsets, _ := p.Output.([]int64)
	if p.Outcome == history.OK && len(offsets) != len(appends) {
		return errors.New("its result must be a list with an integer offset for each record")
	}

	var steps []step
	for i, element := range appends {
		key, written, _ := history.Two(element)
		s := step{isSend: true}
		s.key, _ = key.(string)
		s.value, _ = written.(int64)
		if s.key == "" || s.value <= 0 {
			return errNoAppends
		}
		if p.Outcome == history.OK {
			s.offset = offsets[i]
		}
		if err := r.write(p, s.key, s.value, s.offset); err != nil {
			return err
		}
		steps = append(steps, s)
	}
	r.addTransaction(p, steps)
	return nil
}

// tornBy returns a final subscription which shows that a record is missing from an indeterminate transaction that has committed, or nil.
// The record's offset is unknown, so the subscription must cover all offsets that it can have.
func (l *log) tornBy(value int64, readers []*subscription) *subscription {
	observer := l.committed[value]
	if observer == nil {
		return nil
	}
	var lowest int64
	for _, earlier := range l.acknowledged {
		if earlier.op.Precedes(*l.writes[value]) {
			lowest = max(lowest, earlier.offset+1)
		}
	}

	i := slices.IndexFunc(readers, func(s *subscription) bool {
		marker := l.writes[s.records[len(s.records)-1].value]
		return s.hasStart && s.start <= lowest && len(s.trimmed) == 0 && marker != nil && observer.Precedes(*marker)
	})
	if i < 0 {
		return nil
	}
	return readers[i]
}

func tornExample(l *log, s *subscription, lost record) example {
	marker := s.records[len(s.records)-1]
	return l.withCommit(example{records: []record{marker}, start: s, whole: []*history.Pair{lost.op}, text: fmt.Sprintf(
		"A transaction was torn: no final subscription delivered its write of %d in %s. The final subscription %s reached %s, which was written later.",
		lost.value, l, where(marker.op), l.describe(marker))}, lost)
}
