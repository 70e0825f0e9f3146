package logs

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// planter plants violations in the logs in which nothing went wrong, by key.
type planter map[string]intactLog

type intactLog struct {
	*log
	order []record
}

// violations returns the ways in which an operation could have gone wrong.
func (all planter) violations(p *history.Pair, touched map[int]keyedRecord) []consistency.Violation {
	r, reportedAny := touched[p.Index]
	l, isIntact := all[r.key]
	switch {
	case !reportedAny || !isIntact:
		return nil
	case r.via != nil && r.via.inGroup: // each poll may start anywhere, so a record that the group skips counts as lost
		return nil
	case r.via != nil:
		return []consistency.Violation{{Kind: SkippedRecord, Try: func() consistency.Planted { return l.skip(r.record) }}}
	case p.Final:
		return nil
	}
	return []consistency.Violation{
		{Kind: consistency.LostWrite, Try: func() consistency.Planted { return l.lose(r.record) }},
		{Kind: consistency.Duplicate, Try: func() consistency.Planted { return l.repeat(r.record) }},
	}
}

// The offsets in an excerpt. They leave room for a copy of the record.
const (
	previousOffset = 1 + iota
	plantedOffset
	copyOffset
	nextOffset
)

// excerpt copies the part of the log that decides whether a violation at a record is noticed: the record and its two neighbors. This
// keeps the cost of a planted violation independent of the log's length. It also returns the copy of the record's subscription.
func (l intactLog) excerpt(r record) (part *log, via *subscription) {
	at := position(l.order, r.offset)
	window := l.order[max(at-1, 0):min(at+2, len(l.order))]
	renumber := func(offset int64) int64 {
		switch {
		case offset < r.offset:
			return previousOffset
		case offset > r.offset:
			return nextOffset
		}
		return plantedOffset
	}

	part = &log{key: l.key, kafka: l.kafka, writes: l.writes, blindPolls: l.blindPolls}
	for _, known := range window {
		if known.via == nil {
			known.offset = renumber(known.offset)
			part.acknowledged = append(part.acknowledged, known)
		}
	}
	for _, s := range l.subscriptions {
		records := s.records[position(s.records, window[0].offset):]
		short := &subscription{hasStart: s.hasStart, from: renumber(s.start), start: renumber(s.start), final: s.final}
		for ; len(records) > 0 && records[0].offset <= window[len(window)-1].offset; records = records[1:] {
			short.records = append(short.records, record{offset: renumber(records[0].offset), value: records[0].value, op: records[0].op, via: short})
		}
		if len(short.records) > 0 && s.wasTrimmed(window[0].offset) {
			short.start = short.records[0].offset
			short.from = short.start
		}
		if len(short.records) > 0 {
			part.subscriptions = append(part.subscriptions, short)
		}
		if s == r.via {
			via = short
		}
	}
	return part, via
}

// lose removes an acknowledged record from every subscription.
func (l intactLog) lose(r record) consistency.Planted {
	part, _ := l.excerpt(r)
	for _, s := range part.subscriptions {
		s.records = slices.DeleteFunc(s.records, isPlanted)
	}
	return outcome(part)
}

// repeat applies a write twice. The copy reaches the subscriptions that went on to the next record.
func (l intactLog) repeat(r record) consistency.Planted {
	part, _ := l.excerpt(r)
	for _, s := range part.subscriptions {
		if i := slices.IndexFunc(s.records, isPlanted); i >= 0 && i+1 < len(s.records) {
			s.records = slices.Insert(s.records, i+1, record{offset: copyOffset, value: r.value, op: s.records[i+1].op, via: s})
		}
	}
	return outcome(part)
}

// skip removes a record from one subscription.
func (l intactLog) skip(r record) consistency.Planted {
	if r == r.via.records[len(r.via.records)-1] || r == r.via.records[0] && !r.via.hasStart {
		return consistency.Impossible // the subscription would merely have ended earlier, or started later
	}
	part, via := l.excerpt(r)
	via.records = slices.DeleteFunc(via.records, isPlanted)
	return outcome(part)
}

func isPlanted(r record) bool { return r.offset == plantedOffset }

// outcome checks an excerpt. The checker is exact, so a violation that it does not find left no trace in the history.
func outcome(part *log) consistency.Planted {
	var found findings
	found.check(context.Background(), part, history.History{})
	if found.noted > 0 {
		return consistency.Found
	}
	return consistency.Unseen
}

func whyUndetectedAfterDiscards() map[string]string {
	const why = "the server discarded many records before any subscription read them; compact less often, or lower the rate"
	return map[string]string{consistency.LostWrite: why, consistency.Duplicate: why}
}
