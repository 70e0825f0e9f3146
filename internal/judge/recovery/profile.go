package recovery

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/responses"
)

// A request is slow if it takes SlowFactor times the usual 90th percentile, and SlowMargin more. A busy host stays well below that.
const (
	SlowFactor = 3
	SlowMargin = 250 * time.Millisecond
)

func slowAbove(usual time.Duration) time.Duration { return SlowFactor*usual + SlowMargin }

// Profile is how an application behaved in a period. run.json has those of a control.
type Profile struct {
	To        time.Duration   `json:"to_ns"`
	Streams   []StreamProfile `json:"streams"`
	Links     []LinkProfile   `json:"links,omitempty"`
	IsStalled bool            `json:"stalled,omitempty"` // no write became visible
}

// StreamProfile is how the requests of a stream fared.
type StreamProfile struct {
	Stream
	Sent   int `json:"sent"`
	Served int `json:"served"`

	// The other fields are about the requests that were served.
	Median    time.Duration          `json:"median_ns,omitempty"`
	SlowAbove time.Duration          `json:"slow_above_ns,omitempty"`
	Slow      int                    `json:"slow,omitempty"`
	Forms     map[responses.Form]int `json:"forms,omitempty"`
}

// ProfileOf describes some streams in a period.
func ProfileOf(p Period, streams []Stream) Profile {
	profile := Profile{To: p.To, Links: p.linkProfiles(), IsStalled: p.stalledWrites() > 0}
	for _, s := range streams {
		profile.Streams = append(profile.Streams, streamProfileOf(s, p.Samples(s)))
	}
	return profile
}

// baselineOf is [ProfileOf] without the errors with which an application may begin.
func baselineOf(p Period, streams []Stream) Profile {
	profile := Profile{To: p.To, Links: p.linkProfiles()}
	for _, s := range streams {
		samples := p.Samples(s)
		for len(samples) > 0 && HasFailed(samples[0]) && !samples[0].RateLimited {
			samples = samples[1:]
		}
		profile.Streams = append(profile.Streams, streamProfileOf(s, samples))
	}
	return profile
}

func streamProfileOf(s Stream, samples Samples) StreamProfile {
	served := samples.Where((*history.Pair).Answered)
	profile := StreamProfile{Stream: s, Sent: len(samples), Served: len(served), Forms: map[responses.Form]int{}}
	if len(served) == 0 {
		return profile
	}

	profile.Median = served.Quantile(0.5)
	profile.SlowAbove = slowAbove(served.Quantile(0.9))
	profile.Slow = shareOf(served, profile.IsSlow).count
	for _, op := range served {
		if op.Form != "" {
			profile.Forms[responses.Form(op.Form)]++
		}
	}
	return profile
}

// Quantile returns a quantile of the latencies. There must be a sample.
func (s Samples) Quantile(q float64) time.Duration {
	latencies := make([]time.Duration, len(s))
	for i, op := range s {
		latencies[i] = op.Return - op.Call
	}
	slices.Sort(latencies)
	return latencies[int(q*float64(len(s)-1))]
}

// IsSlow reports whether an operation took much longer than those of the profile.
func (p StreamProfile) IsSlow(op *history.Pair) bool { return op.Return-op.Call > p.SlowAbove }

// Of returns the profile of a stream. That of all requests has only their counts.
func (p Profile) Of(s Stream) StreamProfile {
	total := StreamProfile{Stream: s}
	for _, stream := range p.Streams {
		if stream.Stream == s {
			return stream
		}
		if s == (Stream{}) {
			total.Sent += stream.Sent
			total.Served += stream.Served
		}
	}
	return total
}
