package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file has the conditions without which a violation may have happened unseen.

var runFinished = &Rule{
	ID:        "run-finished",
	Stage:     Require,
	Doc:       "The run must have ended by itself. A run that was interrupted or killed is checked as far as it got.",
	Remedy:    remedy.Textf("let the run finish to get a full verdict"),
	Condition: &Condition{Weight: Open},
	Apply: func(p *Pass) {
		length := func() string { return prose.HowLong(latency.FromMillis(latency.Millis(p.History.Duration()))) }
		switch {
		case p.IsUnfinished():
			p.Doubt("the run was killed or is still in progress; no violation was found in the %s recorded so far", length())
		case p.WasInterrupted():
			p.Doubt("the run was interrupted after %s; no violation was found up to that point", length())
		}
	},
}

var responsesChecked = &Rule{
	ID:    "responses-checked",
	Stage: Require,
	Doc: "The checker must have used every response, or stated why it did not. A response that reports success but that the client " +
		"cannot parse is malformed, and the client may be wrong. A response that does not fit its request is unchecked.",
	Remedy:    remedy.Textf("compare the quoted response with what the client or its template expects"),
	Condition: &Condition{Weight: Open},
	Apply: func(p *Pass) {
		groups := p.Accounting.Reasons
		if at := slices.IndexFunc(groups, func(g record.UncheckedGroup) bool { return g.Inconclusive }); at >= 0 {
			p.Doubt("%s", groups[at])
		}
	},
}

var guaranteesDecided = &Rule{
	ID:    "guarantees-decided",
	Stage: Require,
	Doc: fmt.Sprintf("The checker must have decided every guarantee that is promised or required. By default it gives up after %s.",
		prose.HowLong(checking.DefaultTimeout)),
	Remedy: remedy.Textf("if the checker gave up, run %s with a longer --timeout, or use more %s",
		cmdline.New("check", "RUN"), remedy.Set("keys")),
	Condition: &Condition{Weight: Open},
	Apply: func(p *Pass) {
		if why := p.Undecided(p.Checks); why != "" {
			p.Doubt("%s", why)
		}
	},
}

var otherwiseInconclusive = &Rule{
	ID:    "otherwise-inconclusive",
	Stage: Remark,
	Doc: "A loss of data that breaks no promise remains the verdict of a run that misses a condition, and so does any anomaly of a " +
		"target without promises. The unmet condition is then a note. The verdict is unknown instead if you state requirements, or if " +
		"the wipe of a majority explains the anomaly.",
	Remedy: remedy.Textf("meet the condition before you rely on the absence of other anomalies"),
	Apply: func(p *Pass) {
		if p.Outcome.Verdict == consistency.Allowed && p.Outcome.Inconclusive != "" {
			p.Note("otherwise the run is inconclusive: %s", p.Outcome.Inconclusive)
		}
	},
}
