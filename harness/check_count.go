package harness

import (
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/latency"
)

func (res *Results) count(h history.History) {
	res.Kinds = make(map[string]OpCounts)
	latencies := make([]time.Duration, 0, len(h.Pairs))
	for i := range h.Pairs {
		p := &h.Pairs[i]
		res.countOperation(p)
		if p.Answered() && p.InLoad() {
			latencies = append(latencies, p.Latency())
		}
	}
	res.Latency = Latency(latency.Of(latencies))

	for i := range h.Keyless {
		res.countOperation(&h.Keyless[i])
	}
}

func (res *Results) countOperation(p *history.Pair) {
	kind := res.Kinds[p.F]
	facts.CountOperation(&kind, p)
	res.Kinds[p.F] = kind
	facts.CountOperation(&res.Ops, p)
}
