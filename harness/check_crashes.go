package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/checking"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/crash"
	"github.com/capsize-dev/capsize/internal/nodelog"
)

// crashes returns the processes that ended, or failed in their log, although no fault had taken away their disk or
// memory: one finding for each cause.
func crashes(rec facts.Record) []Finding {
	// Two exits with the same code can be different bugs, and one must not hide the other.
	type kind struct{ cause, crash string }
	var kinds []kind // in the order of their first events
	events := map[kind][]Event{}
	for _, e := range rec.Events {
		if !isFailure(e, rec) {
			continue
		}
		k := kind{causeOf(e), crash.Describe(e.Log, e.Text)}
		if events[k] == nil {
			kinds = append(kinds, k)
		}
		events[k] = append(events[k], e)
	}

	var found []Finding
	for _, k := range kinds {
		f := crashFinding(k.cause, events[k], rec)
		f.Crash = cmp.Or(k.crash, k.cause)
		first := events[k][0]
		if former := crash.DescribeAsBefore(first.Log, first.Text); former != k.crash {
			f.FormerCrash = former
		}
		f.StayedDown = slices.ContainsFunc(events[k], func(e Event) bool { return staysDown(e, rec.Events) })
		found = append(found, f)
	}
	return found
}

// staysDown reports whether an event is a crash after which its node did not start again.
func staysDown(e Event, all []Event) bool {
	isRestart := func(later Event) bool { return later.Kind == NodeStarted && later.Node == e.Node && later.At > e.At }
	return e.Kind == NodeCrashed && !slices.ContainsFunc(all, isRestart)
}

// isCrash reports whether an event is a death that was observed.
func isCrash(e Event) bool { return e.Kind == NodeCrashed || e.Kind == ChildCrashed }

// showsFailure reports whether an event is a crash, or quotes a failure in its full form. Earlier releases also
// recorded lines that only resembled a failure.
func showsFailure(e Event) bool {
	return isCrash(e) || e.Kind == NodeLogged && nodelog.KindOf(e.Log) != nodelog.NoFailure
}

// isFailure reports whether an event is a crash or a logged failure that counts against the system.
func isFailure(e Event, rec facts.Record) bool {
	if !showsFailure(e) {
		return false
	}
	if isBeforeLoad(e, rec) && !isStartupFailure(e, rec.Info) {
		return false
	}
	_, isCured := curedExit(e, rec)
	return !isCured && !excused(e, rec.History.Strikes) && !outOfSpace(e, rec)
}

// isBeforeLoad reports whether an event happened during startup or the contract check. If the load never began, time 0 is the end of
// the run, and in virtual time an event can have exactly that time.
func isBeforeLoad(e Event, rec facts.Record) bool {
	return e.At < 0 || rec.Info.Error != "" && rec.Info.Origin.IsZero() && rec.History.Duration() == 0
}

// isStartupFailure reports whether a crash or a logged failure before the load is a bug. A server that refuses to start may only have
// rejected its configuration, and many do that with an assertion, or with a panic that quotes the cause.
func isStartupFailure(e Event, info RunInfo) bool {
	kind := nodelog.KindOf(e.Log)
	if info.Error == "" {
		return kind != nodelog.NoFailure || e.Kind == ChildCrashed
	}
	line, _, _ := strings.Cut(e.Log, "\n")
	return (kind == nodelog.Panic || kind == nodelog.Sanitizer) && !blamesSetup(line, info)
}

// setupErrors are the errors that a server gets if its command does not suit the node, or if it was built without cgo.
var setupErrors = []string{
	"read-only file system", "no such file or directory", "permission denied", "address already in use", "cannot assign requested address",
	"flag provided but not defined", "unknown flag", "cgo_enabled=0", "requires cgo", "without cgo", "needs cgo",
}

// blamesSetup reports whether the message of a panic has one of setupErrors, or names an option that the user gave the server.
func blamesSetup(message string, info RunInfo) bool {
	fold := func(text string) string { return strings.ToLower(strings.ReplaceAll(text, "-", "_")) }
	isNamed := func(phrase string) bool { return strings.Contains(fold(message), fold(phrase)) }
	return slices.ContainsFunc(setupErrors, isNamed) || slices.ContainsFunc(OptionsIn(info.Target).Names(), isNamed)
}

// crashFinding describes the first of the events that have one cause.
func crashFinding(cause string, events []Event, rec facts.Record) Finding {
	e := events[0]
	f := Finding{Guarantee: StaysUp, Count: len(events), Log: e.Log, Impossible: -1, Ops: []OpResult{}, Faults: []int{}}

	switch {
	case e.Kind == ChildCrashed:
		when := "before the load"
		if !isBeforeLoad(e, rec) {
			when = "at " + At(e.At) + afterUpgrade(e, rec)
			f.Faults = checking.FaultsDuring(rec.History.Strikes, e.At, e.At)
		}
		f.Name = "crash"
		f.At = e.At
		f.Summary = fmt.Sprintf("a child process on %s crashed %s: %s", e.Node, when, cause)
		f.Explanation = "A child process that dies of a fatal signal is a crash, even if its parent replaces it."
		// Earlier releases told crashes apart by the last line of the log, and nightly histories have those lines.
		f.Log = strings.TrimPrefix(e.Log+"\n[capsize: "+e.Text+"]", "\n")
	case e.Kind == NodeCrashed && isBeforeLoad(e, rec):
		f.Name = "crash"
		f.At = e.At
		f.Summary = fmt.Sprintf("%s crashed before the load: %s", e.Node, cause)
		f.Explanation = fmt.Sprintf("The process on %s exited before any fault was injected: %s.", e.Node, e.Text)
	case e.Kind == NodeCrashed:
		f.Name = "crash"
		f.At = e.At
		f.Summary = fmt.Sprintf("%s crashed at %s%s: %s", e.Node, At(e.At), afterUpgrade(e, rec), cause)
		f.Explanation = fmt.Sprintf("The process on %s exited unexpectedly at %s: %s.", e.Node, At(e.At), e.Text)
		f.Faults = checking.FaultsDuring(rec.History.Strikes, e.At, e.At)
	default:
		f.Name = "failure in a log"
		f.Summary = fmt.Sprintf("%s logged a failure: %s", e.Node, cause)
		// A later event comes from the search of the logs at the end of the run, so its time says nothing.
		if e.At >= 0 && e.At < rec.History.Duration() {
			f.At = e.At
			f.Explanation = fmt.Sprintf("The process on %s reported the failure at %s.", e.Node, At(e.At))
			f.Faults = checking.FaultsDuring(rec.History.Strikes, e.At, e.At)
		}
	}

	if len(events) > 1 {
		f.Summary += fmt.Sprintf(" (and %d more with the same cause)", len(events)-1)
	}
	return f
}

// causeOf returns the first line of a panic, or how the process ended. For a child process it returns both.
func causeOf(e Event) string {
	line, _, _ := strings.Cut(e.Log, "\n")
	switch {
	case nodelog.Marker(line) == "":
		return cmp.Or(e.Text, "cause unknown")
	case e.Kind == ChildCrashed:
		return e.Text + ": " + strings.TrimSpace(line)
	}
	return strings.TrimSpace(line)
}

// excused reports whether a fault had taken away the disk or memory of a process that failed. That excuses neither a
// data race nor a failed assertion. A damaged file excuses everything, and an I/O error excuses an assertion: that is one way to detect them.
func excused(e Event, strikes []history.Strike) bool {
	if facts.DamageIn(strikes).HadHit(e.Node, e.At) || assertsOnIOError(e, strikes) {
		return true
	}
	return !nodelog.Unsound(e.Log) && slices.ContainsFunc(strikes, func(s history.Strike) bool {
		wasOn := s.Overlaps(e.At, e.At) || e.Kind == NodeLogged && s.Struck() // nothing says when it was logged
		return s.MayEnd && wasOn && slices.Contains(s.Nodes, e.Node)
	})
}

// assertsOnIOError reports whether an assertion failed while the node's disk returned errors, or later with such an error in its text.
func assertsOnIOError(e Event, strikes []history.Strike) bool {
	return nodelog.KindOf(e.Log) == nodelog.Assertion && slices.ContainsFunc(strikes, func(s history.Strike) bool {
		isCause := s.Overlaps(e.At, e.At) || s.Struck() && s.Began <= e.At && strings.Contains(e.Log, "input/output error")
		return s.Effects.FailsDisks && isCause && slices.Contains(s.Nodes, e.Node)
	})
}

// killed describes the processes that got a SIGKILL which capsize did not send, or returns "".
func killed(rec facts.Record) string {
	var all []string
	for _, e := range rec.Events {
		if e.Kind == NodeKilled && e.At >= 0 && !excused(e, rec.History.Strikes) {
			all = append(all, fmt.Sprintf("%s at %s: %s", e.Node, At(e.At), e.Text))
		}
	}
	return Listed(all, 3)
}
