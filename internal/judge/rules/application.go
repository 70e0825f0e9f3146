package rules

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file has what limits the test of an application.

var raiseRateLimit = remedy.Textf("raise the application's rate limit for the test")

var rateLimitedRequests = &Rule{
	ID:     "rate-limited-requests",
	Stage:  Remark,
	Only:   applications,
	Doc:    "A request that a rate limit rejects has tested nothing. A note says how many there were.",
	Remedy: raiseRateLimit,
	Apply: func(p *Pass) {
		isAboutLimit := func(s facts.Setback) bool {
			return !s.IsHarmless() && len(s.Differences) > 0 && s.Differences[0].Deviant.AreMostly(isRateLimited)
		}
		if !p.HasOnlyBaseline() && slices.ContainsFunc(p.UnderLoad().Setbacks, isAboutLimit) { // a higher limit would only hide the finding
			return
		}

		limited := 0
		var requests []string
		for i := range p.History.Pairs {
			op := &p.History.Pairs[i]
			if !op.RateLimited {
				continue
			}
			limited++
			if !slices.Contains(requests, op.F) {
				requests = append(requests, op.F)
			}
		}
		if limited > 0 {
			p.Note("a rate limit rejected %s of %s (%s), which tested nothing; raise the application's limit",
				prose.Number(limited), prose.Counted(len(p.History.Pairs), "request"), prose.And(requests))
		}
	},
}

func isRateLimited(op *history.Pair) bool { return op.RateLimited }

var finalReadsNotLimited = &Rule{
	ID:        "final-reads-not-limited",
	Stage:     Require,
	Only:      applications,
	Doc:       "A rate limit must not keep the final reads from checking a key. Such a key does not count as unreadable.",
	Remedy:    raiseRateLimit,
	Condition: keysRead,
	Apply: func(p *Pass) {
		if hasLimitedFinalReads(p) {
			p.Doubt("a rate limit kept the final reads from checking every key; raise the application's limit for the test")
		}
	},
}

func hasLimitedFinalReads(p *Pass) bool { return len(p.Unread()) < len(p.Unanswered()) }

var uncheckedPromise = &Rule{
	ID:     "unchecked-promise",
	Stage:  Remark,
	Only:   applications,
	Doc:    "Only the success of a named request is checked, so a run with no other calls cannot check a promise about data.",
	Remedy: remedy.Textf("add the calls of a datatype to the plan, such as set.add and read"),
	Apply: func(p *Pass) {
		at := slices.IndexFunc(p.Info.Promises, func(g consistency.Guarantee) bool { return g != consistency.Nothing && !facts.IsOperational(g) })
		if at >= 0 && len(p.Info.Application.Requests) > 0 && !p.MixesRequests() {
			p.Note("the promise %s was not checked, because that needs the calls of a datatype, such as set.add and read", p.Info.Promises[at])
		}
	},
}

var waitsWaited = &Rule{
	ID:    "until-waited",
	Stage: Require,
	Only:  applications,
	Doc: "A call with until must have had to wait at least once. Otherwise its condition may also match work that is not done. This " +
		"applies with the default faults, and if the call succeeded while a whole service without clients or users was down. Other " +
		"runs get a note.",
	Remedy:       remedy.Textf("make the condition after until match only finished work; if the work is never pending, remove until"),
	OfRandomLoad: true,
	Condition:    &Condition{Stored: "each call with until had to wait", Weight: Sensitivity, Cause: cause.UnmetRule, Advice: InDetail},
	Apply: func(p *Pass) {
		for _, f := range p.Info.Kinds {
			calls := p.History.Pairs
			hasWaited := func(op history.Pair) bool {
				return op.F == f && (op.Pending || op.Outcome == history.OK && !op.MatchedAtOnce)
			}
			hasMatched := func(op history.Pair) bool { return op.F == f && op.MatchedAtOnce }
			if !slices.ContainsFunc(calls, hasMatched) || slices.ContainsFunc(calls, hasWaited) {
				continue
			}

			text := "the until of " + f + " never had to wait"
			worker := workerDownDuring(hasMatched, p.Record)
			if worker != "" {
				text += ", not even while " + worker + " was down"
			}
			if advice := p.Advise("%s", p.rule.Remedy); worker != "" || hasStandardFaults(p.History) {
				p.Doubt("%s; %s", text, advice)
			} else {
				p.Note("%s; %s", text, advice)
			}
		}
	},
}

// workerDownDuring returns a service without clients or users that was down from the invocation of some operation to its completion, or "".
func workerDownDuring(is func(history.Pair) bool, rec facts.Record) string {
	for _, service := range rec.Info.Services() {
		for _, s := range rec.History.Strikes {
			isSpared := func(node string) bool { return !slices.Contains(s.Nodes, node) }
			isDown := s.State == history.Healed && (s.Effects.Pauses || s.Effects.Restarts) && !slices.ContainsFunc(service.Nodes, isSpared)
			isWithin := func(op history.Pair) bool { return is(op) && op.Return < s.Heal }
			if isDown && !service.ServesClients && !service.IsDependency && slices.ContainsFunc(rec.Between(s.Start, s.Heal).Ops, isWithin) {
				return service.Name
			}
		}
	}
	return ""
}
