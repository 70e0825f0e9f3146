package rules

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about writes that the final reads lack, but that may still arrive.

// StateSettled is the stored name of the condition that the final reads came late enough.
const StateSettled = "the server had stopped catching up"

var (
	settled       = &Condition{Stored: StateSettled, Cause: cause.UnmetRule, Advice: OwnRemedy}
	allowMoreTime = remedy.Textf("use a lower %s, or allow more time with %s", remedy.Set("rate"), remedy.Set("failover"))
)

var lateWrites = &Rule{
	ID:        "late-writes",
	Stage:     Excuse,
	OfHistory: true,
	After:     []*Rule{unverifiedReads},
	Doc: "If the run ended while the results of the final reads were still changing, missing writes and replicas that differ are not " +
		"reported. The run is inconclusive.",
	Remedy:    allowMoreTime,
	Condition: settled,
	Apply: func(p *Pass) {
		if p.Info.CatchingUp {
			excuseAsLate(p, "the run ended before the final reads had stopped changing, so the missing writes may only be late")
		}
	},
}

var laggingQueues = &Rule{
	ID:        "lagging-queues",
	Stage:     Excuse,
	OfHistory: true,
	After:     []*Rule{lateWrites},
	Doc: "If the target reported that a replica was still behind when the queues were drained, missing elements are not reported as " +
		"lost, because that replica may have served every dequeue. The run is inconclusive. This does not apply to a server that a plan " +
		"starts with a command or a Compose file.",
	Remedy:    allowMoreTime,
	Condition: settled,
	Apply: func(p *Pass) {
		takes := func(op history.Pair) bool { return op.Access() == history.Takes }
		if p.Info.Command == "" && p.Info.FinalStart > 0 && !p.Info.Recovered && slices.ContainsFunc(p.Screened.Pairs, takes) {
			excuseAsLate(p, "a replica had not caught up when the queues were drained, so the missing elements may only be late")
		}
	},
}

func excuseAsLate(p *Pass, why string) {
	for _, c := range p.Standing() {
		if c.Guarantee == consistency.Durable || slices.Contains(c.Also, consistency.Durable) || c.Name == consistency.Divergence {
			p.Excuse(c, Unproven, why)
		}
	}
}

var finalWait = &Rule{
	ID:     "final-wait",
	Stage:  Remark,
	Doc:    "If writes are reported as lost after the final reads were repeated, a note says how long capsize waited for them.",
	Remedy: remedy.Textf("if the server only needs more time, set a longer %s", remedy.Set("failover")),
	Apply: func(p *Pass) {
		isLoss := func(f record.Finding) bool {
			return !f.Erased && f.Breaks([]consistency.Guarantee{consistency.Durable}) != ""
		}
		if p.Info.FinalRepeats == 0 || !slices.ContainsFunc(p.Outcome.Confirmed, isLoss) {
			return
		}

		var lastRead time.Duration
		for i := range p.History.Pairs {
			if op := &p.History.Pairs[i]; op.Final && op.Answered() {
				lastRead = max(lastRead, op.Call)
			}
		}
		advice := ""
		switch {
		case p.Info.Command != "":
			advice = p.Advise("; a longer or shorter %s changes that", remedy.Set("failover"))
		case p.Info.GoTest != "":
			advice = "; a longer or shorter harness.About.Failover changes that"
		}
		p.Note("the final reads waited %s after the load for the missing writes%s", prose.HowLong(lastRead-p.Info.LastLoadTime()), advice)
	},
}
