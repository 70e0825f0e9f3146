package investigate

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
)

// How much a diagram shows at most.
const (
	maxShownMessages  = 12
	maxShownElections = 2
	maxShownFaults    = 4
)

// diagram selects the messages that explain the violation. Its rules know nothing about any protocol, and work without labels.
func (a *analysis) diagram() why.Diagram {
	d := why.Diagram{From: a.diagramStart(), To: a.diagramEnd()}
	d.Terms = termsOf(a.messages, a.recorded.Events, d.To)

	p := picker{node: a.Violation.Node, from: d.From, to: d.To}
	for i := range a.messages {
		m := &a.messages[i]
		if m.HasContent() {
			d.Recorded++
		}
		if isSubstantial(m) && m.Sent <= p.to {
			p.candidates = append(p.candidates, m)
		}
	}

	// The order of the rules is their priority.
	if a.Messages != nil {
		for _, found := range a.Messages.Found {
			p.add(&a.messages[found.ID-1])
		}
	}
	for _, e := range a.elections(d) {
		p.addExchange(p.lastDelivered(e.Node, e.At, nil))
	}
	p.addLate()
	p.addNew(a.rarestDelivered(d.From, d.To))
	p.addUndeliveredDuring(a.Violation.Finding.Ops)
	p.addFirstUndelivered()
	if last := a.lastReceived(); last != nil && *last.Delivered <= d.To {
		p.add(last)
		d.LastReceived = last.ID
	}

	for _, m := range p.picked {
		d.Messages = append(d.Messages, *m)
	}
	slices.SortFunc(d.Messages, func(p, q messages.Message) int { return p.ID - q.ID })
	return d
}

// lastReceived returns the last message that reached the node of the violation before it, if that says something: either the node then
// heard nothing for a while, or the message may have triggered an event such as a crash. Otherwise it returns nil.
func (a *analysis) lastReceived() (last *messages.Message) {
	const silence = 100 * time.Millisecond
	v := a.Violation
	for i := range a.messages {
		m := &a.messages[i]
		if m.To == v.Node && isSubstantial(m) && m.DeliveredBetween(0, v.At) && (last == nil || *m.Delivered >= *last.Delivered) {
			last = m
		}
	}
	if last == nil || len(v.Finding.Ops) > 0 && v.At-*last.Delivered < silence {
		return nil
	}
	return last
}

// diagramStart returns when the first thing happened that the diagram must show.
func (a *analysis) diagramStart() time.Duration {
	const leadIn = 5 * time.Millisecond // for the messages that a fault catches in flight
	start := a.Violation.Began
	for _, op := range a.Violation.Finding.Ops {
		start = min(start, fromMilliseconds(op.CallMS))
	}
	if a.Moment != nil && a.Moment.Before != nil {
		start = min(start, a.Moment.Before.At)
	}

	shown := 0
	for _, s := range slices.Backward(a.faults()) {
		need := a.NeedOf(s.ID)
		// Futures from the end of such a fault mostly pass, so it has at most prepared the state that a later fault has exploited.
		isPrelude := need == why.Unclear && shown > 0 && a.Moment.IsDecisive() && s.End > 0 && s.End < start
		if need != why.NotNeeded && !isPrelude && !a.NeedsNoFault() && shown < maxShownFaults {
			shown++
			start = min(start, s.Began)
		}
	}
	return start - leadIn
}

// diagramEnd returns the time of the violation, or of the first fault that a shortened run has shown not to matter. The time after the
// shortened load is included, because data is often lost while the cluster recovers.
func (a *analysis) diagramEnd() time.Duration {
	for _, s := range injectedBefore(a.recorded.History.Strikes, a.Violation.At) {
		if s.Began >= a.end() {
			return s.Began - 1
		}
	}
	return a.Violation.At
}

// elections returns the last elections in a diagram whose exact time is known, the latest first.
func (a *analysis) elections(d why.Diagram) []harness.Event {
	var elections []harness.Event
	for _, t := range d.Terms {
		elections = append(elections, harness.Event{At: t.From, Node: t.Node})
	}
	if len(elections) == 0 {
		elections = slices.DeleteFunc(slices.Clone(a.recorded.Events), func(e harness.Event) bool {
			return e.Kind != harness.NodeLeads || e.Term == 0
		})
	}

	elections = slices.DeleteFunc(elections, func(e harness.Event) bool { return e.At < d.From || e.At > d.To })
	slices.Reverse(elections)
	return elections[:min(len(elections), maxShownElections)]
}

// picker collects the messages of a diagram.
type picker struct {
	node       string // of the violation; "" if it concerns the whole cluster
	from, to   time.Duration
	candidates []*messages.Message // in the order of sending
	picked     []*messages.Message
}

// add picks a message, unless it is nil or the diagram is full.
func (p *picker) add(m *messages.Message) {
	if m != nil && len(p.picked) < maxShownMessages && !slices.Contains(p.picked, m) {
		p.picked = append(p.picked, m)
	}
}

// addNew picks a message unless the diagram has one like it on the same link.
func (p *picker) addNew(m *messages.Message) {
	isAlike := func(other *messages.Message) bool {
		return other.From == m.From && other.To == m.To && other.Kind == m.Kind && other.Term == m.Term && (other.Held == nil) == (m.Held == nil)
	}
	if m != nil && !slices.ContainsFunc(p.picked, isAlike) {
		p.add(m)
	}
}

// lastDelivered returns the last message that reached a node by some time and that accept, if it is not nil, accepts. It may return nil.
func (p *picker) lastDelivered(node string, by time.Duration, accept func(*messages.Message) bool) (last *messages.Message) {
	for _, m := range p.candidates {
		if m.To != node || !m.DeliveredBetween(0, by) || accept != nil && !accept(m) {
			continue
		}
		if last == nil || *m.Delivered >= *last.Delivered {
			last = m
		}
	}
	return last
}

// addExchange picks a message, and the one in the opposite direction to which it most likely responds.
func (p *picker) addExchange(response *messages.Message) {
	if response == nil {
		return
	}
	p.add(response)

	onConnection := p.lastDelivered(response.From, response.Sent, func(m *messages.Message) bool { return m.Connection == response.Connection })
	onLink := p.lastDelivered(response.From, response.Sent, func(m *messages.Message) bool { return m.From == response.To })
	p.add(cmp.Or(onConnection, onLink))
}

// addLate picks the last message that a partition or a pause held up and that then reached the node of the violation, since it carries old
// news. Either of two such messages may suffice, in which case neither is needed.
func (p *picker) addLate() {
	wasHeldUp := func(m *messages.Message) bool {
		return m.To == p.node && m.DeliveredBetween(p.from, p.to) && (m.Held != nil || m.WaitedInSocket())
	}
	if !slices.ContainsFunc(p.picked, wasHeldUp) {
		p.add(p.lastDelivered(p.node, p.to, wasHeldUp))
	}
}

// isUndelivered reports whether a fault kept a message from arriving on time.
func isUndelivered(m *messages.Message) bool { return m.Held != nil || m.Dropped != nil }

// addUndeliveredDuring picks, for each operation, the first message that its node sent meanwhile and that did not get through.
func (p *picker) addUndeliveredDuring(ops []record.OpResult) {
	for _, op := range ops {
		if op.ReturnMS == nil {
			continue
		}
		i := slices.IndexFunc(p.candidates, func(m *messages.Message) bool {
			return m.From == op.Node && isUndelivered(m) && m.Sent >= fromMilliseconds(op.CallMS) && m.Sent <= fromMilliseconds(*op.ReturnMS)
		})
		if i >= 0 {
			p.addNew(p.candidates[i])
		}
	}
}

// addFirstUndelivered picks the first message from the node of the violation that did not get through, and the first one to that node.
func (p *picker) addFirstUndelivered() {
	for _, isAtNode := range []func(*messages.Message) bool{
		func(m *messages.Message) bool { return m.From == p.node },
		func(m *messages.Message) bool { return m.To == p.node },
	} {
		matches := func(m *messages.Message) bool { return isUndelivered(m) && isAtNode(m) && m.Sent >= p.from }
		if i := slices.IndexFunc(p.candidates, matches); i >= 0 && !slices.ContainsFunc(p.picked, matches) {
			p.add(p.candidates[i])
		}
	}
}
