package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// failureInLog is the name of the finding that a running node has logged a failure.
const failureInLog = "failure in a log"

var crashes = &Rule{
	ID:    "crash",
	Stage: Detect,
	Doc: "A node's process must not exit by itself, and none of its child processes may die of a fatal signal. Its log must not have a " +
		"panic, a data race or a failed assertion. Each of these violates stays-up, which every target promises.",
	Remedy: remedy.Textf("read the node's log in the run's directory"),
	Findings: []Finding{{
		Name:    "crash",
		Means:   "A process exited although no fault had ended it, or its child died of a fatal signal.",
		Example: "After a power loss, a server panics because its log ends in the middle of a record.",
	}, {
		Name:    failureInLog,
		Means:   "A server logged a panic, a failed assertion or the report of a sanitizer, and kept running.",
		Example: "Go's HTTP server recovers from a panic in a handler, and logs its stack.",
	}},
	Apply: func(p *Pass) {
		// Two exits with the same code can be different bugs, and one must not hide the other.
		type kind struct{ exit, identity string }
		var kinds []kind // in the order of their first events
		events := map[kind][]record.Event{}
		for _, e := range p.Evidence() {
			if !showsFailure(e) {
				continue
			}
			k := kind{causeOf(e), crash.Describe(e.Log, e.Text)}
			if events[k] == nil {
				kinds = append(kinds, k)
			}
			events[k] = append(events[k], e)
		}

		for _, k := range kinds {
			f := crashFinding(k.exit, events[k], p.Record)
			f.Crash = cmp.Or(k.identity, k.exit)
			f.Ending = events[k][0].Text
			f.StayedDown = slices.ContainsFunc(events[k], func(e record.Event) bool { return staysDown(e, p.Events) })
			p.Find(f)
		}
	},
}

// staysDown reports whether an event is a crash after which its node did not start again.
func staysDown(e record.Event, all []record.Event) bool {
	isRestart := func(later record.Event) bool {
		return later.Kind == record.NodeStarted && later.Node == e.Node && later.At > e.At
	}
	return e.Kind == record.NodeCrashed && !slices.ContainsFunc(all, isRestart)
}

// isCrash reports whether an event is a death that was observed.
func isCrash(e record.Event) bool {
	return e.Kind == record.NodeCrashed || e.Kind == record.ChildCrashed
}

// showsFailure reports whether an event is a crash, or quotes a failure in its full form. Earlier releases also
// recorded lines that only resembled a failure.
func showsFailure(e record.Event) bool {
	return isCrash(e) || e.Kind == record.NodeLogged && nodelog.KindOf(e.Log) != nodelog.NoFailure
}

// isBeforeLoad reports whether an event happened during startup or the contract check. If the load never began, time 0 is the end of
// the run, and in virtual time an event can have exactly that time.
func isBeforeLoad(e record.Event, rec facts.Record) bool {
	return e.At < 0 || rec.Info.Error != "" && rec.Info.Origin.IsZero() && rec.History.Duration() == 0
}

// crashFinding describes the first of the events that have one cause.
func crashFinding(cause string, events []record.Event, rec facts.Record) record.Finding {
	e := events[0]
	f := record.Finding{Guarantee: consistency.StaysUp, Count: len(events), Log: e.Log, Impossible: -1, Ops: []record.OpResult{}, Faults: []int{}}

	switch {
	case e.Kind == record.ChildCrashed:
		when := "before the load"
		if !isBeforeLoad(e, rec) {
			when = "at " + prose.At(e.At) + afterUpgrade(e, rec)
			f.Faults = checking.FaultsDuring(rec.History.Strikes, e.At, e.At)
		}
		f.Name = "crash"
		f.At = e.At
		f.Summary = fmt.Sprintf("a child process on %s crashed %s: %s", e.Node, when, cause)
		f.Explanation = "A child process that dies of a fatal signal is a crash, even if its parent replaces it."
		// Earlier releases told crashes apart by the last line of the log, and nightly histories have those lines.
		f.Log = strings.TrimPrefix(e.Log+"\n[capsize: "+e.Text+"]", "\n")
	case e.Kind == record.NodeCrashed && isBeforeLoad(e, rec):
		f.Name = "crash"
		f.At = e.At
		f.Summary = fmt.Sprintf("%s crashed before the load: %s", e.Node, cause)
		f.Explanation = fmt.Sprintf("The process on %s exited before any fault was injected: %s.", e.Node, e.Text)
	case e.Kind == record.NodeCrashed:
		f.Name = "crash"
		f.At = e.At
		f.Summary = fmt.Sprintf("%s crashed at %s%s: %s", e.Node, prose.At(e.At), afterUpgrade(e, rec), cause)
		f.Explanation = fmt.Sprintf("The process on %s exited unexpectedly at %s: %s.", e.Node, prose.At(e.At), e.Text)
		f.Faults = checking.FaultsDuring(rec.History.Strikes, e.At, e.At)
	default:
		f.Name = failureInLog
		f.Summary = fmt.Sprintf("%s logged a failure: %s", e.Node, cause)
		switch {
		case e.Written > 0:
			f.At = e.Written
			f.Explanation = fmt.Sprintf("The process on %s reported the failure at %s.", e.Node, prose.At(e.Written))
			f.Faults = checking.FaultsDuring(rec.History.Strikes, e.Written, e.Written)
		case wasFoundBeforeFault(e, rec.History.Strikes):
			f.At = e.At
			f.Explanation = fmt.Sprintf("The process on %s reported the failure before %s.", e.Node, prose.At(e.At))
		case e.At >= 0 && e.At < rec.History.Duration(): // a later one is from the search at the end of the run, so its time says nothing
			f.At = e.At
			f.Explanation = fmt.Sprintf("The process on %s reported the failure at %s.", e.Node, prose.At(e.At))
			f.Faults = checking.FaultsDuring(rec.History.Strikes, e.At, e.At)
		}
	}

	if len(events) > 1 {
		f.Summary += fmt.Sprintf(" (and %d more with the same cause)", len(events)-1)
	}
	return f
}

// wasFoundBeforeFault reports whether an event comes from the search of a log that precedes a fault which would excuse its failure.
func wasFoundBeforeFault(e record.Event, strikes []history.Strike) bool {
	return slices.ContainsFunc(strikes, func(s history.Strike) bool {
		isExcuse := s.MayEnd && slices.Contains(s.Nodes, e.Node) || slices.Contains(s.Damaged, e.Node)
		return isExcuse && s.Began <= e.At && e.At <= s.Start
	})
}

// causeOf returns the first line of a panic, or how the process ended. For a child process it returns both.
func causeOf(e record.Event) string {
	line, _, _ := strings.Cut(e.Log, "\n")
	switch {
	case nodelog.Marker(line) == "":
		return cmp.Or(e.Text, "cause unknown")
	case e.Kind == record.ChildCrashed:
		return e.Text + ": " + strings.TrimSpace(line)
	}
	return strings.TrimSpace(line)
}

// afterUpgrade returns " after its upgrade to VERSION" if the node of an event ran the new version by then, and otherwise "".
func afterUpgrade(e record.Event, rec facts.Record) string {
	if upgrade, found := facts.UpgradeOf(e.Node, rec.Events); found && upgrade.At <= e.At {
		return " after its upgrade to " + upgrade.Text
	}
	return ""
}

var noForeignKills = &Rule{
	ID:        "no-foreign-kills",
	Stage:     Require,
	Only:      runs,
	Doc:       "Nothing but capsize may kill a node's process during the run. The usual cause is a host that runs out of memory.",
	Remedy:    remedy.Textf("give the host more memory, or use fewer %s", remedy.Set("nodes")),
	Condition: &Condition{Stored: "no node was killed by anything other than capsize", Weight: Interference, Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		if kills := foreignKills(p); kills != "" {
			p.Doubt("something other than capsize killed %s", kills)
		}
	},
}

// foreignKills describes the processes that got a SIGKILL which capsize did not send, or returns "".
func foreignKills(p *Pass) string {
	var all []string
	for _, e := range p.Evidence() {
		if e.Kind == record.NodeKilled && e.At >= 0 {
			all = append(all, fmt.Sprintf("%s at %s: %s", e.Node, prose.At(e.At), e.Text))
		}
	}
	return prose.Listed(all, 3)
}

var logsSearched = &Rule{
	ID:        "logs-searched",
	Stage:     Require,
	Only:      runs,
	Doc:       "capsize must have been able to search each node's log for failures.",
	Remedy:    remedy.Textf("fix the error that kept capsize from reading the log, and repeat the run"),
	Condition: &Condition{Stored: "every log was searched for failures", Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		var unread []string
		for _, e := range p.EventsOf(record.LogUnread) {
			unread = append(unread, fmt.Sprintf("%s (%s)", e.Node, e.Text))
		}
		if len(unread) > 0 {
			p.Doubt("capsize could not search the log of %s", prose.Listed(unread, 1))
		}
	},
}
