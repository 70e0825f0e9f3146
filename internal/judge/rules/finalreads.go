package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

var everyKeyRead = &Rule{
	ID:    "every-key-read",
	Stage: Require,
	Only:  clientRuns,
	Doc: "Before their deadline, the final reads must get to every key with an acknowledged write, and drain every queue. A queue is drained " +
		"once a dequeue has found it empty, or every acknowledged element has come out.",
	Remedy:    remedy.Textf("use fewer %s or a lower %s, so that there is less to read", remedy.Set("keys"), remedy.Set("rate")),
	Condition: keysRead,
	Apply: func(p *Pass) {
		if hasLimitedFinalReads(p) { // the rule final-reads-not-limited says why
			return
		}
		if skipped := skippedFinalReads(p); skipped != "" {
			p.Doubt("%s", skipped)
			return
		}
		if keys := facts.FinalKeys(p.Intact(), 0); len(keys) > 0 && len(p.Unread()) == 0 {
			read := slices.DeleteFunc(slices.Clone(keys), func(k *facts.KeyReads) bool { return !k.WasRead() })
			p.Met("%s could be read after the load phase", prose.SomeOf(len(read), len(keys), "key"))
		}
	},
}

// skippedFinalReads says what the final reads did not get to, or returns "".
func skippedFinalReads(p *Pass) string {
	if keys := facts.SkippedKeys(p.Intact()); len(keys) > 0 {
		return fmt.Sprintf("the final reads were too slow to get to %s with acknowledged writes (%s)", prose.Counted(len(keys), "key"), prose.Listed(keys, 3))
	}
	if p.Info.FinalDrains {
		return describeUndrained(facts.UndrainedQueues(p.Intact()))
	}
	return ""
}

// describeUndrained returns "" if there are no queues.
func describeUndrained(queues []*facts.KeyReads) string {
	if len(queues) == 0 {
		return ""
	}
	return fmt.Sprintf("the final reads did not drain %s, so %s may have been lost unnoticed",
		prose.Counted(len(queues), "queue"), prose.Counted(facts.TotalBacklog(queues), "acknowledged element"))
}

var undrainedEarlier = &Rule{
	ID:     "undrained-queues",
	Stage:  Remark,
	Only:   clientRuns,
	Doc:    "Earlier releases did not always try to drain queues. Such a run keeps its verdict, and gets a note.",
	Remedy: remedy.Textf("repeat the run with this release"),
	Apply: func(p *Pass) {
		if p.Info.FinalDrains {
			return
		}
		if undrained := describeUndrained(facts.UndrainedQueues(p.Record)); undrained != "" {
			p.Note("%s", undrained)
		}
	},
}
