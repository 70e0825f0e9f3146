package harness

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// corruptValue is the name of the finding for reads that succeeded with a result that their client could not parse.
const corruptValue = "corrupt value"

// findCorruptValues adds a finding if malformed responses can only be the server's fault. Like a crash, it is wrong whatever is promised.
// Any other malformed response makes the run inconclusive: see [Results.account].
func (res *Results) findCorruptValues(h history.History) {
	corrupt, parsed := corruptReads(h)
	if len(corrupt) == 0 {
		return
	}

	first := corrupt[0]
	reads := 0
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.OnlyReads() && (p.Outcome == history.OK || p.Malformed) {
			reads++
		}
	}
	anomaly := Anomaly{
		Name: corruptValue, Key: first.Key, Count: len(corrupt), Of: reads, Impossible: first.Index,
		Witness: []history.Pair{*parsed, *first},
		Summary: fmt.Sprintf("%s of %s returned a corrupt value", Number(len(corrupt)), Counted(reads, "read")),
		Explanation: fmt.Sprintf("At %s, %s, but the client could not parse the result: %s. "+
			"It had parsed the result of the same request at %s.",
			At(first.Return), first.Endpoint().Did("reported success for a read"), first.Error, At(parsed.Return)),
	}
	for _, p := range corrupt {
		anomaly.Wrong = append(anomaly.Wrong, p.Index)
	}
	res.Findings = append(res.Findings, findingOf(anomaly, Check{Name: "responses"}, h.Strikes))
}

// corruptReads returns the malformed reads that neither the client nor a fault explains, and the read that shows so for the first.
//
// The client is not to blame if it has parsed a value of the same key before. A fault may be, because some servers report their errors
// in successful responses. That doubt does not apply to a node with damaged files, or to a server that garbles results without a fault.
func corruptReads(h history.History) (corrupt []*history.Pair, parsed *history.Pair) {
	if !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return p.Malformed }) {
		return nil, nil
	}
	firstFault := facts.Never
	for _, s := range h.Strikes {
		if s.Struck() {
			firstFault = min(firstFault, s.Began)
		}
	}

	type request struct{ f, key string }
	understood := map[request]*history.Pair{}
	damaged := facts.DamageIn(h.Strikes)
	garblesUnprovoked := false
	for i := range h.Pairs {
		p := &h.Pairs[i]
		earlier := understood[request{p.F, p.Key}]
		switch {
		case !p.OnlyReads():
		case p.Outcome == history.OK && !isEmpty(p.Output):
			understood[request{p.F, p.Key}] = p
		case !p.Malformed || earlier == nil:
		case garblesUnprovoked || p.Return < firstFault || damaged.HadHit(p.Endpoint().Server(), p.Return):
			garblesUnprovoked = garblesUnprovoked || p.Return < firstFault
			if parsed == nil {
				parsed = earlier
			}
			corrupt = append(corrupt, p)
		}
	}
	return corrupt, parsed
}

// corruptOperations returns the indices of the malformed responses that a finding reports.
func (res *Results) corruptOperations() map[int]bool {
	indices := map[int]bool{}
	for _, f := range res.Findings {
		if f.Name != corruptValue {
			continue
		}
		for _, index := range f.Wrong {
			indices[index] = true
		}
	}
	return indices
}
