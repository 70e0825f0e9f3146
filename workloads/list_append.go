package workloads

import (
	"github.com/capsize-dev/capsize/checkers/isolation"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// ListAppend is the workload of transactions on lists: one to four steps each, of which half append an element unique
// to the run and half read a whole list. A list shows the order of its elements, so reads tell how transactions
// depend on each other (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental
// Observations", 2020). The history has txn, with lists of [append key element] and [r key list].
func ListAppend() harness.Workload {
	return harness.Workload{
		Name: "list-append",
		Doc:  "run transactions that read several lists and append unique elements to them",
		Details: "The history is checked for every isolation level. The reads reveal the order of the writes, so this is the " +
			"best workload for `--require serializable`.",
		New:          newListAppend,
		Invoke:       transactions("list-append", stepPush, stepRead),
		Accepts:      accepts[TxnClient]("list-append"),
		Kinds:        []string{transact},
		Contract:     fromZero(listTxnContract),
		ContractFrom: listTxnContract,
		Checker:      isolation.ListAppend(),
		MaxOpsPerKey: maxCollectionLife,
	}
}

func newListAppend(load harness.Load) (calls, final harness.Generator) {
	t := &txnCalls{write: stepPush, ring: newVariableKeyring(load, 5, txnLife)}
	return gen.Func(t.next), finalReads(t.ring, load, 1, readInTxn)
}
