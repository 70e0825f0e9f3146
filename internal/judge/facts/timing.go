package facts

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// HardlyServed is the share of the clients' time with an answer below which a cluster did not work before the first fault.
// It is low, because where only the leader answers, the clients of the other nodes never have an answer.
const HardlyServed = 0.1

// DescribeOverload gives the result of [Stalls] as the reason for a doubt.
func DescribeOverload(still string) string { return "the host was overloaded (" + still + ")" }

// tooBusy says why it proves nothing that clients had no answer, or a late one, or returns "". What they were answered stays
// proven. normal is the share of their time without an answer before the first fault.
func tooBusy(rec Record, normal *float64) string {
	if still := Stalls(rec.Events); still != "" {
		return DescribeOverload(still)
	}
	if normal == nil || 1-*normal >= HardlyServed {
		return ""
	}

	reason := "the cluster was barely available"
	if slices.ContainsFunc(rec.History.Strikes, history.Strike.Struck) {
		reason += " before the first fault"
	}
	if rec.Info.Runtime != record.VirtualRuntime { // the host's load cannot affect a simulation
		reason += ", or the host was overloaded"
	}
	return fmt.Sprintf("%s (clients got no response for %s of the time)", reason, prose.Percent(*normal))
}

// WaitsByClock says why silence is not the fault of the system in a run with such an event, or returns "".
func WaitsByClock(events []record.Event) string {
	for _, e := range events {
		if e.Kind == record.WaitsByClock {
			return fmt.Sprintf("timeouts may be an artifact of the clock fault, which skews the program's clock but not the kernel's. "+
				"Thread %s on %s sleeps until a wall-clock time, so it may wake at the wrong moment", e.Text, e.Node)
		}
	}
	return ""
}

// Stalls says in one line how often capsize itself stood still, or "" if it never did.
func Stalls(events []record.Event) string {
	var first, longest record.Event
	times := 0
	for _, e := range events {
		if e.Kind != record.Stalled {
			continue
		}
		if times++; times == 1 {
			first = e
		}
		if e.For > longest.For {
			longest = e
		}
	}
	switch times {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("capsize stalled for %s and resumed at %s", prose.HowLong(first.For), prose.At(first.At))
	}
	return fmt.Sprintf("capsize stalled %d times, for up to %s; the first stall ended at %s", times, prose.HowLong(longest.For),
		prose.At(first.At))
}

// LoggingDelay is how long after a heal a process may still be reporting what the fault did to it.
const LoggingDelay = 2 * time.Second

// WasStarved reports whether a line that a node logged at some time may be about a fault that took away its disk or its
// memory.
func WasStarved(node string, logged time.Duration, strikes []history.Strike) bool {
	return slices.ContainsFunc(strikes, func(s history.Strike) bool {
		return s.MayEnd && slices.Contains(s.Nodes, node) && s.Overlaps(logged-LoggingDelay, logged)
	})
}
