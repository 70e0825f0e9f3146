package impact

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/latency"
)

// OutcomeOf returns how an operation ended, however long a success took.
func OutcomeOf(p *history.Pair, timeout time.Duration) Outcome {
	switch {
	case p.Answered():
		return Served
	case p.RateLimited:
		return Limited
	case p.Pending:
		return Pending
	case p.End < 0 || latency.TimedOut(p, timeout):
		return Hung
	}
	return Failed
}

// operations are in the order of their invocations.
type operations []*history.Pair

func loadOf(h history.History) (ops operations) {
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.InLoad() {
			ops = append(ops, p)
		}
	}
	return ops
}

func (ops operations) where(keep func(*history.Pair) bool) (kept operations) {
	for _, p := range ops {
		if keep(p) {
			kept = append(kept, p)
		}
	}
	return kept
}

func (ops operations) sentIn(w window) operations {
	ops = ops[sort.Search(len(ops), func(i int) bool { return ops[i].Call >= w.from }):]
	return ops[:sort.Search(len(ops), func(i int) bool { return ops[i].Call >= w.to })]
}

func (ops operations) completedIn(w window) operations {
	return ops.sentIn(w).where(func(p *history.Pair) bool { return !outlives(p, w) })
}

func outlives(p *history.Pair, w window) bool { return p.End < 0 || p.Return >= w.to }

func took(p *history.Pair) time.Duration { return p.Return - p.Call }

// quantile returns a quantile of the latencies, or 0 if there are none.
func (ops operations) quantile(q float64) time.Duration {
	if len(ops) == 0 {
		return 0
	}
	latencies := make([]time.Duration, len(ops))
	for i, p := range ops {
		latencies[i] = took(p)
	}
	slices.Sort(latencies)
	return latencies[int(q*float64(len(ops)-1))]
}

const (
	// slowMargin keeps the jitter of a fast request from making it slow.
	slowMargin = 40 * time.Millisecond
	// minPatience is the shortest wait that counts as a hang.
	minPatience = time.Second
)

// baseline is how a request behaves without faults.
type baseline struct {
	Request
	// slow is an unusual latency for most requests of a period, and patience for a single one.
	// A period is [Slow] if its median latency exceeds slow.
	slow, patience time.Duration
	late           int // successes that exceeded the patience
}

func baselineOf(name string, ops operations) baseline {
	ops = ops.where(func(p *history.Pair) bool { return !p.RateLimited })
	served := ops.where((*history.Pair).Answered)

	b := baseline{Request: Request{Name: name, Sent: len(ops), Served: len(served), Median: served.quantile(0.5)}}
	b.slow = 2*served.quantile(0.9) + slowMargin
	b.patience = max(b.slow, minPatience)
	b.late = len(served.where(b.isLate))
	return b
}

func (b baseline) isLate(p *history.Pair) bool { return took(p) > b.patience }

// isFailing reports whether the request is known not to work without faults.
func (b baseline) isFailing() bool { return b.IsMeasured() && !b.IsHealthy() }

func (b baseline) failures() fraction { return fraction{b.Sent - b.Served, b.Sent} }

func (b baseline) disturbances() fraction { return fraction{b.Sent - b.Served + b.late, b.Sent} }

// Patience returns how long each request may take before it is late. No fixed limit fits both a health check and a request that waits
// for background work, so it follows from the latencies before the first fault.
func Patience(h history.History) map[string]time.Duration {
	load := loadOf(h)
	calm := load.completedIn(window{0, latency.FirstFault(h)})
	limits := map[string]time.Duration{}
	for _, p := range load {
		if limits[p.F] == 0 {
			limits[p.F] = baselineOf(p.F, calm.named(p.F)).patience
		}
	}
	return limits
}

func (ops operations) named(request string) operations {
	return ops.where(func(p *history.Pair) bool { return p.F == request })
}

// fraction is how many of some samples had a property.
type fraction struct{ count, of int }

// significance is the probability below which a difference is not put down to chance. It is low because a grid has many cells.
const significance = 1e-4

// exceeds reports whether a fraction is higher than chance explains, by the Chernoff bound on the tail of the binomial distribution.
func (f fraction) exceeds(usual fraction) bool {
	expected := (float64(usual.count) + 0.5) / float64(usual.of+1) // a few samples do not show that something never happens
	observed := float64(f.count) / float64(max(f.of, 1))
	if observed <= expected {
		return false
	}
	divergence := observed * math.Log(observed/expected)
	if observed < 1 {
		divergence += (1 - observed) * math.Log((1-observed)/(1-expected))
	}
	return math.Exp(-float64(f.of)*divergence) < significance
}
