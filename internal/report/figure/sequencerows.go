package figure

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// forever is the end of a period that lasts beyond the violation.
const forever = time.Duration(math.MaxInt64)

// endOrForever returns forever for an end that the diagram does not reach.
func (b *sequenceBuilder) endOrForever(end time.Duration) time.Duration {
	if end >= b.e.Violation.At {
		return forever
	}
	return end
}

// addLeaders draws who led. The labels of messages also say when a deposed leader learned of its successor; events do not.
func (b *sequenceBuilder) addLeaders() {
	terms := slices.Clone(b.e.Diagram.Terms)
	if len(terms) == 0 {
		for _, l := range LeadershipsOf(b.in.Events, b.in.Info.Roles) {
			until := layout.Duration(min(l.To, layout.Milliseconds(b.e.Violation.At)+1))
			terms = append(terms, why.Term{Node: l.Node, Term: l.Term, From: layout.Duration(l.From), Until: until})
		}
	}
	terms = slices.DeleteFunc(terms, func(t why.Term) bool { return t.From > b.e.Diagram.To || t.Until < b.e.Diagram.From })
	b.terms = terms[max(0, len(terms)-maxSequenceTerms):]

	for i, t := range b.terms {
		row := sequenceRow{at: t.From, stage: stageEffect, Class: "leads", nodes: []string{t.Node}, label: "leader"}
		row.Text = electionText(t.Node, t.Term)
		if t.Term > 0 {
			row.label = fmt.Sprint("term ", t.Term)
		}
		rival := slices.IndexFunc(b.terms[:i], func(other why.Term) bool { return t.Term > 0 && other.Term == t.Term && other.Node != t.Node })
		if rival >= 0 {
			row.Class += " bad"
			row.Note = layout.Clean(b.terms[rival].Node, 20) + " was already the leader of this term"
		}
		b.add(row)

		end := b.endOrForever(t.Until)
		deposed := end
		for _, later := range b.terms[i+1:] {
			if later.Term > t.Term && t.Term > 0 {
				deposed = min(deposed, later.From)
			}
		}
		b.periods = append(b.periods, lanePeriod{class: leaderSpan, node: t.Node, from: t.From, to: deposed})
		if deposed < end {
			b.periods = append(b.periods, lanePeriod{class: deposedSpan, node: t.Node, from: deposed, to: end})
		}
	}
}

// addFaults draws the faults during the diagram. If there are too many, those that the violation does not need are left out first.
func (b *sequenceBuilder) addFaults() {
	d := b.e.Diagram
	strikes := slices.DeleteFunc(slices.Clone(b.in.History.Strikes), func(s history.Strike) bool { return !s.Overlaps(d.From, d.To) })
	importance := func(s history.Strike) int {
		return slices.Index([]why.Need{why.NotNeeded, "", why.Unclear, why.OneCause, why.Needed}, b.e.NeedOf(s.ID))
	}
	slices.SortStableFunc(strikes, func(p, q history.Strike) int {
		return cmp.Or(importance(q)-importance(p), cmp.Compare(q.Began, p.Began))
	})

	for _, s := range strikes[:min(len(strikes), maxSequenceFaults)] {
		i := slices.IndexFunc(b.in.Results.Faults, func(f record.FaultResult) bool { return f.ID == s.ID })
		if i >= 0 {
			b.addFault(s, b.in.Results.Faults[i], b.e.NeedOf(s.ID))
		}
	}
}

func (b *sequenceBuilder) addFault(s history.Strike, result record.FaultResult, need why.Need) {
	// A fault may first wait for a leader or a call site. The timeline also shows the time at which it took effect.
	start := s.Began
	if s.Start > 0 && s.Start <= b.e.Violation.At {
		start = s.Start
	}

	row := sequenceRow{at: start, stage: stageFault, Class: "fault", nodes: s.Nodes, Text: FaultSentence(result), Need: need}
	if len(s.Sides) == 2 && row.Text == FaultText(result) { // a partition of a special kind, such as stagger
		row.Note = row.Text
		row.Text = nodesWere(s.Sides[0]) + " partitioned from " + NodeList(s.Sides[1])
	}
	b.add(row)

	// Some links of such a partition work long before the last one does.
	if len(s.Sides) > 0 && s.Heal > 0 && s.End-s.Heal >= messages.SlowTransit && s.Heal < b.e.Violation.At {
		b.add(sequenceRow{at: s.Heal, stage: stageFault, Class: "fault", Text: "the partition began to heal"})
	}

	healed := forever
	if s.End > 0 {
		healed = b.endOrForever(s.End)
	}
	if healed != forever {
		b.add(sequenceRow{at: healed, stage: stageFault, Class: "fault", nodes: s.Nodes, Text: healSentence(s)})
	}
	for _, node := range s.Nodes[:min(len(s.Nodes), maxLanes)] {
		b.periods = append(b.periods, lanePeriod{class: faultSpan, node: node, from: start, to: healed})
	}
}

// healSentence says how a fault ended.
func healSentence(s history.Strike) string {
	switch {
	case s.Effects.Restarts:
		return NodeList(s.Nodes) + " restarted"
	case s.Effects.Pauses:
		return NodeList(s.Nodes) + " resumed"
	case len(s.Sides) > 0:
		return "the partition healed"
	}
	return "the " + layout.Clean(faultname.Kind(s.Fault), 40) + " fault ended"
}

func (b *sequenceBuilder) addMoment() {
	m := b.e.Moment
	if !m.IsDecisive() {
		return
	}
	b.add(sequenceRow{
		at: m.After.At, stage: stageMoment, Class: "moment",
		Text: fmt.Sprintf("From here on, %d of %d futures fail", m.After.Hits, m.After.Runs),
		Note: joinNotes(layout.Clean(m.Event, 120), fmt.Sprintf("%d of %d failed just before", m.Before.Hits, m.Before.Runs)),
	})
}

// addMessages draws the messages. A late one gets one row for its sending and one for its delivery.
func (b *sequenceBuilder) addMessages() {
	needs := map[int]why.Need{}
	if b.e.Messages != nil {
		for _, m := range b.e.Messages.Found {
			needs[m.ID] = m.Need
		}
	}

	shown := b.e.Diagram.Messages
	for _, m := range shown[:min(len(shown), maxSequenceMessages)] {
		arrived := m.Delivered != nil && *m.Delivered <= b.e.Violation.At
		if !arrived || m.IsLate() {
			b.addDeparture(m, arrived)
		}
		if arrived {
			b.addArrival(m, needs[m.ID])
		}
	}
}

func messageRow(m messages.Message, at time.Duration) sequenceRow {
	title := layout.Clean(m.Title(), 80)
	return sequenceRow{
		at: at, stage: stageMessage, Class: "message", from: m.From, to: m.To, Arrow: &arrow{Class: "arrow", Label: title},
		Text: layout.Clean(m.Route(), 50) + ": " + title,
	}
}

// joinNotes joins the parts of a note that are not empty.
func joinNotes(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

// addDeparture draws a message that did not arrive promptly.
func (b *sequenceBuilder) addDeparture(m messages.Message, arrived bool) {
	row := messageRow(m, m.Sent)
	row.stops = true
	row.Arrow.Class += " stops"

	fate := "delayed"
	switch {
	case m.Held != nil && *m.Held > m.Sent:
		fate = "caught in flight by the partition"
	case m.Held != nil:
		fate = "held by the partition"
	case m.WaitedInSocket():
		fate = "waited unread in the socket of " + layout.Clean(m.To, 20)
	}
	switch {
	case arrived:
		b.periods = append(b.periods, lanePeriod{class: waitSpan, node: m.To, sender: m.From, from: m.Sent, to: *m.Delivered})
	case m.Dropped != nil && *m.Dropped <= b.e.Violation.At:
		fate = "dropped"
	default:
		fate += ", and was not delivered before the violation"
	}

	row.Note = joinNotes(layout.Clean(m.Note(), 120), fate)
	b.add(row)
}

func (b *sequenceBuilder) addArrival(m messages.Message, need why.Need) {
	row := messageRow(m, *m.Delivered)
	row.Need = need
	notes := []string{layout.Clean(m.Note(), 120)}
	if m.IsLate() {
		row.resumes = true
		row.Arrow.Class += " resumes"
		notes = append(notes, "delivered "+prose.HowLong(*m.Delivered-m.Sent)+" after it was sent")
	}

	current := uint64(0)
	for _, t := range b.terms {
		if t.From <= *m.Delivered {
			current = max(current, t.Term)
		}
	}
	if m.Term > 0 && m.Term < current {
		row.Arrow.Old = true
		notes = append(notes, fmt.Sprintf("term %d already had a leader", current))
	}
	if m.ID == b.e.Diagram.LastReceived {
		notes = append(notes, "the last message that "+layout.Clean(m.To, 20)+" received before the violation")
	}
	if need == why.Needed {
		row.Arrow.Class += " needed"
	}

	row.Note = joinNotes(notes...)
	b.add(row)
}

// addViolation draws the operations of the example, or the event if the violation has no operations.
func (b *sequenceBuilder) addViolation() {
	v := b.e.Violation
	f := v.Finding
	if len(f.Ops) == 0 {
		if !slices.ContainsFunc(b.rows, func(r *sequenceRow) bool { return r.at == v.At && strings.HasSuffix(r.Class, " bad") }) {
			b.add(sequenceRow{at: v.At, stage: stageEffect, Class: "call bad", nodes: []string{v.Node}, Text: layout.Clean(f.Summary, 300)})
		}
		return
	}

	focus := layout.FocusOf(f)
	f.Ops, _ = drawnOps(f, maxSequenceOps)
	for _, op := range f.Ops {
		row := sequenceRow{at: layout.Duration(op.CallMS), stage: stageEffect, Class: "call", nodes: []string{op.Node}}
		row.Text = opSentence(op, f, b.in.Results.Phrases, focus)
		if op.ReturnMS != nil && op.Outcome != history.Info {
			row.at = layout.Duration(*op.ReturnMS)
		}
		if op.Index == f.Impossible {
			row.Class += " bad"
			row.Note = layout.Clean(f.Name, 80)
		}
		b.add(row)
	}
}
