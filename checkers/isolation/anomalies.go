package isolation

import (
	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness/consistency"
)

// The names of anomalies. Vocabulary says what they mean.
const (
	garbageRead        = "garbage read"
	abortedRead        = "aborted read"
	futureRead         = "future read"
	duplicate          = "duplicate"
	incompatibleOrders = "incompatible orders"
	intermediateRead   = "intermediate read"
	internal           = "internal inconsistency"

	writeCycle         = "write cycle"
	circularFlow       = "circular information flow"
	fracturedRead      = "fractured read"
	causalityViolation = "causality violation"
	lostUpdate         = "lost update"
	readSkew           = "read skew"
	longFork           = "long fork"
	writeSkew          = "write skew"
	lostWrite          = "lost write"
	staleRead          = "stale read"
	realTimeViolation  = "real-time violation"

	missingBalance = "missing balance"
	wrongTotal     = "wrong total"
)

// NegativeBalance is the name of the anomaly that Overdraft of [harness.CheckOptions] allows.
const NegativeBalance = "negative balance"

// Vocabulary returns every anomaly that a checker of this package can report, the clearest first. In parentheses are
// the names of Adya and Elle.
func Vocabulary() []checkers.Term {
	return []checkers.Term{
		{Name: garbageRead, Means: "a read returned a value that no transaction wrote"},
		{Name: abortedRead, Means: "a read returned a value written by an aborted transaction (G1a)"},
		{Name: futureRead, Means: "a transaction read a value before it was written"},
		{Name: duplicate, Means: "a read returned the same element twice"},
		{Name: incompatibleOrders, Means: "the order of a list contradicts another read, or the order of one transaction's appends"},
		{Name: intermediateRead, Means: "a read observed an intermediate state of another transaction (G1b)"},
		{Name: internal, Means: "a transaction's read contradicts its own earlier reads or writes"},
		{Name: writeCycle, Means: "transactions form a cycle of write-write dependencies (G0)"},
		{Name: circularFlow, Means: "transactions form a cycle of write-write and write-read dependencies (G1c)"},
		{Name: fracturedRead, Means: "a transaction observed some, but not all, of another transaction's writes"},
		{Name: causalityViolation, Means: "a transaction observed a write but missed another write that causally precedes it"},
		{Name: lostUpdate, Means: "two transactions read the same version of a key and both modified it"},
		{Name: readSkew, Means: "a transaction read one key before an update and another key after it (G-single)"},
		{Name: longFork, Means: "readers observed independent writes in opposite orders (G-nonadjacent)"},
		{Name: writeSkew, Means: "two or more transactions each read data that another one then changed, " +
			"and all committed. Each may have kept a rule, such as that x or y stays 1, " +
			"which they broke together (G2-item)"},
		{Name: lostWrite, Means: "an acknowledged write is missing from the final reads"},
		{Name: staleRead, Means: "a transaction missed a write that had committed before the transaction began"},
		{Name: realTimeViolation, Means: "transactions took effect in an order that contradicts their real-time order"},
		{Name: missingBalance, Means: "a read returned no balance for a bank account"},
		{Name: wrongTotal, Means: "the account balances do not add up to the expected total"},
		{Name: NegativeBalance, Means: "a bank account has a negative balance"},
	}
}

// brokenBy returns the weakest guarantees that an anomaly breaks which one read shows.
func brokenBy(anomaly string) []consistency.Guarantee {
	switch anomaly {
	case abortedRead:
		return []consistency.Guarantee{consistency.ReadCommitted, consistency.DefiniteErrors}
	case internal:
		return []consistency.Guarantee{consistency.ReadAtomic, consistency.RepeatableRead}
	case lostWrite:
		return []consistency.Guarantee{consistency.Durable}
	case missingBalance, wrongTotal, NegativeBalance:
		return []consistency.Guarantee{consistency.SnapshotIsolation}
	}
	return []consistency.Guarantee{consistency.ReadCommitted}
}
