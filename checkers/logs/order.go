package logs

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// placement is a distinct pair of an offset and a value, with what is wrong with it.
type placement struct {
	record          // the acknowledgement, or else the first delivery that was examined
	earliest record // the report that completed first

	aborted  bool
	rival    *placement // another value at the same offset
	original *placement // the same value at another offset
	disputed bool       // it is the original of another placement
}

// merger builds the one order of a log from everything that was reported about it.
type merger struct {
	*findings
	log      *log
	known    map[[2]int64]*placement // by offset and value
	byOffset map[int64]*placement
	byValue  map[int64]*placement
	sound    []*placement
}

// merge finds the reports that contradict the writes or each other. It returns the records that subscriptions must deliver, by
// offset. Phantoms and the records of failed writes are not among them, and a value with several offsets counts only where it was
// acknowledged, so that one wrong response does not make the correct ones look wrong.
func (f *findings) merge(l *log) []record {
	size := len(l.writes)
	m := merger{
		findings: f, log: l, known: make(map[[2]int64]*placement, size),
		byOffset: make(map[int64]*placement, size), byValue: make(map[int64]*placement, size),
	}
	// Acknowledgements come first, so that a poll that contradicts one is the wrong operation.
	for _, r := range l.acknowledged {
		m.add(r)
	}
	for _, s := range l.subscriptions {
		for _, r := range s.records {
			m.add(r)
		}
	}

	m.sound = slices.DeleteFunc(m.sound, func(p *placement) bool { return p.disputed && p.via != nil })
	slices.SortStableFunc(m.sound, func(a, b *placement) int { return cmp.Compare(a.offset, b.offset) })
	m.checkRealTime()
	m.checkSendOrders()
	m.checkDeletes()
	order := make([]record, len(m.sound))
	for i, p := range m.sound {
		order[i] = p.record
	}
	return order
}

func (m *merger) add(r record) {
	if write := m.log.writes[r.value]; write == nil || r.op.End < write.Index {
		m.notePhantom(r)
		return
	}

	p := m.known[[2]int64{r.offset, r.value}]
	if p == nil {
		p = m.place(r)
	} else if p.via == nil {
		// A poll that repeats an acknowledgement is not wrong, even if the acknowledgement is.
		p.observe(r)
		return
	}
	p.observe(r)

	if p.aborted {
		m.noteAborted(r)
	}
	if p.rival != nil {
		m.noteConflict(r, p.rival.record)
	}
	if p.original != nil {
		m.noteDuplicate(r, p.original.record)
	}
}

// place adds a pair that has not been reported before.
func (m *merger) place(r record) *placement {
	p := &placement{
		record: r, earliest: r, aborted: m.log.writes[r.value].Outcome == history.Fail,
		rival: m.byOffset[r.offset], original: m.byValue[r.value],
	}
	m.known[[2]int64{r.offset, r.value}] = p
	if p.rival == nil {
		m.byOffset[r.offset] = p
	}
	if p.original == nil {
		m.byValue[r.value] = p
	} else {
		p.original.disputed = true
	}
	if p.original == nil && !p.aborted {
		m.sound = append(m.sound, p)
	}
	return p
}

func (p *placement) observe(r record) {
	if r.op.End < p.earliest.op.End {
		p.earliest = r
	}
}

// checkRealTime finds the writes that got a lower offset than one that had been reported before they were invoked.
func (m *merger) checkRealTime() {
	var oldest record // of the records with a higher offset, the one that was reported first
	next := len(m.sound) - 1
	for _, p := range slices.Backward(m.sound) {
		for ; m.sound[next].offset > p.offset; next-- {
			if r := m.sound[next].earliest; oldest.op == nil || r.op.End < oldest.op.End {
				oldest = r
			}
		}
		if oldest.op != nil && oldest.op.End < m.log.writes[p.value].Index {
			m.noteWentBack(p.record, oldest)
		}
	}
}

func (m *merger) notePhantom(r record) {
	l := m.log
	m.note(phantom, l, r, func() example {
		problem := "which no client ever wrote"
		if l.writes[r.value] != nil {
			problem = "before any client had written it"
		}
		return example{records: []record{r}, text: fmt.Sprintf("%s delivered %s, %s.", l.subscriber(r), l.describe(r), problem)}
	})
}

func (m *merger) noteAborted(r record) {
	l := m.log
	m.note(aborted, l, r, func() example {
		return example{records: []record{r}, text: fmt.Sprintf("%s delivered %s, although that write had failed.", l.subscriber(r), l.describe(r))}
	})
}

func (m *merger) noteConflict(r, rival record) {
	l := m.log
	if r.via == nil && rival.via == nil {
		// Replicas that have diverged may each still deliver one of the two.
		m.doubt(consistency.Durable, func() string {
			return fmt.Sprintf("two writes were acknowledged at offset %d of %s, so one of them is lost unless replicas keep disagreeing", r.offset, l)
		})
	}
	m.note(conflict, l, r, func() example {
		return example{records: []record{r, rival}, text: fmt.Sprintf("Offset %d of %s held two records: %s was %s, and %s was %s.",
			r.offset, l, l.content(rival), reported(rival), l.content(r), reported(r))}
	})
}

func (m *merger) noteDuplicate(r, original record) {
	l := m.log
	m.note(duplicate, l, r, func() example {
		return example{records: []record{r, original}, text: fmt.Sprintf(
			"One write put %s into %s twice, at offsets %d and %d. It was %s at offset %d, and %s at offset %d.",
			l.content(r), l, original.offset, r.offset, reported(original), original.offset, reported(r), r.offset)}
	})
}

func (m *merger) noteWentBack(r, higher record) {
	l := m.log
	m.note(offsetWentBack, l, r, func() example {
		return example{records: []record{r, higher}, text: fmt.Sprintf(
			"The offsets of %s went back from %d to %d. %s began after %s had been %s, but it got a lower offset.",
			l, higher.offset, r.offset, l.writeOf(r), l.describe(higher), reported(higher))}
	})
}
