package inspect

import (
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file lowers the default rate for an application that is too slow for it. A run that overloads its application tests nothing.

// chooseRate returns 0 if the plan decides the rate, or if the default will do. In simulation, computing takes no time. found has what
// the inspection adds to the plan's requests.
func (in *inspection) chooseRate(ctx context.Context, c choice, found plans.Plan) (rate float64, note string) {
	isOpen := in.Plan.Rate == 0 && !in.Plan.Given["rate"] && !in.Choices.IsComplete()
	if !isOpen || !c.isApplication || c.protocol != "http" || in.Plan.Runtime == harness.VirtualRuntime {
		return 0, ""
	}

	entry := c.connect[0]
	found.Port = c.ports[entry.Node]
	in.Progress("timing the requests")
	latency := in.Latency(ctx, plans.Inspection{Found: found}.ApplyTo(in.Plan), in.cluster.Node(entry.Node), in.nodeAt(entry, found.Port))
	if rate = rateFor(latency); rate == pacing.ApplicationRate {
		return 0, ""
	}
	return rate, fmt.Sprintf(`a request takes %s, so the load is %g requests/s; "rate" changes that`, prose.HowLong(latency), rate)
}

// rateFor returns the highest of a few rates that keeps one thread idle for half of the time, so that a backlog can drain. The steps are
// coarse, so that the runs of one project have the same rate.
func rateFor(latency time.Duration) float64 {
	const maxUtilization = 0.5
	var rate float64
	for _, rate = range []float64{pacing.ApplicationRate, 10, 5, 2} {
		if rate*latency.Seconds() <= maxUtilization {
			break
		}
	}
	return rate
}
