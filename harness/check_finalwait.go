package harness

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// noteFinalWait says how long the final reads waited for the writes that are reported as lost.
func (res *Results) noteFinalWait(rec facts.Record) {
	isLoss := func(f Finding) bool { return !f.Erased && f.Breaks([]Guarantee{Durable}) != "" }
	if rec.Info.FinalRepeats == 0 || !slices.ContainsFunc(res.Findings, isLoss) {
		return
	}

	var lastRead time.Duration
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.Final && p.Answered() {
			lastRead = max(lastRead, p.Call)
		}
	}
	note := fmt.Sprintf("the final reads waited %s after the load for the missing writes", HowLong(lastRead-rec.Info.LastLoadTime()))
	switch {
	case rec.Info.Command != "":
		note += res.advise("; a longer or shorter %s changes that", remedy.Set("failover"))
	case rec.Info.GoTest != "":
		note += "; a longer or shorter harness.About.Failover changes that"
	}
	res.Notes = append(res.Notes, note)
}
