package logs

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// deliveries has the values that reached a subscriber.
type deliveries struct {
	latest  map[int64]*record // the delivery whose poll was invoked last
	finally map[int64]*record // through a final subscription
}

func deliveriesOf(l *log) deliveries {
	d := deliveries{latest: make(map[int64]*record, len(l.writes)), finally: map[int64]*record{}}
	for _, s := range l.subscriptions {
		for i, r := range s.records {
			if other := d.latest[r.value]; other == nil || other.op.Index < r.op.Index {
				d.latest[r.value] = &s.records[i]
			}
			if s.final {
				d.finally[r.value] = &s.records[i]
			}
		}
	}
	return d
}

// checkStarts examines the subscriptions that started later than requested. The server then claims to have discarded the records in
// between, which is also what a loss can look like. It returns the final subscriptions whose claim is explained.
func (f *findings) checkStarts(l *log, order []record, d deliveries, h history.History) (explained []*subscription) {
	var undelivered []record
	if h.Retention == history.RetentionUnknown {
		undelivered = slices.DeleteFunc(slices.Clone(order), func(r record) bool { return d.latest[r.value] != nil })
	}

	for _, s := range l.subscriptions {
		if !s.hasStart || s.start <= s.from {
			continue
		}
		omitted := order[position(order, s.from):position(order, s.start)]
		if len(omitted) == 0 {
			continue
		}

		// A file does not say what its system retains. It gets the benefit of the doubt for records that subscribers did receive.
		retention := h.Retention == history.DiscardsRecords ||
			h.Retention == history.RetentionUnknown && position(undelivered, s.from) == position(undelivered, s.start)
		newest := l.writes[omitted[len(omitted)-1].value]
		if newest.Index > s.opened.End || !retention && !discardedByFault(newest, s.opened, h.Strikes) {
			f.doubt(consistency.Gapless, func() string { return unexplainedStart(l, s, len(omitted), h.Retention) })
			if s.final {
				f.unexplainedFinalStart = true
			}
		} else if s.final {
			explained = append(explained, s)
		}
	}
	return explained
}

// discardedByFault reports whether a fault may have discarded the record of a write before a subscription started.
func discardedByFault(write, subscribe *history.Pair, strikes []history.Strike) bool {
	return slices.ContainsFunc(strikes, func(s history.Strike) bool { return s.Discards && s.Overlaps(write.Call, subscribe.Return) })
}

func unexplainedStart(l *log, s *subscription, omitted int, retention history.Retention) string {
	text := fmt.Sprintf("a subscription to %s %s started at offset %d instead of %d, and no recorded compaction explains the %s in between",
		l, where(s.opened), s.start, s.from, prose.Counted(omitted, "missing record"))
	if retention == history.KeepsRecords {
		text += "; if the server discards old records by itself, run it with --retention"
	}
	return text
}

// checkDurability decides what became of each acknowledged write, and returns the values that were lost. In a history without final
// operations, any delivery counts as evidence that a write was kept, unless a Kafka consumer later read the log from its start without it.
func (f *findings) checkDurability(l *log, d deliveries, discarding []*subscription) (lost map[int64]bool) {
	readers := slices.DeleteFunc(slices.Clone(l.subscriptions), func(s *subscription) bool { return !s.final || len(s.records) == 0 })
	polled := polledRecordsOf(l)

	lost = map[int64]bool{}
	f.acknowledged += len(l.acknowledged) + len(l.unplaced)
	for _, r := range l.acknowledged {
		// A reader stops at its own marker, so a later marker may reach nobody.
		if d.finally[r.value] != nil || r.op.Final {
			continue
		}
		latest := d.latest[r.value]
		passed := slices.IndexFunc(readers, func(s *subscription) bool {
			return l.passes(s, r) && (l.final || latest == nil || latest.op.End < s.records[0].op.Index)
		})
		switch later := polled.proofOfLoss(r); {
		case passed >= 0:
			lost[r.value] = true
			f.note(lostWrite, l, r, func() example { return lossExample(l, readers[passed], r) })
		case !l.final && latest != nil:
		case later != nil && latest == nil:
			lost[r.value] = true
			f.note(lostWrite, l, r, func() example { return neverPolledExample(l, r, *later) })
		case slices.ContainsFunc(discarding, func(s *subscription) bool { return s.from <= r.offset && r.offset < s.start }),
			slices.ContainsFunc(readers, func(s *subscription) bool { return s.wasTrimmed(r.offset) }):
			f.discarded++
		default:
			f.noteUnseen(l)
		}
	}
	for _, value := range l.unplaced {
		if d.finally[value] != nil || !l.final && d.latest[value] != nil {
			continue
		}
		reader := l.tornBy(value, readers)
		if reader == nil {
			f.noteUnseen(l)
			continue
		}
		missing := record{value: value, op: l.writes[value]}
		lost[value] = true
		f.note(lostWrite, l, missing, func() example { return tornExample(l, reader, missing) })
	}
	return lost
}

// passes reports whether a subscription went past the place of an acknowledged record: it reached the record's offset, or a marker
// that was written later.
func (l *log) passes(s *subscription, r record) bool {
	if r.offset < s.first() || s.wasTrimmed(r.offset) {
		return false
	}
	last := s.records[len(s.records)-1]
	marker := l.writes[last.value]
	return last.offset >= r.offset || marker != nil && marker.Final && r.op.Precedes(*marker)
}

func lossExample(l *log, s *subscription, lost record) example {
	var e example
	switch i := slices.IndexFunc(s.records, func(r record) bool { return r.offset >= lost.offset }); {
	case i < 0:
		marker := s.records[len(s.records)-1]
		e = example{records: []record{marker}, text: fmt.Sprintf("reached %s, which was written later", l.describe(marker))}
	case s.records[i].offset == lost.offset:
		e = example{records: s.records[i : i+1 : i+1], text: fmt.Sprintf("delivered %s at that offset instead", l.content(s.records[i]))}
	case i == 0:
		e = passing(l, nil, s.records[i])
	default:
		e = passing(l, &s.records[i-1], s.records[i])
	}

	e.text = fmt.Sprintf("%s in %s was %s at offset %d, but no final subscription delivered it. The final subscription %s %s.",
		l.writeOf(lost), l, reported(lost), lost.offset, where(s.records[0].op), e.text)
	e.records = append(e.records, lost)
	if l.kafka {
		e.start = s
	}
	return l.withCommit(e, lost)
}
