package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

var anomalies = &Rule{
	ID:        "anomaly",
	Stage:     Detect,
	OfHistory: true,
	Doc: "The workload's checker found operations that no correct system could have returned. The anomaly is a violation if it breaks " +
		"a guarantee that the target promises or that you require. Replicas that still differ are not reported if capsize itself stalled.",
	Remedy: remedy.Textf("compare the counterexample with what the nodes logged at that time"),
	Apply: func(p *Pass) {
		for _, f := range p.Anomalies {
			p.Find(f)
		}
	},
}

var corruptValues = &Rule{
	ID:        "corrupt-value",
	Stage:     Detect,
	OfHistory: true,
	Doc: "A read succeeded with a result that the client could not parse, although the client had parsed a value of that key before, " +
		"other than an empty one, 0 or false. This counts if the server did so before any fault, or if the node's files had been " +
		"damaged. Without damage, it is a violation whatever the target promises.",
	Remedy: remedy.Textf("compare the response in history.jsonl with the values that were written to its key"),
	Findings: []Finding{{
		Name:    "corrupt value",
		Means:   "A read returned something that is not a value.",
		Example: "A client writes 7, and a later read returns bytes that are not a number.",
	}},
	Apply: func(p *Pass) {
		if corrupt, parsed := corruptReads(p.Screened); len(corrupt) > 0 {
			p.Find(corruptFinding(p.Screened, corrupt, parsed))
		}
	},
}

func corruptFinding(h history.History, corrupt []*history.Pair, parsed *history.Pair) record.Finding {
	first := corrupt[0]
	reads := 0
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.OnlyReads() && (p.Outcome == history.OK || p.Malformed) {
			reads++
		}
	}
	anomaly := consistency.Anomaly{
		Name: "corrupt value", Key: first.Key, Count: len(corrupt), Of: reads, Impossible: first.Index,
		Witness: []history.Pair{*parsed, *first},
		Summary: fmt.Sprintf("%s of %s returned a corrupt value", prose.Number(len(corrupt)), prose.Counted(reads, "read")),
		Explanation: fmt.Sprintf("At %s, %s, but the client could not parse the result: %s. "+
			"It had parsed the result of the same request at %s.",
			prose.At(first.Return), first.Endpoint().Did("reported success for a read"), first.Error, prose.At(parsed.Return)),
	}
	for _, p := range corrupt {
		anomaly.Wrong = append(anomaly.Wrong, p.Index)
	}
	return facts.FindingOf(anomaly, record.Check{Name: "responses"}, h.Strikes)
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

// CorruptOperations returns the indices of the malformed responses that a finding reports.
func (s State) CorruptOperations() map[int]bool {
	indices := map[int]bool{}
	for _, c := range s.Claims {
		if c.Rule != corruptValues {
			continue
		}
		for _, index := range c.Wrong {
			indices[index] = true
		}
	}
	return indices
}

var ignoredCondition = &Rule{
	ID:       "ignored-condition",
	Stage:    Detect,
	OfPrefix: true,
	Doc: "Before the load, capsize sends your server compare-and-sets whose conditions are false. If every node that " +
		"supports them accepts one, and a read then returns its value, that is a violation whatever the target " +
		"promises. A server that lacks the operation must refuse it.",
	Remedy: remedy.Textf("make the server check the condition; if it has no such operation, use %s",
		remedy.Set("without", "cas")),
	Findings: []Finding{{
		Name:    "ignored condition",
		Means:   "A conditional write took effect although its condition was false.",
		Example: "An object store overwrites an object although the ETag in If-Match is that of an older version.",
	}},
	Apply: func(p *Pass) {
		c := p.Info.IgnoredCondition
		if c == nil {
			return
		}
		p.Find(record.Finding{
			Name: "ignored condition", Count: 1, Summary: "the server " + c.Breach, At: -time.Nanosecond,
			Explanation: "Before the load, " + c.Node +
				" accepted this request, and a read then returned the new value.",
			Log:        "request   " + c.Request + "\nresponse  " + c.Response,
			Impossible: -1, Ops: []record.OpResult{}, Faults: []int{},
		})
		p.Note("%s", p.Advise("%s", p.rule.Remedy))
	},
}
