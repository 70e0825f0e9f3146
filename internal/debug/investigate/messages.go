package investigate

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
)

// stream has the messages of one direction of a connection that were delivered in the time under analysis, in order.
type stream []*messages.Message

func (s stream) last() *messages.Message { return s[len(s)-1] }

// replaysPerFuture times the number of futures is how many replays may have been spent on messages when another stream is begun.
const replaysPerFuture = 3

// findNeededMessages looks for messages that must arrive for the violation to occur.
//
// A connection delivers in order, so withholding a message also withholds the later ones. If the violation survives the loss of all
// messages of a stream, it needs none of them. Otherwise a bisection finds the last one that it needs.
func (a *analysis) findNeededMessages(ctx context.Context) error {
	result := &why.Messages{Until: a.end()}
	if a.Moment.Before != nil {
		result.Since = a.Moment.Before.At
	}

	// Each stream costs at least one replay, and a large cluster has hundreds. So only the most promising ones are tested.
	streams := a.streamsSince(result.Since)
	for _, s := range streams {
		result.Untested += len(s)
	}
	a.Messages = result

	budget := a.lab.replays + replaysPerFuture*a.Futures
	found, err := a.testRareMessage(ctx, result.Since)
	if err != nil {
		return err
	}
	result.Found = found

	for i, s := range streams {
		if a.lab.replays >= budget || i >= a.Futures && len(found) == 0 {
			break
		}

		if !isImplied(s.last(), found) {
			pair := streams[i:min(i+2-i%2, len(streams))]
			if err := a.screen(ctx, pair); err != nil {
				return err
			}
			m, err := a.testStream(ctx, s)
			if err != nil {
				return err
			}
			if m.Need == routine {
				result.Routine++
			} else if m.Need != why.NotNeeded {
				found = append(found, m)
			}
		}

		result.Found = withoutImplied(found)
		result.Tested += len(s)
		result.Untested -= len(s)
	}
	return nil
}

// testRareMessage tests the rarest message that reached the violation's node before the decisive moment, such as a snapshot. It may have
// prepared the state that a later fault has exploited.
func (a *analysis) testRareMessage(ctx context.Context, moment time.Duration) ([]why.Message, error) {
	rare := a.rarestDelivered(a.diagramStart(), moment-1)
	if rare == nil {
		return nil, nil
	}
	m, err := a.testStream(ctx, stream{rare})
	if err != nil || m.Need != why.Needed {
		return nil, err
	}
	return []why.Message{m}, nil
}

// maxRare is how often a kind of message may occur in a run to count as rare.
const maxRare = 3

// countOfKind returns how many messages of the run have a label.
func (a *analysis) countOfKind(kind string) (count int) {
	for i := range a.messages {
		if a.messages[i].HasContent() && a.messages[i].Kind == kind {
			count++
		}
	}
	return count
}

// rarestDelivered returns the last message of the rarest kind that reached the node of the violation in a period, or nil if none is rare.
// If the violation has no node, any receiver counts.
func (a *analysis) rarestDelivered(from, to time.Duration) (rarest *messages.Message) {
	counts := map[string]int{}
	for i := range a.messages {
		m := &a.messages[i]
		if m.To != cmp.Or(a.Violation.Node, m.To) || m.Kind == "" || !isSubstantial(m) || !m.DeliveredBetween(from, to) {
			continue
		}
		if counts[m.Kind] == 0 {
			counts[m.Kind] = a.countOfKind(m.Kind)
		}
		if counts[m.Kind] <= maxRare && (rarest == nil || counts[m.Kind] <= counts[rarest.Kind]) {
			rarest = m
		}
	}
	return rarest
}

// routine is the need of a message for which [analysis.isRoutine] holds. It is never stored.
const routine why.Need = "routine"

// isRoutine reports whether a message is needed only because the node could not have responded at all without it, correctly or not.
// A rare or late message may be the cause even so.
func (a *analysis) isRoutine(m *messages.Message) bool {
	without := a.lab.seriesOf(a.withholding(m))
	isRare := m.Kind != "" && a.countOfKind(m.Kind) <= maxRare
	return without.silent > 0 && without.silent == without.rate.Runs && !isRare && !m.IsLate()
}

// streamsSince returns the streams that delivered content from some time until the violation. Those to the node of the violation come
// first, and then those with the rarest kinds of messages, which are less likely to be routine.
func (a *analysis) streamsSince(since time.Duration) []stream {
	type key struct {
		connection int
		from       string
	}
	var streams []stream
	index := map[key]int{}
	kinds := map[string]int{}
	for i := range a.messages {
		m := &a.messages[i]
		kinds[m.Kind]++
		if !m.HasContent() || !m.DeliveredBetween(since, a.end()) {
			continue
		}

		k := key{m.Connection, m.From}
		if _, known := index[k]; !known {
			index[k] = len(streams)
			streams = append(streams, nil)
		}
		streams[index[k]] = append(streams[index[k]], m)
	}

	rank := func(s stream) (rank [3]int) {
		if !slices.ContainsFunc(s, isSubstantial) {
			rank[0] = 1
		}
		if s[0].To != a.Violation.Node {
			rank[1] = 1
		}
		rank[2] = len(a.messages)
		for _, m := range s {
			if isSubstantial(m) {
				rank[2] = min(rank[2], kinds[m.Kind])
			}
		}
		return rank
	}
	for _, s := range streams {
		slices.SortStableFunc(s, byDelivery) // datagrams overtake each other
	}
	slices.SortStableFunc(streams, func(p, q stream) int {
		first, second := rank(p), rank(q)
		return cmp.Or(slices.Compare(first[:], second[:]), byDelivery(q.last(), p.last()))
	})
	return streams
}

// isSubstantial reports whether a message does more than to maintain a connection.
func isSubstantial(m *messages.Message) bool { return m.HasContent() && !m.Plumbing }

func byDelivery(p, q *messages.Message) int { return cmp.Compare(*p.Delivered, *q.Delivered) }

// withholding returns the experiment in which a message and the later ones of its stream are not delivered.
func (a *analysis) withholding(m *messages.Message) experiment {
	e := experiment{
		from: *m.Delivered, omit: a.omittedFrom(a.end()), ownFirst: true,
		withhold: replay.Stream{From: replay.NameOf(m.From), FromPort: int64(m.FromPort), To: replay.NameOf(m.To), ToPort: int64(m.ToPort)},
	}
	if m.Type == messages.Data { // datagrams are not delivered in the order of their numbers
		e.withholdFrom = uint32(m.ID)
	}
	return e
}

// screen runs the first replay for several streams at once.
func (a *analysis) screen(ctx context.Context, streams []stream) error {
	var experiments []experiment
	for _, s := range streams {
		experiments = append(experiments, a.withholding(s[0]))
	}
	_, err := a.lab.sample(ctx, 1, experiments...)
	return err
}

// survives reports whether the violation still occurs in an experiment. One replay that passes is enough to say no, unless some futures
// pass anyway.
func (a *analysis) survives(ctx context.Context, e experiment) (bool, error) {
	attempts := 3
	if after := a.Moment.After; after != nil && after.Hits == after.Runs {
		attempts = 1
	}
	for n := 1; n <= attempts; n++ {
		if rate, err := a.lab.sample(ctx, n, e); err != nil || rate.Hits > 0 {
			return true, err
		}
	}
	return false, nil
}

// testStream finds the last message of a stream without which the violation is gone. Futures then tell whether that is chance.
func (a *analysis) testStream(ctx context.Context, s stream) (why.Message, error) {
	if survives, err := a.survives(ctx, a.withholding(s[0])); survives || err != nil {
		return why.Message{Evidence: why.Evidence{Need: why.NotNeeded}}, err
	}

	needed := 0
	for spared := len(s); spared-needed > 1; {
		middle := (needed + spared) / 2
		survives, err := a.survives(ctx, a.withholding(s[middle]))
		switch {
		case err != nil:
			return why.Message{}, err
		case survives:
			spared = middle
		default:
			needed = middle
		}
	}

	m := s[needed]
	if a.isRoutine(m) {
		return why.Message{Evidence: why.Evidence{Need: routine}}, nil
	}
	with := experiment{from: *m.Delivered, omit: a.omittedFrom(a.end())}
	if after := a.Moment.After; after != nil && after.At <= with.from && with.omit == a.omittedFrom(after.At) {
		with = a.futuresFrom(after.At) // they have been run already, and futures from a later time fail at least as often
	}
	evidence, err := a.lab.compare(ctx, with, a.withholding(m), a.Futures)
	return why.Message{Message: *m, Evidence: evidence}, err
}

// isImplied reports whether a later message of the same connection is needed. A message that only leads to that one says nothing new.
func isImplied(m *messages.Message, found []why.Message) bool {
	return slices.ContainsFunc(found, func(later why.Message) bool {
		return later.Need == why.Needed && later.Connection == m.Connection && later.Sent >= *m.Delivered
	})
}

// withoutImplied removes the messages that say nothing new, and the unclear ones if any is needed. It orders the others by delivery.
func withoutImplied(found []why.Message) []why.Message {
	anyNeeded := slices.ContainsFunc(found, func(m why.Message) bool { return m.Need == why.Needed })
	kept := slices.DeleteFunc(slices.Clone(found), func(m why.Message) bool {
		return isImplied(&m.Message, found) || anyNeeded && m.Need == why.Unclear
	})
	slices.SortFunc(kept, func(p, q why.Message) int { return byDelivery(&p.Message, &q.Message) })
	return kept
}
