package harness

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// hardlyServed is the share of the clients' time with an answer below which a cluster did not work before the first fault.
// It is low, because where only the leader answers, the clients of the other nodes never have an answer.
const hardlyServed = 0.1

func stoodStill(still string) string { return "the host was overloaded (" + still + ")" }

// judgeTiming sets UnreliableTiming. baseline is the share of the clients' time without an answer before the first fault.
func (res *Results) judgeTiming(rec Case, baseline *float64) {
	res.UnreliableTiming = tooBusy(rec, baseline)
	if waits := waitsByClock(rec.Events); waits != "" {
		res.UnreliableTiming = waits
		res.Notes = append(res.Notes, waits)
	}
}

// tooBusy says why it proves nothing that clients had no answer, or a late one, or returns "". What they were answered stays
// proven. normal is the share of their time without an answer before the first fault.
func tooBusy(rec Case, normal *float64) string {
	if still := stillness(rec.Events); still != "" {
		return stoodStill(still)
	}
	if normal == nil || 1-*normal >= hardlyServed {
		return ""
	}

	reason := "the cluster was barely available"
	if slices.ContainsFunc(rec.History.Strikes, history.Strike.Struck) {
		reason += " before the first fault"
	}
	if rec.Info.Runtime != VirtualRuntime { // the host's load cannot affect a simulation
		reason += ", or the host was overloaded"
	}
	return fmt.Sprintf("%s (clients got no response for %s of the time)", reason, Percent(*normal))
}

// waitsByClock says why silence is not the fault of the system in a run with such an event, or returns "".
func waitsByClock(events []Event) string {
	for _, e := range events {
		if e.Kind == WaitsByClock {
			return fmt.Sprintf("timeouts may be an artifact of the clock fault, which skews the program's clock but not the kernel's. "+
				"Thread %s on %s sleeps until a wall-clock time, so it may wake at the wrong moment", e.Text, e.Node)
		}
	}
	return ""
}

// stillness says in one line how often capsize itself stood still, or "" if it never did.
func stillness(events []Event) string {
	var first, longest Event
	times := 0
	for _, e := range events {
		if e.Kind != Stalled {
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
		return fmt.Sprintf("capsize stalled for %s and resumed at %s", HowLong(first.For), At(first.At))
	}
	return fmt.Sprintf("capsize stalled %d times, for up to %s; the first stall ended at %s", times, HowLong(longest.For),
		At(first.At))
}
