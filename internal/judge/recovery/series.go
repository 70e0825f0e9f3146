package recovery

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

// The number of samples that show a stream to be as usual. It grows while deviations keep coming, because one of many windows would be
// clean by luck.
const (
	minCleanSamples = 40
	maxCleanSamples = 240
)

// lastingParts is into how many parts the tail of a period is divided. A lasting difference shows in each.
const lastingParts = 4

// series is the requests of a stream in a period, with one way in which they can deviate from a profile.
type series struct {
	period   Period
	samples  Samples
	deviates func(*history.Pair) bool
	usual    share // of the profile's own requests
}

func (s series) since(from time.Duration) Samples {
	return s.samples.Where(func(op *history.Pair) bool { return op.Call >= from })
}

// looksUsual reports whether the latest requests show no sign of a difference. Those before the first good one need not count: an outage
// that has ended says nothing about how often requests fail afterwards.
func (s series) looksUsual() bool {
	firstGood := slices.IndexFunc(s.samples, func(op *history.Pair) bool { return !s.deviates(op) })
	return s.endsAsUsual(s.samples) || firstGood > 0 && s.endsAsUsual(s.samples[firstGood:])
}

func (s series) endsAsUsual(samples Samples) bool {
	needed := min(max(s.usual.of/2, 1), minCleanSamples)
	restBegan := s.period.To - pacing.MinRest
	if len(samples) < needed || samples[0].Call > restBegan {
		return false
	}

	size := max(needed, min(len(samples)/2, maxCleanSamples), len(s.since(restBegan)))
	return !shareOf(samples[len(samples)-size:], s.deviates).hintsAtMore(s.usual)
}

// lasts reports whether the requests clearly deviate throughout the tail of the period.
func (s series) lasts() bool {
	return shareOf(s.since(s.period.Tail().From), s.deviates).isClearlyAbove(s.usual) && s.persists()
}

// persists reports whether the requests deviate more than usual in each part of the tail, by however little.
func (s series) persists() bool {
	window := s.period.Tail()
	tail := s.since(window.From)
	if len(tail) == 0 || tail[0].Call > window.From+window.Length()/2 { // the load has only just resumed
		return false
	}

	parts := min(lastingParts, len(tail))
	for i := range parts {
		part := shareOf(tail[i*len(tail)/parts:(i+1)*len(tail)/parts], s.deviates)
		if part.fraction() <= s.usual.fraction() {
			return false
		}
	}
	return true
}

// isOpen reports whether the last part of the tail clearly deviates, or the whole tail has no request at all.
func (s series) isOpen() bool {
	tail := s.since(s.period.Tail().From)
	last := tail[len(tail)-len(tail)/lastingParts:]
	return len(tail) == 0 || shareOf(last, s.deviates).isClearlyAbove(s.usual)
}

// endOfDeviation returns when the requests stopped deviating with a frequency. That is the point up to which deviations most outweigh
// the other requests, so that a stray error does not prolong an outage, and a stray success does not end it.
func (s series) endOfDeviation(frequency float64) time.Duration {
	midpoint := (frequency + s.usual.fraction()) / 2
	end := s.period.From
	var score, best float64
	for _, op := range s.samples {
		score -= midpoint
		if s.deviates(op) {
			score++
		}
		if score > best {
			best = score
			end = op.Call
		}
	}
	return end
}
