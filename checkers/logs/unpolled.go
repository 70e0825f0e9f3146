package logs

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// Kafka's consumers resume at offsets that other consumers have committed after polling them. Together, they therefore poll every
// record up to the highest one, even though the history does not show where each of them starts.

// blindPolls are the polls whose records the history does not show. Each may have consumed any record that existed before it ended.
type blindPolls struct {
	polls   []*history.Pair // in the order of their invocations
	lastEnd []int           // by position in polls: the latest End up to there
}

func (b *blindPolls) index() {
	last := 0
	for _, p := range b.polls {
		last = max(last, p.End)
		if p.End < 0 {
			last = math.MaxInt
		}
		b.lastEnd = append(b.lastEnd, last)
	}
}

// overlaps reports whether a blind poll was in progress at any time between two lines of the history.
func (b *blindPolls) overlaps(from, to int) bool {
	invoked, _ := slices.BinarySearchFunc(b.polls, to, func(p *history.Pair, line int) int { return cmp.Compare(p.Index, line) })
	return invoked > 0 && b.lastEnd[invoked-1] > from
}

// polledRecords has the deliveries of a Kafka log. It is empty for any other log, whose subscribers may start where they like.
type polledRecords struct {
	blind    *blindPolls
	byOffset []record
	earliest []*record // by position in byOffset: of the deliveries from there on, the one that completed first
}

func polledRecordsOf(l *log) polledRecords {
	p := polledRecords{blind: l.blindPolls}
	if !l.kafka {
		return p
	}

	// A phantom, or a second copy of a record, says nothing about how far the consumers got.
	for _, s := range l.subscriptions {
		for _, r := range s.records {
			acknowledged, isPlaced := l.acknowledgement(r.value)
			if l.writes[r.value] != nil && (!isPlaced || acknowledged.offset == r.offset) {
				p.byOffset = append(p.byOffset, r)
			}
		}
	}
	slices.SortStableFunc(p.byOffset, func(a, b record) int { return cmp.Compare(a.offset, b.offset) })

	p.earliest = make([]*record, len(p.byOffset))
	var earliest *record
	for i := len(p.byOffset) - 1; i >= 0; i-- {
		if earliest == nil || p.byOffset[i].op.End <= earliest.op.End {
			earliest = &p.byOffset[i]
		}
		p.earliest[i] = earliest
	}
	return p
}

// proofOfLoss returns a delivery which shows that some poll of the history should have returned an acknowledged record, or nil.
func (p polledRecords) proofOfLoss(r record) *record {
	at := position(p.byOffset, r.offset+1)
	if at == len(p.byOffset) || p.blind.overlaps(r.op.Index, p.earliest[at].op.End) {
		return nil
	}
	return p.earliest[at]
}

func neverPolledExample(l *log, lost, later record) example {
	return l.withCommit(example{records: []record{later, lost}, text: fmt.Sprintf(
		"%s in %s was %s at offset %d, but no poll ever returned it, although %s was %s.",
		l.writeOf(lost), l, reported(lost), lost.offset, l.describe(later), reported(later))}, lost)
}
