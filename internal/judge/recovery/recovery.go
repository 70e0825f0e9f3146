// Package recovery compares how an application behaves after a fault with how it behaved before. A run uses it to pace its faults, and the
// judge applies it to the same history, so the two agree.
//
// A [Profile] describes a [Period] without a fault. A [Norm] has the profiles that count as usual, and finds each [Difference] from them.
package recovery

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

const (
	// enoughSamples is how many operations show whether a stream works at all.
	enoughSamples = 5
	// sparseWait is how long a period must last for fewer operations to suffice, because the rate is low or limited.
	sparseWait = 10 * time.Second
)

// Stream is one kind of request to one node. The zero value stands for all requests.
type Stream struct {
	Node string `json:"node,omitempty"`
	F    string `json:"f,omitempty"`
}

// String names the stream, as in "order on api".
func (s Stream) String() string {
	if s == (Stream{}) {
		return "all calls"
	}
	return s.F + " on " + s.Node
}

func (s Stream) has(op *history.Pair) bool { return s == Stream{} || op.Node == s.Node && op.F == s.F }

// Period is a time without a fault.
type Period struct {
	From, To time.Duration
	Ops      []history.Pair // those that were invoked in the period, in that order
	Links    []Link         // with the traffic of the whole run
}

// Between returns the part of a history between two times.
func Between(ops []history.Pair, from, to time.Duration) Period {
	return Period{Ops: ops}.Between(from, to)
}

// Between returns a part of the period.
func (p Period) Between(from, to time.Duration) Period {
	byCall := func(op history.Pair, at time.Duration) int { return cmp.Compare(op.Call, at) }
	first, _ := slices.BinarySearchFunc(p.Ops, from, byCall)
	last, _ := slices.BinarySearchFunc(p.Ops, to, byCall)
	return Period{From: from, To: to, Ops: p.Ops[first:max(first, last)], Links: p.Links}
}

// Length returns how long the period lasts.
func (p Period) Length() time.Duration { return p.To - p.From }

// Last returns the end of the period.
func (p Period) Last(d time.Duration) Period { return p.Between(max(p.From, p.To-d), p.To) }

// LastingTime is the longest that a difference must last in order to count.
const LastingTime = time.Minute

// Tail returns the end of the period, throughout which a lasting difference must show.
func (p Period) Tail() Period { return p.Last(min(p.Length()/2, LastingTime)) }

// Samples are completed operations, in the order of their invocations.
type Samples []*history.Pair

// Where returns some of the samples.
func (s Samples) Where(keep func(*history.Pair) bool) Samples {
	return slices.DeleteFunc(slices.Clone(s), func(op *history.Pair) bool { return !keep(op) })
}

// AreMostly reports whether more than half of the samples have a property.
func (s Samples) AreMostly(has func(*history.Pair) bool) bool { return 2*len(s.Where(has)) > len(s) }

// HasFailed reports whether an operation was not served.
func HasFailed(op *history.Pair) bool { return !op.Answered() }

// IsRejected reports whether the application refused an operation on purpose.
func IsRejected(op *history.Pair) bool { return op.Rejected || op.RateLimited }

// Samples returns the operations of a stream. They end before the first one that outlasts the period, because quick successes would
// otherwise outnumber the requests that hang.
func (p Period) Samples(s Stream) (samples Samples) {
	for i := range p.Ops {
		switch op := &p.Ops[i]; {
		case !s.has(op):
		case op.End < 0 || op.Return > p.To:
			return samples
		default:
			samples = append(samples, op)
		}
	}
	return samples
}

func isUnlimited(op *history.Pair) bool { return !op.RateLimited }

// Serves reports whether most of the latest requests of a stream succeeded, apart from those that a rate limit rejected. It is for a
// period that has nothing to be compared with.
func (p Period) Serves(s Stream) bool {
	all := p.Samples(s)
	samples := all.Where(isUnlimited)
	if len(samples) < enoughSamples {
		return len(all) > 0 && !slices.ContainsFunc(samples, HasFailed) && p.Length() >= sparseWait
	}

	since := all[len(all)-1].Call - pacing.MinRest
	earlier := samples.Where(func(op *history.Pair) bool { return op.Call < since })
	latest := samples[min(len(earlier), len(samples)-enoughSamples):]
	return since >= p.From && latest.AreMostly((*history.Pair).Answered)
}

// Fails reports whether a stream is known not to work. That takes more evidence than the opposite of [Period.Serves].
func (p Period) Fails(s Stream) bool {
	samples := p.Tail().Samples(s).Where(isUnlimited)
	return shareOf(samples, HasFailed).isMost() && !p.Serves(s)
}

// HasBacklog reports whether a request has been waiting for a second at the end of the period, or the writes of that second were all missed.
func (p Period) HasBacklog() bool {
	latest := p.Last(time.Second)
	isWaiting := func(op history.Pair) bool { return op.Call < latest.From && (op.End < 0 || op.Return > p.To) }
	work := WorkIn(latest.Ops)
	return slices.ContainsFunc(p.Ops, isWaiting) || len(work.Seen) == 0 && work.Missed > 0
}
