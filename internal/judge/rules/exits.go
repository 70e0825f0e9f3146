package rules

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file has the exits and logged failures that do not count as crashes.

// endsProcess reports whether an event is one that would count as a crash, or as a kill by something other than capsize.
func endsProcess(e record.Event) bool { return showsFailure(e) || e.Kind == record.NodeKilled }

var refusalToStart = &Rule{
	ID:    "refusal-to-start",
	Stage: Screen,
	Doc: "A server that exits before the load may only have refused to start. A fatal log line without a backtrace is such a refusal. So " +
		"is a panic that the program raises itself about its setup, such as a missing file or environment variable, its configuration or " +
		"one of the run's options. If the cluster did not start, only another panic or a sanitizer's report counts. If it started, every " +
		"failure in the log and every crash of a child process counts, except a refusal after which the server was started again.",
	Remedy: remedy.Textf("read the node's log, and check the server's command and options"),
	Apply: func(p *Pass) {
		p.Discount(func(e record.Event) bool {
			return showsFailure(e) && isBeforeLoad(e, p.Record) && !isStartupFailure(e, p.Record)
		})
	},
}

// isStartupFailure reports whether a crash or a logged failure before the load is a bug. Many servers refuse to start with an assertion,
// or with a panic that quotes the cause.
func isStartupFailure(e record.Event, rec facts.Record) bool {
	kind := nodelog.KindOf(e.Log)
	isRefusal := crash.IsRefusal(e.Log, e.Text, record.OptionsIn(rec.Info.Target).Names())
	if rec.Info.Error != "" {
		return (kind == nodelog.Panic || kind == nodelog.Sanitizer) && !isRefusal
	}

	wasOvercome := isRefusal && e.Kind == record.NodeCrashed && !staysDown(e, rec.Events)
	return (kind != nodelog.NoFailure || e.Kind == record.ChildCrashed) && !wasOvercome
}

// latestTime returns the latest time at which an event can have happened. A failure was in a log before the search that found it.
func latestTime(e record.Event) time.Duration {
	if e.Kind == record.NodeLogged {
		return cmp.Or(e.Written, e.At-time.Nanosecond)
	}
	return e.At
}

var failureOfDamagedNode = &Rule{
	ID:    "failure-of-damaged-node",
	Stage: Screen,
	Doc: "A node whose files were damaged may exit or fail in any way, because that is one way to detect the damage. " +
		"That ends when its disk is wiped.",
	Remedy: remedy.Textf("read the node's log to see how it detected the damage"),
	Apply: func(p *Pass) {
		d := p.Damage()
		p.Discount(func(e record.Event) bool {
			remaining := d
			if e.Kind != record.NodeLogged || e.Written != 0 { // or else it may have been logged before any wipe
				remaining = d.Remaining(e.Node, latestTime(e), p.History.Strikes)
			}
			return (endsProcess(e) || e.Kind == record.AssertionFailed) && remaining.HadHit(e.Node, latestTime(e))
		})
	},
}

var assertionOnIOError = &Rule{
	ID:     "assertion-on-io-error",
	Stage:  Screen,
	Doc:    "An assertion may fail while the node's disk returns errors, or afterwards if its text quotes an input/output error.",
	Remedy: remedy.Textf("read the node's log to see how it handled the error"),
	Apply: func(p *Pass) {
		p.Discount(func(e record.Event) bool { return assertsOnIOError(e, p.History.Strikes) })
	},
}

// assertsOnIOError reports whether an assertion failed while the node's disk returned errors, or later with such an error in its text.
func assertsOnIOError(e record.Event, strikes []history.Strike) bool {
	isAssertion := e.Kind == record.AssertionFailed || endsProcess(e) && nodelog.KindOf(e.Log) == nodelog.Assertion
	return isAssertion && slices.ContainsFunc(strikes, func(s history.Strike) bool {
		isCause := s.Overlaps(e.At, e.At) || s.Struck() && s.Began <= e.At && strings.Contains(e.Log, "input/output error")
		return s.Effects.FailsDisks && isCause && slices.Contains(s.Nodes, e.Node)
	})
}

var failureOfStarvedNode = &Rule{
	ID:    "failure-of-starved-node",
	Stage: Screen,
	Doc: "A process may exit while a fault takes away its disk or its memory. It may log a failure then, and for " +
		prose.HowLong(facts.LoggingDelay) + " after the heal. A failure whose time is not known is excused unless it " +
		"was in the log before the node's first such fault. That excuses neither a data race nor a failed assertion.",
	Remedy: remedy.Textf("read the node's log to see how it handled the fault"),
	Apply: func(p *Pass) {
		p.Discount(func(e record.Event) bool {
			return endsProcess(e) && !nodelog.Unsound(e.Log) && isStarved(e, p.History.Strikes)
		})
	},
}

func isStarved(e record.Event, strikes []history.Strike) bool {
	if e.Written != 0 {
		return facts.WasStarved(e.Node, e.Written, strikes)
	}
	return slices.ContainsFunc(strikes, func(s history.Strike) bool {
		wasActive := s.Overlaps(e.At, e.At)
		if e.Kind == record.NodeLogged { // nothing says how long ago it was logged
			wasActive = s.Struck() && s.Start <= latestTime(e)
		}
		return s.MayEnd && wasActive && slices.Contains(s.Nodes, e.Node)
	})
}
