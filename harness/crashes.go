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
		// A node may fail an assertion while the cluster starts, and keep running.
		tooEarly := e.At < 0 && (e.Kind != NodeLogged || rec.Info.Error != "")
		if e.Kind != NodeCrashed && e.Kind != NodeLogged || tooEarly || excused(e, rec.History.Strikes) || outOfSpace(e, rec) {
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
		e, n := events[cause][0], len(events[cause])
		f := Finding{Guarantee: StaysUp, Count: n, Log: e.Log, Impossible: -1, Ops: []OpResult{}, Faults: []int{}}
		if e.Kind == NodeCrashed {
			f.Name, f.Summary = "crash", fmt.Sprintf("%s crashed at %s: %s", e.Node, At(e.At), cause)
			f.Explanation = fmt.Sprintf("The process on %s exited unexpectedly at %s: %s.", e.Node, At(e.At),
				e.Text)
			f.during(rec.History.Strikes, e.At, e.At)
		} else {
			f.Name, f.Summary = "failure in a log", fmt.Sprintf("%s logged a failure: %s", e.Node, cause)
		}
		// A later event comes from the search of the logs at the end of the run, so its time says nothing.
		if e.Kind == NodeLogged && e.At >= 0 && e.At < rec.History.Duration() {
			f.Explanation = fmt.Sprintf("The process on %s reported the failure at %s.", e.Node, At(e.At))
			f.during(rec.History.Strikes, e.At, e.At)
		}
		if n > 1 {
			f.Summary += fmt.Sprintf(" (and %d more with the same cause)", n-1)
		}
		found = append(found, f)
	}
	return found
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
// data race nor a failed assertion.
func excused(e Event, strikes []history.Strike) bool {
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
