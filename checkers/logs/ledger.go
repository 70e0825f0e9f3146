package logs

import (
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// ledgerOf records how the checker uses each response. It relies on read, which refuses a result that it cannot interpret.
func ledgerOf(h history.History) *consistency.Ledger {
	ledger := consistency.NewLedger(h)
	for i := range h.Pairs {
		switch p := &h.Pairs[i]; {
		case p.F == kafkaDebug:
			ledger.Skip(i, "debug-topic-partitions only describes the cluster")
		case p.Outcome != history.OK && p.F != Delete:
			ledger.Skip(i, "in a log, only a delete has a condition that can fail")
		case p.F == Commit, p.F == kafkaAssign, p.F == kafkaSeek, p.F == kafkaCrash, p.F == Subscribe && history.IsList(p.Input):
			ledger.UseOutcome(i)
		default:
			ledger.Use(i)
		}
	}
	return ledger
}
