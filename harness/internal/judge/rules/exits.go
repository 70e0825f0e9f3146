package rules

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/logs/nodelog"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file has the exits and logged failures that do not count as crashes.

// endsProcess reports whether an event is one that would count as a crash, or as a kill by something other than capsize.
func endsProcess(e record.Event) bool { return showsFailure(e) || e.Kind == record.NodeKilled }

var refusalToStart = &Rule{
	ID:    "refusal-to-start",
	Stage: Screen,
	Doc: "A server that exits before the load may only have rejected its configuration. If the cluster then started, the exit counts " +
		"only with a failure in the log, or if it is the crash of a child process. If the cluster did not start, the exit counts only " +
		"with a panic or a sanitizer's report, whose message names neither an error of the setup, such as a missing file, nor one of " +
		"the run's options.",
	Remedy: remedy.Textf("read the node's log, and check the server's command and options"),
	Apply: func(p *Pass) {
		p.Discount(func(e record.Event) bool {
			return showsFailure(e) && isBeforeLoad(e, p.Record) && !isStartupFailure(e, p.Info)
		})
	},
}

// isStartupFailure reports whether a crash or a logged failure before the load is a bug. A server that refuses to start may only have
// rejected its configuration, and many do that with an assertion, or with a panic that quotes the cause.
func isStartupFailure(e record.Event, info record.RunInfo) bool {
	kind := nodelog.KindOf(e.Log)
	if info.Error == "" {
		return kind != nodelog.NoFailure || e.Kind == record.ChildCrashed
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
func blamesSetup(message string, info record.RunInfo) bool {
	fold := func(text string) string { return strings.ToLower(strings.ReplaceAll(text, "-", "_")) }
	isNamed := func(phrase string) bool { return strings.Contains(fold(message), fold(phrase)) }
	return slices.ContainsFunc(setupErrors, isNamed) || slices.ContainsFunc(record.OptionsIn(info.Target).Names(), isNamed)
}

var failureOfDamagedNode = &Rule{
	ID:     "failure-of-damaged-node",
	Stage:  Screen,
	Doc:    "A node whose files were damaged may exit or fail in any way, because that is one way to detect the damage.",
	Remedy: remedy.Textf("read the node's log to see how it detected the damage"),
	Apply: func(p *Pass) {
		d := p.Damage()
		p.Discount(func(e record.Event) bool { return endsProcess(e) && d.HadHit(e.Node, e.At) })
	},
}

var assertionOnIOError = &Rule{
	ID:     "assertion-on-io-error",
	Stage:  Screen,
	Doc:    "An assertion may fail while the node's disk returns errors, or afterwards if its text quotes an input/output error.",
	Remedy: remedy.Textf("read the node's log to see how it handled the error"),
	Apply: func(p *Pass) {
		p.Discount(func(e record.Event) bool { return endsProcess(e) && assertsOnIOError(e, p.History.Strikes) })
	},
}

// assertsOnIOError reports whether an assertion failed while the node's disk returned errors, or later with such an error in its text.
func assertsOnIOError(e record.Event, strikes []history.Strike) bool {
	return nodelog.KindOf(e.Log) == nodelog.Assertion && slices.ContainsFunc(strikes, func(s history.Strike) bool {
		isCause := s.Overlaps(e.At, e.At) || s.Struck() && s.Began <= e.At && strings.Contains(e.Log, "input/output error")
		return s.Effects.FailsDisks && isCause && slices.Contains(s.Nodes, e.Node)
	})
}

var failureOfStarvedNode = &Rule{
	ID:    "failure-of-starved-node",
	Stage: Screen,
	Doc: "A process may exit while a fault takes away its disk or its memory. A failure in its log is excused at any time of a run with " +
		"such a fault on that node. That excuses neither a data race nor a failed assertion.",
	Remedy: remedy.Textf("read the node's log to see how it handled the fault"),
	Apply: func(p *Pass) {
		p.Discount(func(e record.Event) bool {
			starves := func(s history.Strike) bool {
				wasActive := s.Overlaps(e.At, e.At) || e.Kind == record.NodeLogged && s.Struck() // nothing says when it was logged
				return s.MayEnd && wasActive && slices.Contains(s.Nodes, e.Node)
			}
			return endsProcess(e) && !nodelog.Unsound(e.Log) && slices.ContainsFunc(p.History.Strikes, starves)
		})
	},
}
