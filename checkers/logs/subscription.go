package logs

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// checkProgress finds the deliveries that do not advance a subscription. It reports whether there are none.
func (f *findings) checkProgress(l *log, s *subscription) (monotonic bool) {
	f.delivered += len(s.records)
	monotonic = true
	for i, r := range s.records {
		switch {
		case i > 0 && r.offset <= s.records[i-1].offset:
			monotonic = false
			previous := s.records[i-1]
			f.note(subscriptionWentBack, l, r, func() example {
				return example{records: []record{r, previous}, text: fmt.Sprintf("%s went back: it delivered %s, and then %s.",
					l.subscriber(r), l.describe(previous), l.describe(r))}
			})
		case s.hasStart && r.offset < s.start:
			f.note(beforeStart, l, r, func() example {
				return example{records: []record{r}, start: s, text: fmt.Sprintf("%s delivered %s, although it started at offset %d.",
					l.subscriber(r), l.describe(r), s.start)}
			})
		case r.progress != nil && r.offset <= r.progress.offset:
			f.note(behindProgress, l, r, func() example {
				return example{records: []record{r}, whole: []*history.Pair{r.progress.op}, text: fmt.Sprintf(
					"%s reported progress up to offset %d, and then delivered %s.", l.subscriber(r), r.progress.offset, l.describe(r))}
			})
		}
	}
	return monotonic
}

// gap is a stretch of a log that a subscription passed without delivering it. It holds positions in the log's order instead of
// records, so that its cost does not depend on its length.
type gap struct {
	from, to int     // to is exclusive
	before   *record // nil at the start of the subscription
	after    record
}

// gapsIn follows a subscription along the order of its log. A record that arrives late is out of order, but not missing.
func gapsIn(s *subscription, order []record, monotonic bool) []gap {
	if len(s.records) == 0 {
		return nil
	}
	arrived := s.records
	if !monotonic {
		arrived = slices.SortedFunc(slices.Values(s.records), func(a, b record) int { return cmp.Compare(a.offset, b.offset) })
	}
	arrived = arrived[position(arrived, s.first()):]

	var gaps []gap
	var before *record
	next := position(order, s.first())
	for i, r := range s.records {
		if r.offset < s.first() || before != nil && r.offset <= before.offset {
			continue
		}
		for ; len(arrived) > 0 && arrived[0].offset <= r.offset; arrived = arrived[1:] {
			offset := arrived[0].offset
			if next < len(order) && order[next].offset < offset {
				gaps = append(gaps, gap{from: next, to: position(order, offset), before: before, after: r})
				next = gaps[len(gaps)-1].to
			}
			for next < len(order) && order[next].offset == offset {
				next++
			}
		}
		before = &s.records[i]
	}
	return gaps
}

// position returns the index of the first record at or after an offset, in a list that is sorted by offset.
func position(records []record, offset int64) int {
	i, _ := slices.BinarySearchFunc(records, offset, func(r record, offset int64) int { return cmp.Compare(r.offset, offset) })
	return i
}

// noteGaps reports the records in gaps as skipped, except those that are already reported as lost.
func (f *findings) noteGaps(l *log, gaps []gap, order []record, lost map[int64]bool, deliveries deliveries) {
	if len(gaps) == 0 {
		return
	}
	var notLost, undelivered []int // positions in the order
	for i, r := range order {
		if lost[r.value] {
			continue
		}
		notLost = append(notLost, i)
		if r.via == nil && deliveries.latest[r.value] == nil {
			undelivered = append(undelivered, i)
		}
	}

	for _, g := range gaps {
		skipped := g.among(notLost)
		if len(skipped) < g.to-g.from {
			f.lossLeftGap = true
		}
		if doubtful := g.among(undelivered); len(doubtful) > 0 {
			f.doubt(consistency.Durable, func() string {
				return fmt.Sprintf("%s of %s was skipped and never delivered, and no final subscription shows whether it was lost",
					l.describe(order[doubtful[0]]), l)
			})
		}
		if len(skipped) > 0 {
			f.noteSkip(l, g, order[skipped[0]], len(skipped), deliveries)
		}
	}
	f.countSkipped(l, gaps, order, notLost)
}

// countSkipped counts the records at some ascending positions that are in any gap. It visits each once, however many gaps overlap.
func (f *findings) countSkipped(l *log, gaps []gap, order []record, positions []int) {
	counted := 0 // the position up to which that is done
	for _, g := range slices.SortedFunc(slices.Values(gaps), func(a, b gap) int { return cmp.Compare(a.from, b.from) }) {
		if g.to <= counted {
			continue
		}
		g.from = max(g.from, counted)
		for _, at := range g.among(positions) {
			f.countRecord(skip, l, order[at])
		}
		counted = g.to
	}
}

// among returns those of some ascending positions that are in the gap.
func (g gap) among(positions []int) []int {
	from, _ := slices.BinarySearch(positions, g.from)
	to, _ := slices.BinarySearch(positions, g.to)
	return positions[from:to]
}

func (f *findings) noteSkip(l *log, g gap, first record, count int, deliveries deliveries) {
	before, after := g.before, g.after
	if other := deliveries.finally[first.value]; after.via.final && other != nil && other.offset == first.offset {
		first = *other // it shows that the record was only skipped, and not lost
	} else if other := deliveries.latest[first.value]; l.kafka && other != nil && other.offset == first.offset {
		first = *other
	}
	f.blame(skip, l, after, func() example {
		what := "a record: " + l.describe(first)
		if count > 1 {
			what = prose.Counted(count, "record") + ", starting with " + l.describe(first)
		}
		e := passing(l, before, after)
		e.records = append(e.records, first)
		e.text = fmt.Sprintf("%s skipped %s. It %s, although offset %d was %s.", l.subscriber(after), what, e.text, first.offset, reported(first))
		if first.via != nil && !l.kafka && len(deliveries.finally) > 0 && deliveries.finally[first.value] == nil {
			e.text += " That write was never acknowledged, and no final subscription delivered it, so it may have been delivered " +
				"before it was committed."
		}
		return e
	})
}

// passing shows how a subscription got to a record: from the record before, or else from its start. The text is a verb phrase.
func passing(l *log, before *record, after record) example {
	if before == nil {
		return example{records: []record{after}, start: after.via,
			text: fmt.Sprintf("started at offset %d and first delivered %s", after.via.first(), l.describe(after))}
	}
	return example{records: []record{*before, after}, text: fmt.Sprintf("delivered %s and then %s", l.describe(*before), l.describe(after))}
}
