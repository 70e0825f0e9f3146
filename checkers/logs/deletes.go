package logs

import (
	"fmt"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// The outcome of a delete is a read: it shows whether the server had the value.

// checkDeletes finds the deletes that took effect although their value was not there.
func (m *merger) checkDeletes() {
	l := m.log
	if l.kafka {
		return
	}
	for _, p := range m.sound {
		if p.value >= 0 {
			continue
		}
		write, appended := l.writes[-p.value], m.byValue[-p.value]
		switch {
		case write == nil:
			m.noteDelete(deleteOfPhantom, p.record, "no client ever appended that value", example{})
		case write.Outcome == history.Fail:
			m.noteDelete(deleteOfAborted, p.record, "the append of that value had failed", example{whole: []*history.Pair{write}})
		case p.earliest.op.End < write.Index:
			m.noteDelete(deleteOfPhantom, p.earliest, "no client had appended that value yet", example{whole: []*history.Pair{write}})
		case appended != nil && appended.offset > p.offset && appended.earliest.op.End > l.writes[p.value].Index:
			// If the append had completed before the delete began, checkRealTime has reported that the offsets went back.
			problem := fmt.Sprintf("the append of that value got the later offset %d", appended.offset)
			m.noteDelete(deleteOfPhantom, p.record, problem, example{records: []record{appended.record}})
		}
	}
}

// noteDelete reports the record of a delete. evidence shows the append.
func (m *merger) noteDelete(k kind, r record, problem string, evidence example) {
	l := m.log
	m.note(k, l, r, func() example {
		evidence.records = append(evidence.records, r)
		evidence.text = fmt.Sprintf("%s in %s was %s at offset %d, although %s.", l.writeOf(r), l, reported(r), r.offset, problem)
		return evidence
	})
}

// checkRefusedDeletes finds the deletes that did not find a value that must have been there. The delete of a lost write is not reported
// as well.
func (f *findings) checkRefusedDeletes(l *log, lost map[int64]bool, d deliveries, h history.History) {
	for _, refused := range l.refusedDeletes {
		value, _ := refused.Input.(int64)
		appended, isAcknowledged := l.acknowledgement(value)
		if !isAcknowledged || !appended.op.Precedes(*refused) || lost[value] {
			continue
		}
		if other := l.writes[-value]; other.Outcome != history.Fail && other.Index < refused.End {
			continue
		}

		// A server may drop a value together with its record, but not if it still delivers that record.
		mayBeDiscarded := h.Retention == history.DiscardsRecords || discardedByFault(appended.op, refused, h.Strikes)
		if latest := d.latest[value]; mayBeDiscarded && (latest == nil || latest.op.Index < refused.End) {
			continue
		}
		f.noteMissingValue(l, appended, refused)
	}
}

func (f *findings) noteMissingValue(l *log, appended record, refused *history.Pair) {
	f.doubt(consistency.Durable, func() string {
		return fmt.Sprintf("a delete did not find the acknowledged value %d in %s, so the server may have lost it", appended.value, l)
	})
	f.note(valueMissing, l, record{op: refused}, func() example {
		return example{records: []record{appended}, whole: []*history.Pair{refused}, text: fmt.Sprintf(
			"A delete %s did not find %d in %s, although that value had been %s and no client had deleted it.",
			where(refused), appended.value, l, reported(appended))}
	})
}
