package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/nodelog"
)

// crashes returns the processes that ended, or failed in their log, although no fault had taken away their disk or
// memory: one finding for each cause.
func crashes(rec Recorded) []Finding {
	var causes []string // in the order of their first events
	events := map[string][]Event{}
	for _, e := range rec.Events {
		if !isFailure(e, rec) {
			continue
		}
		cause := causeOf(e)
		if events[cause] == nil {
			causes = append(causes, cause)
		}
		events[cause] = append(events[cause], e)
	}
	var found []Finding
	for _, cause := range causes {
		found = append(found, crashFinding(cause, events[cause], rec))
	}
	return found
}

// isFailure reports whether an event is a crash or a logged failure that counts against the system.
func isFailure(e Event, rec Recorded) bool {
	if e.Kind != NodeCrashed && e.Kind != NodeLogged {
		return false
	}
	// Before the load, only a failed assertion counts, and only if the cluster started nevertheless.
	if e.At < 0 && (e.Kind == NodeCrashed || rec.Info.Error != "") {
		return false
	}
	return !excused(e, rec.History.Strikes) && !outOfSpace(e, rec)
}

// crashFinding describes the first of the events that have one cause.
func crashFinding(cause string, events []Event, rec Recorded) Finding {
	e := events[0]
	f := Finding{Guarantee: StaysUp, Count: len(events), Log: e.Log, Impossible: -1, Ops: []OpResult{}, Faults: []int{}}

	if e.Kind == NodeCrashed {
		f.Name = "crash"
		f.Summary = fmt.Sprintf("%s crashed at %s%s: %s", e.Node, At(e.At), afterUpgrade(e, rec), cause)
		f.Explanation = fmt.Sprintf("The process on %s exited unexpectedly at %s: %s.", e.Node, At(e.At), e.Text)
		f.during(rec.History.Strikes, e.At, e.At)
	} else {
		f.Name = "failure in a log"
		f.Summary = fmt.Sprintf("%s logged a failure: %s", e.Node, cause)
		// A later event comes from the search of the logs at the end of the run, so its time says nothing.
		if e.At >= 0 && e.At < rec.History.Duration() {
			f.Explanation = fmt.Sprintf("The process on %s reported the failure at %s.", e.Node, At(e.At))
			f.during(rec.History.Strikes, e.At, e.At)
		}
	}

	if len(events) > 1 {
		f.Summary += fmt.Sprintf(" (and %d more with the same cause)", len(events)-1)
	}
	return f
}

// causeOf returns the first line of a panic, or how the process ended.
func causeOf(e Event) string {
	line, _, _ := strings.Cut(e.Log, "\n")
	if isTrouble(line) {
		return strings.TrimSpace(line)
	}
	return cmp.Or(e.Text, "cause unknown")
}

// excused reports whether a fault had taken away the disk or memory of a process that failed. That excuses neither a
// data race nor a failed assertion. A damaged file excuses everything: an assertion is one way to detect it.
func excused(e Event, strikes []history.Strike) bool {
	if damageIn(strikes).hadHit(e.Node, e.At) {
		return true
	}
	return !nodelog.Unsound(e.Log) && slices.ContainsFunc(strikes, func(s history.Strike) bool {
		wasOn := s.Overlaps(e.At, e.At) || e.Kind == NodeLogged && s.Struck() // nothing says when it was logged
		return s.MayEnd && wasOn && slices.Contains(s.Nodes, e.Node)
	})
}

// killed describes the processes that got a SIGKILL which capsize did not send, or returns "".
func killed(rec Recorded) string {
	var all []string
	for _, e := range rec.Events {
		if e.Kind == NodeKilled && e.At >= 0 && !excused(e, rec.History.Strikes) {
			all = append(all, fmt.Sprintf("%s at %s: %s", e.Node, At(e.At), e.Text))
		}
	}
	return Listed(all, 3)
}
