package logs

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// example is the evidence for one occurrence of an anomaly.
type example struct {
	text    string
	records []record
	start   *subscription // set if it matters where this subscription started
	// whole has further operations, which are shown with all of their records.
	whole []*history.Pair
}

// proof returns the operations of an example, with the writes of its records, so that they are a history by themselves. In the witness,
// each poll has only the records that matter.
func (e example) proof(l *log, wrong *history.Pair) (proof consistency.Proof, witness []history.Pair) {
	ops := map[int]*history.Pair{}
	reports := map[int][]record{}
	for _, r := range e.withAcknowledgements(l) {
		ops[r.op.Index] = r.op
		reports[r.op.Index] = append(reports[r.op.Index], r)
		if write := l.writes[r.value]; write != nil {
			ops[write.Index] = write
		}
	}
	for _, s := range e.subscriptions() {
		ops[s.opened.Index] = s.opened
	}

	for _, p := range e.whole {
		ops[p.Index] = p
	}

	proof = consistency.Proof{Wrong: wrong.Index, Ops: slices.Sorted(maps.Keys(ops)), Key: l.key, Explanation: e.text}
	proof.Focus.Did = map[int]string{}
	for _, index := range proof.Ops {
		p := *ops[index]
		if records := reports[index]; len(records) > 0 {
			proof.Focus.Did[index] = l.did(records)
			if p.F == Poll && !slices.Contains(e.whole, ops[index]) {
				p.Output = l.pollResult(records)
				if l.kafka {
					p.Input = []any{[]any{Poll}}
				}
			}
		}
		witness = append(witness, p)
	}
	return proof, witness
}

// withAcknowledgements returns the records of the example and the acknowledgements of their values, once each and in the order of delivery.
func (e example) withAcknowledgements(l *log) []record {
	all := slices.Clone(e.records)
	for _, r := range e.records {
		if acknowledgement, exists := l.acknowledgement(r.value); exists && !slices.Contains(all, acknowledgement) {
			all = append(all, acknowledgement)
		}
	}
	slices.SortStableFunc(all, func(a, b record) int { return a.sequence - b.sequence })
	return all
}

// acknowledgement returns the record with which the write of a value was acknowledged, if there is one.
func (l *log) acknowledgement(value int64) (record, bool) {
	if l.acknowledgements == nil {
		l.acknowledgements = make(map[int64]record, len(l.acknowledged))
		for _, r := range l.acknowledged {
			l.acknowledgements[r.value] = r
		}
	}
	r, exists := l.acknowledgements[value]
	return r, exists
}

// subscriptions returns those whose beginning the example must show. Without it, two subscriptions of one process would look like one.
func (e example) subscriptions() []*subscription {
	var shown []*subscription
	if e.start != nil && e.start.hasStart {
		shown = append(shown, e.start)
	}
	for _, r := range e.records {
		follows := func(other record) bool {
			return other.via != nil && other.via != r.via && other.op.Process == r.op.Process && other.sequence < r.sequence
		}
		if r.via != nil && r.via.opened != nil && slices.ContainsFunc(e.records, follows) {
			shown = append(shown, r.via)
		}
	}
	return shown
}

// pollResult writes records as the result of a poll.
func (l *log) pollResult(records []record) any {
	pairs := make([]any, len(records))
	for i, r := range records {
		pairs[i] = []int64{r.offset, r.value}
	}
	if l.kafka {
		return []any{[]any{Poll, []any{[]any{l.key, pairs}}}}
	}
	return pairs
}

// did describes the records that one operation reported, for [harness.Focus].
func (l *log) did(records []record) string {
	var parts []string
	for i, r := range records {
		verb := "acknowledged "
		if r.via != nil {
			verb = "delivered "
		}
		if i > 0 && r.via != nil && records[i-1].via != nil {
			verb = ""
		}
		parts = append(parts, verb+l.describe(r))
	}
	return strings.Join(parts, ", then ")
}

// String names the log in a sentence.
func (l *log) String() string {
	if l.key == "" {
		return "the log"
	}
	return "log " + l.key
}

// content names the value of a record: "7", or "the delete of 7".
func (l *log) content(r record) string {
	if r.value < 0 && !l.kafka {
		return fmt.Sprintf("the delete of %d", -r.value)
	}
	return fmt.Sprint(r.value)
}

// writeOf begins a sentence about the operation that wrote a record: "The write of 7", or "The delete of 7".
func (l *log) writeOf(r record) string {
	if r.value < 0 && !l.kafka {
		return fmt.Sprintf("The delete of %d", -r.value)
	}
	return fmt.Sprintf("The write of %d", r.value)
}

func (l *log) describe(r record) string {
	return fmt.Sprintf("%s at offset %d", l.content(r), r.offset)
}

// subscriber begins a sentence about the subscription that delivered a record.
func (l *log) subscriber(r record) string {
	return fmt.Sprintf("A subscription to %s %s", l, where(r.op))
}

// where tells the subscriptions apart: "on n2", or "by process 3" in a history without nodes.
func where(p *history.Pair) string {
	if p.Node == "" {
		return fmt.Sprintf("by process %d", p.Process)
	}
	return p.Endpoint().On()
}

// reported says how a record is known: "acknowledged by n1", or "delivered to process 3".
func reported(r record) string {
	verb := "acknowledged"
	if r.via != nil {
		verb = "delivered"
	}
	if r.op.Node == "" {
		return fmt.Sprintf("%s to process %d", verb, r.op.Process)
	}
	return verb + " " + r.op.Endpoint().By()
}
