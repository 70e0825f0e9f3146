package harness

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// judgeRateLimitedReads keeps a run from being valid if a rate limit prevented final reads.
func (res *Results) judgeRateLimitedReads(rec facts.Record) {
	if rec.Info.Application == nil {
		return
	}
	if slices.ContainsFunc(facts.KeysWithoutResponse(rec), func(k *facts.KeyReads) bool { return k.IsRateLimited(rec.Info) }) {
		const why = "a rate limit kept the final reads from checking every key; raise the application's limit for the test"
		res.Coverage = slices.DeleteFunc(res.Coverage, func(c CoverageRule) bool { return c.Rule == rulename.EveryKey })
		res.Coverage = append(res.Coverage, CoverageRule{Rule: rulename.EveryKey, Detail: why})
	}
}
