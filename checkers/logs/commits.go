package logs

import (
	"errors"
	"fmt"

	"github.com/capsize-dev/capsize/harness/history"
)

// A member of a consumer group commits the records that it has polled. The group accepts a commit only from the member that has the
// partition, and the next member starts after it. So a record may be polled several times, but it is committed at most once.

// consumption is a polled record with the successful commit that covers it.
type consumption struct {
	record
	commit *history.Pair
}

// addCommit adds a commit with any outcome. It covers the records of the process's latest poll.
func (r *reader) addCommit(p *history.Pair) error {
	key, offset, _ := history.Two(p.Input)
	name, isKey := key.(string)
	next, isOffset := offset.(int64)
	if !isKey || !isOffset {
		return errors.New("its value must be a key and the next offset, as in [k0 7]")
	}
	r.hasCommits = true

	polled := r.consumer(p).subscriptions[name]
	if polled != nil && p.Outcome == history.OK {
		l := r.log(name)
		for _, consumed := range polled.records[:position(polled.records, next)] {
			l.consumed = append(l.consumed, consumption{consumed, p})
		}
	}
	r.reset(p)
	return nil
}

// checkCommits finds the records that the group has consumed twice.
func (f *findings) checkCommits(l *log) {
	type identity struct{ offset, value int64 }
	first := map[identity]consumption{}
	for _, again := range l.consumed {
		earlier, isRepeated := first[identity{again.offset, again.value}]
		if !isRepeated {
			first[identity{again.offset, again.value}] = again
			continue
		}
		f.note(committedTwice, l, again.record, func() example {
			e := example{records: []record{earlier.record, again.record}, whole: []*history.Pair{earlier.commit, again.commit}}
			e.text = fmt.Sprintf("The consumer group consumed %s of %s twice: a member %s polled and committed it, and then a member %s did.",
				l.describe(again.record), l, where(earlier.op), where(again.op))
			return e
		})
	}
}
