package clients

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// This file times the calls of a plan on a project that is being inspected, and is thrown away afterwards.

// timingTimeout limits the setup and all requests together.
const timingTimeout = time.Minute

// Latency returns the mean time that the first HTTP requests of the calls take, or 0 if that cannot be measured. It sends the requests of
// "formed" first, because a call that lacks its login is rejected long before it would have been served. The first commands of "formed" must
// have run. No port of an inspected node is published, so every connection takes a detour.
func (cl *Clients) Latency(ctx context.Context, entry *nodes.Node, detour discover.Node) time.Duration {
	if cl.calls == nil {
		return 0
	}
	ctx, cancel := context.WithTimeout(ctx, timingTimeout)
	defer cancel()
	own := *cl
	own.detour = &detour
	if own.setup != nil && own.setUp(ctx, []*nodes.Node{entry}) != nil {
		return 0 // the run will say why
	}

	r := own.newDirectRequester(entry)
	defer func() { _ = r.Close() }()
	var total, timed time.Duration
	for _, call := range own.calls.All() {
		if latency := r.shortestTimeOf(ctx, call); latency > 0 {
			total += latency
			timed++
		}
	}
	return total / max(timed, 1)
}

// shortestTimeOf tries a few times, because the first request may load code, and the host may be busy during any. It returns 0 if a
// request gets no response.
func (r *requester) shortestTimeOf(ctx context.Context, call template.Call) (shortest time.Duration) {
	const samples = 5
	first := call.Requests()[0]
	if first.Protocol != template.HTTP || first.Port != 0 {
		return 0
	}
	how := hasEffect
	if first.IsSafe() {
		how = readOnly
	}

	for range samples {
		value := fmt.Sprint(r.probeValue())
		r.callOptions = callOptions{browses: call.IsNamed(), callValue: value}
		began := time.Now()
		if _, err := r.send(ctx, r.node, first, template.Values{"key": "u0", "value": value}, how); err != nil {
			return 0
		}
		shortest = min(cmp.Or(shortest, timingTimeout), time.Since(began))
	}
	return shortest
}
