package rules

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file has what limits the test of an application.

var raiseRateLimit = remedy.Textf("raise the application's rate limit for the test")

var rateLimitedRequests = &Rule{
	ID:     "rate-limited-requests",
	Stage:  Remark,
	Only:   applications,
	Doc:    "A request that a rate limit rejects counts neither as a success nor as an outage. A note says how many there were.",
	Remedy: raiseRateLimit,
	Apply: func(p *Pass) {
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
