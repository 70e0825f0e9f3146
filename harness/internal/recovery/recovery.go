// Package recovery decides from an application's operations whether it works. A run uses it to pace its faults, and the check applies it to
// the same history, so the two agree.
package recovery

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

const (
	// enoughSamples is how many operations show the state of a stream. One of them may fail, as happens in healthy applications too.
	enoughSamples = 5
	// sparseWait is how long a period must last for fewer operations to suffice, because the rate is low or limited.
	sparseWait = 10 * time.Second
)

// Stream is one kind of request to one node.
type Stream struct{ Node, F string }

// Period is a time without a fault.
type Period struct {
	From, To time.Duration
	Ops      []history.Pair // those that were invoked in the period, in that order
}

// Between returns the part of a history between two times.
func Between(ops []history.Pair, from, to time.Duration) Period {
	byCall := func(p history.Pair, at time.Duration) int { return cmp.Compare(p.Call, at) }
	first, _ := slices.BinarySearchFunc(ops, from, byCall)
	last, _ := slices.BinarySearchFunc(ops, to, byCall)
	return Period{From: from, To: to, Ops: ops[first:max(first, last)]}
}

// Length returns how long the period lasts.
func (p Period) Length() time.Duration { return p.To - p.From }

// Last returns the end of the period.
func (p Period) Last(d time.Duration) Period { return Between(p.Ops, max(p.From, p.To-d), p.To) }

// Samples are completed operations, in the order of their invocations.
type Samples []*history.Pair

// Failures returns the operations that were not served.
func (s Samples) Failures() Samples {
	return slices.DeleteFunc(slices.Clone(s), (*history.Pair).Answered)
}

// Samples returns the operations of a stream, and whether it left out any because of a rate limit. They end before the first one that
// outlasts the period, because quick successes would otherwise outnumber the requests that hang.
func (p Period) Samples(s Stream) (samples Samples, isLimited bool) {
	for i := range p.Ops {
		switch op := &p.Ops[i]; {
		case op.Node != s.Node || op.F != s.F:
		case op.End < 0 || op.Return > p.To:
			return samples, isLimited
		case op.RateLimited:
			isLimited = true
		default:
			samples = append(samples, op)
		}
	}
	return samples, isLimited
}

// Serves reports whether a stream is known to work at the end of the period.
func (p Period) Serves(s Stream) bool {
	samples, isLimited := p.Samples(s)
	if len(samples) < enoughSamples {
		hasResponded := len(samples) > 0 || isLimited
		return hasResponded && len(samples.Failures()) == 0 && p.Length() >= sparseWait
	}

	since := samples[len(samples)-1].Call - pacing.MinRest
	if since < p.From && !isLimited {
		return false
	}
	first := slices.IndexFunc(samples, func(op *history.Pair) bool { return op.Call >= since })
	latest := samples[min(first, len(samples)-enoughSamples):]
	return len(latest.Failures())*enoughSamples <= len(latest)
}

// Outage returns the samples of the second half of the period if they show that a stream does not work, and otherwise nil. That takes more
// evidence than the opposite of [Period.Serves]: most of them must have failed.
func (p Period) Outage(s Stream) Samples {
	samples, _ := p.Last(p.Length() / 2).Samples(s)
	failures := len(samples.Failures())
	if 2*failures < enoughSamples || 2*failures <= len(samples) || p.Serves(s) {
		return nil
	}
	return samples
}

// Works reports whether recent writes have become visible. It is also true if there has been nothing to see for a while.
func (p Period) Works() bool {
	work := WorkIn(p.Last(max(sparseWait, p.Length()/2)).Ops)
	return len(work.Seen) > 0 || p.Length() >= sparseWait && WorkIn(p.Ops).Missed == 0
}

// StalledWrites returns how many writes of the second half of the period were missed, if they show that no work is done. Otherwise it is 0.
func (p Period) StalledWrites() int {
	work := WorkIn(p.Last(p.Length() / 2).Ops)
	if len(work.Seen) > 0 || work.Missed < enoughSamples {
		return 0
	}
	return work.Missed
}

// HasBacklog reports whether a request has been waiting for a second at the end of the period, or the writes of that second were all missed.
func (p Period) HasBacklog() bool {
	latest := p.Last(time.Second)
	isWaiting := func(op history.Pair) bool { return op.Call < latest.From && (op.End < 0 || op.Return > p.To) }
	work := WorkIn(latest.Ops)
	return slices.ContainsFunc(p.Ops, isWaiting) || len(work.Seen) == 0 && work.Missed > 0
}
