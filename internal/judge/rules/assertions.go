package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about the assertions that programs report through an Antithesis SDK, or in its format.

var failedAssertions = &Rule{
	ID:       "failed-assertion",
	Stage:    Detect,
	OfPrefix: true,
	Doc: "No Always assertion may be false, and no Unreachable assertion may be reached, in any service and at any time. That is a " +
		"violation whatever the target promises. Each message is a finding of its own.",
	Remedy: remedy.Textf("read the assertion's details, and the code at its place"),
	Findings: []Finding{{
		Name:    "failed assertion",
		Means:   "An Always assertion of a service was false, or an Unreachable one was reached.",
		Example: "A driver asserts that a key which it has written exists, and a kill has erased that key.",
	}},
	Apply: func(p *Pass) {
		failures := slices.DeleteFunc(p.Evidence(), func(e record.Event) bool { return e.Kind != record.AssertionFailed })
		for _, message := range facts.TextsOf(failures, record.AssertionFailed) {
			p.Find(assertionFinding(slices.DeleteFunc(slices.Clone(failures), func(e record.Event) bool { return e.Text != message }), p.Record))
		}
	},
}

// assertionFinding describes the first failure of one assertion on each of some nodes. It has no guarantee, because a user's own rule
// always applies.
func assertionFinding(failures []record.Event, rec facts.Record) record.Finding {
	var nodes []string
	for _, e := range failures {
		nodes = append(nodes, e.Node)
	}
	first := failures[0]
	f := record.Finding{
		Name: testcommand.AssertionFindingName(first.Text), Count: len(failures), At: first.At, Log: first.Log,
		Summary:    fmt.Sprintf(`the assertion "%s" failed on %s`, first.Text, prose.Listed(nodes, 3)),
		Impossible: -1, Ops: []record.OpResult{}, Faults: []int{},
	}

	if isBeforeLoad(first, rec) {
		f.Explanation = "It failed before the load and before any fault."
		return f
	}
	var when string
	f.Faults, when = faultsAround(first.At, first.At, rec.History.Strikes)
	f.Explanation = fmt.Sprintf("It first failed at %s, %s.", prose.At(first.At), when)
	return f
}

// faultsAround returns the faults that were active at a failure, and a phrase about them. It adds the one that had ended last, if none
// was active or if that was after the failing work began. It also adds the last restart, whose losses may show only later.
func faultsAround(began, failed time.Duration, strikes []history.Strike) (ids []int, phrase string) {
	ids = checking.FaultsDuring(strikes, failed, failed)
	var active, phrases []string
	var ended []history.Strike
	for _, s := range strikes {
		if slices.Contains(ids, s.ID) {
			active = append(active, s.Fault)
		} else if s.Struck() && s.End > 0 && s.End <= failed {
			ended = append(ended, s)
		}
	}
	if len(active) > 0 {
		phrases = append(phrases, "during "+prose.And(active))
	}

	slices.SortStableFunc(ended, func(a, b history.Strike) int { return cmp.Compare(b.End, a.End) })
	lastRestart := slices.IndexFunc(ended, func(s history.Strike) bool { return s.Effects.Restarts })
	for i, s := range ended {
		if i == lastRestart || i == 0 && (len(active) == 0 || s.End > began) {
			ids = append(ids, s.ID)
			phrases = append(phrases, fmt.Sprintf("%s after %s had healed", prose.HowLong(failed-s.End), s.Fault))
		}
	}
	if len(phrases) == 0 {
		return []int{}, "before any fault"
	}
	return ids, prose.And(phrases)
}

var assertionsRead = &Rule{
	ID:    "assertions-read",
	Stage: Require,
	Doc: "capsize must have been able to read all that the services wrote for the SDK. A message that is cut off or invalid may have " +
		"been a failed assertion.",
	Remedy:    remedy.Textf("write each assertion as one whole JSON object with an assert_type, a message and a condition, or use a current SDK"),
	Condition: &Condition{Stored: "every assertion was read", Weight: Requested, Cause: cause.UnmetRule, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		for _, e := range p.EventsOf(record.AssertionsLost) {
			p.Doubt("an assertion of %s may be missing, because %s", e.Node, strings.TrimSuffix(e.Text+": "+prose.OneLine(e.Log), ": "))
		}
	},
}

var unmetAssertions = &Rule{
	ID:    "unmet-assertions",
	Stage: Remark,
	Doc: "A note lists the Sometimes and Reachable assertions that the run did not meet, and the Always assertions that it never " +
		"evaluated. One run seldom reaches them all, so the verdict stays.",
	Remedy: remedy.Textf("use --runs, which lists those that no run has met"),
	Apply: func(p *Pass) {
		if unmet := facts.PlacesNotReached(p.Events); len(unmet) > 0 {
			p.Note("not met in this run: %s", quoteSome(unmet))
		}
		evaluated := slices.Concat(facts.TextsOf(p.Events, record.AssertionHeld), facts.TextsOf(p.Events, record.AssertionFailed))
		isEvaluated := func(message string) bool { return slices.Contains(evaluated, message) }
		if unused := slices.DeleteFunc(facts.TextsOf(p.Events, record.AssertionDeclared), isEvaluated); len(unused) > 0 {
			p.Note("never evaluated in this run: %s", quoteSome(unused))
		}
	},
}

func quoteSome(messages []string) string {
	var quoted []string
	for _, message := range messages {
		quoted = append(quoted, `"`+message+`"`)
	}
	return prose.Listed(quoted, 2)
}
