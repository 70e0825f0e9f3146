package workloads

import (
	"github.com/capsize-dev/capsize/checkers/isolation"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// RWRegister is the workload of transactions on registers: one to four steps each, which read, or write a value unique
// to the run. Most writes follow a read of the same register, which tells what they replaced. Of the others that is not
// known: if a system has lists, [ListAppend] finds more. The history has txn, with lists of [w key value] and [r key
// value].
func RWRegister() harness.Workload {
	return harness.Workload{
		Name:         "rw-register",
		Doc:          "run transactions that read several registers and write unique values to them",
		New:          newRWRegister,
		Invoke:       transactions("rw-register", stepWrite, stepRead),
		Accepts:      accepts[TxnClient]("rw-register"),
		Kinds:        []string{transact},
		Contract:     fromZero(registerTxnContract),
		ContractFrom: registerTxnContract,
		Checker:      isolation.RWRegister(),
		MaxOpsPerKey: maxCollectionLife,
	}
}

func newRWRegister(load harness.Load) (calls, final harness.Generator) {
	t := &txnCalls{write: stepWrite, ring: newVariableKeyring(load, 5, txnLife).retiringAfter(load)}
	return gen.Func(t.next), finalReads(t.ring, load, 1, readInTxn)
}
