// Package latency computes the latency figures of results and reports, so that all of them use the same operations and quantiles.
package latency

import (
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// Quantiles are in milliseconds, and 0 if there was no operation. The type converts to harness.Latency.
type Quantiles struct{ P50, P99, Max float64 }

// Of returns the quantiles of some latencies, and sorts them.
func Of(latencies []time.Duration) Quantiles {
	if len(latencies) == 0 {
		return Quantiles{}
	}
	slices.Sort(latencies)
	at := func(q float64) float64 { return float64(quantile(latencies, q).Microseconds()) / 1000 }
	return Quantiles{P50: at(0.5), P99: at(0.99), Max: at(1)}
}

// quantile returns the smallest element of a sorted list that is at least as large as the share q of the elements (nearest
// rank).
func quantile(sorted []time.Duration, q float64) time.Duration {
	at := int(q*float64(len(sorted)) + 0.999999)
	return sorted[min(max(at-1, 0), len(sorted)-1)]
}

// BeforeFaults returns the latency of the load's successful operations that returned before the first fault began. It leaves out the
// first call of each process, which includes connecting. If nodes are given, only their operations count.
func BeforeFaults(h history.History, nodes ...string) (reads, writes Quantiles) {
	until := FirstFault(h)
	var readTimes, writeTimes []time.Duration
	connected := map[int]bool{}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		switch {
		case !p.InLoad() || len(nodes) > 0 && !slices.Contains(nodes, p.Node):
		case !connected[p.Process]:
			connected[p.Process] = true
		case p.Outcome != history.OK || p.Return >= until:
		case p.OnlyReads():
			readTimes = append(readTimes, p.Latency())
		default:
			writeTimes = append(writeTimes, p.Latency())
		}
	}
	return Of(readTimes), Of(writeTimes)
}

// FirstFault returns when the first fault began, or the longest duration if there was none.
func FirstFault(h history.History) time.Duration {
	first := time.Duration(math.MaxInt64)
	for _, s := range h.Strikes {
		if s.Struck() {
			first = min(first, s.Began)
		}
	}
	return first
}

// TimedOut reports whether an unsuccessful operation ended because of its timeout. It allows for a client that gives up shortly before
// its deadline.
func TimedOut(p *history.Pair, timeout time.Duration) bool {
	return p.Hung || timeout > 0 && p.Return-p.Call >= timeout*9/10
}
