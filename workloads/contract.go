package workloads

import (
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/capsize-dev/capsize/harness"
)

// In every contract, the first call has no effect, and the second call has one.
//
// A clause about a key or a value that was never written tolerates nothing, because no delay can explain a wrong response to it. The
// other clauses tolerate what a stale server returns, and what a server returns that loses or repeats writes.

// Outcomes of clauses.
var (
	success  = []string{harness.CallSucceeded}
	mismatch = []string{harness.CallMismatch}
	null     = []string{"null"}
	anything = []string{harness.CallSucceeded, harness.CallMismatch}
)

const (
	readUnwritten = "returned a value for a key that was never written"
	readInvented  = "returned a value that was never written"
	casUnwritten  = "accepted a compare-and-set from a value that was never written"
	casOutdated   = "accepted a compare-and-set from a value that had been replaced"
	casReversed   = "rejected a valid compare-and-set, but accepted one with its values reversed, so {old} and {new} may be swapped"
)

// otherKey returns a second key for a contract, to which nothing is written.
func otherKey(key string) string { return key + "-other" }

// contract is the type of [harness.Workload].ContractFrom.
type contract = func(key string, base int64) []harness.Clause

// fromZero returns a contract with the smallest values, which are the easiest to read.
func fromZero(c contract) func(key string) []harness.Clause {
	return func(key string) []harness.Clause { return c(key, 0) }
}

// number returns the outcomes of a call that must return n.
func number(n int64) []string { return []string{strconv.FormatInt(n, 10)} }

func registerContract(key string, base int64) []harness.Clause {
	get := harness.Call{F: read, Key: key}
	swap := func(key string, old, new int64) harness.Call {
		return harness.Call{F: cas, Key: key, Value: []int64{base + old, base + new}}
	}
	wrote := func(key string, value int64) *harness.Clause {
		return &harness.Clause{Call: harness.Call{F: read, Key: key}, Want: number(base + value), Tolerated: anything}
	}
	outdated := int64(6) // never written; 7 once a read has shown that it was replaced
	noteReplacement := func(result any) string {
		if result == base+9 {
			outdated = 7
		}
		text, _ := json.Marshal(result) // a register holds a number or nothing
		return string(text)
	}
	rejected := int64(8)
	if base > 0 {
		rejected = 4 // so that 8 is sent only once
	}

	clauses := []harness.Clause{
		{Rule: "A read of a new register returns null", Call: get, Want: null, Breach: readUnwritten},
		{Rule: "A write succeeds", Call: harness.Call{F: write, Key: key, Value: base + 7}, Want: success},
		{Rule: "A read returns the written value as a number", Call: get, Want: number(base + 7), Tolerated: null, Breach: readInvented},
		{
			Rule: "A write to one key does not affect another key", Call: harness.Call{F: read, Key: otherKey(key)},
			Want: null, Breach: readUnwritten,
		},
		{
			// Status 404 may mean that the key is missing, rather than the operation.
			Rule: "A compare-and-set on a new register is rejected", Call: swap(otherKey(key), 7, rejected),
			Want: mismatch, Tolerated: []string{harness.CallUnsupported}, Breach: casUnwritten,
			Effect: wrote(otherKey(key), rejected),
		},
		{
			Rule: "A compare-and-set that expects the wrong value is rejected", Call: swap(key, 6, 8),
			Want: mismatch, Breach: casUnwritten, Effect: wrote(key, 8),
		},
		{Rule: "A rejected compare-and-set leaves the value unchanged", Call: get, Tests: cas, Want: number(base + 7), Tolerated: anything},
		{Rule: "A compare-and-set that expects the current value succeeds", Call: swap(key, 7, 9), Want: success, Tolerated: mismatch},
		{
			Rule: "A read returns the value that the compare-and-set wrote", Call: get, Tests: cas,
			Want: number(base + 9), Tolerated: anything, Outcome: noteReplacement,
		},
		{
			Rule: "A compare-and-set that expects the previous value is rejected", Call: swap(key, 7, 3),
			Value: func() any { return swap(key, outdated, 3).Value },
			Want:  mismatch, Breach: casOutdated, Effect: wrote(key, 3),
		},
	}
	if base > 0 { // the last clause would send 7 again
		return clauses
	}
	return append(clauses, harness.Clause{
		// The register still has 7 only if the valid compare-and-set was rejected.
		Rule: "A compare-and-set does not take its new value for the expected value", Call: swap(key, 5, 7),
		Want: mismatch, Breach: casReversed, Required: true,
	})
}

// collection describes a datatype to which the operation f adds numbers, and which is read whole.
type collection struct {
	noun    string
	f       string
	empty   string                             // the result of a read at first
	content string                             // what a read returns, in words
	both    func(first, second int64) []string // the results of a read after two numbers were added
}

var (
	listContract    = collection{"list", push, "[]", "its elements in order", inOrder}.contract
	setContract     = collection{"set", add, "[]", "its elements", inAnyOrder}.contract
	counterContract = collection{"counter", add, "0", "the sum", summed}.contract
)

func inOrder(first, second int64) []string { return []string{fmt.Sprintf("[%d,%d]", first, second)} }

func inAnyOrder(first, second int64) []string {
	return append(inOrder(first, second), inOrder(second, first)...)
}

func summed(first, second int64) []string { return number(first + second) }

func (c collection) contract(key string, base int64) []harness.Clause {
	get := harness.Call{F: read, Key: key}
	empty := []string{c.empty}
	return []harness.Clause{
		{Rule: "A new " + c.noun + " is empty", Call: get, Want: empty, Breach: readUnwritten},
		{Rule: "An " + c.f + " operation succeeds", Call: harness.Call{F: c.f, Key: key, Value: base + 8}, Want: success},
		{Rule: "A second " + c.f + " operation succeeds", Call: harness.Call{F: c.f, Key: key, Value: base + 7}, Want: success},
		{Rule: "A read of the " + c.noun + " returns " + c.content, Call: get, Want: c.both(base+8, base+7), Tolerated: anything},
		{
			Rule: "An " + c.f + " operation does not affect another key", Call: harness.Call{F: read, Key: otherKey(key)},
			Want: empty, Breach: readUnwritten,
		},
	}
}

// memberSetContract relies on the result false being a mismatch.
func memberSetContract(key string, base int64) []harness.Clause {
	call := func(f string, element int64) harness.Call { return harness.Call{F: f, Key: key, Value: base + element} }
	const phantom = "reported that a set has an element that was never added"
	return []harness.Clause{
		{Rule: "A new set does not contain an element", Call: call(contains, 7), Want: mismatch, Breach: phantom},
		{Rule: "Adding a new element returns true", Call: call(add, 7), Want: success, Breach: phantom},
		{Rule: "A set contains the added element", Call: call(contains, 7), Want: success, Tolerated: mismatch},
		{Rule: "A set does not contain another element", Call: call(contains, 8), Want: mismatch, Breach: phantom},
		{Rule: "Removing another element returns false", Call: call(remove, 8), Want: mismatch, Breach: phantom},
		{Rule: "Removing the added element returns true", Call: call(remove, 7), Want: success, Tolerated: mismatch},
	}
}

func queueContract(key string, base int64) []harness.Clause {
	take := harness.Call{F: dequeue, Key: key}
	seven := number(base + 7)
	return []harness.Clause{
		{Rule: "A dequeue from a new queue returns null", Call: take, Want: null, Breach: readUnwritten},
		{Rule: "An enqueue succeeds", Call: harness.Call{F: enqueue, Key: key, Value: base + 7}, Want: success},
		{
			Rule: "An enqueue does not affect another queue", Call: harness.Call{F: dequeue, Key: otherKey(key)},
			Want: null, Breach: readUnwritten,
		},
		{Rule: "A dequeue returns the enqueued value as a number", Call: take, Want: seven, Tolerated: null, Breach: readInvented},
		{Rule: "A dequeue removes the value from the queue", Call: take, Want: null, Tolerated: seven, Breach: readInvented},
	}
}

func lockContract(key string) []harness.Clause {
	take := harness.Call{F: acquire, Key: key}
	free := harness.Call{F: release, Key: key}
	return []harness.Clause{
		{Rule: "Releasing a free lock is rejected", Call: free, Second: true, Want: mismatch, Breach: "released a lock that was never acquired"},
		{
			Rule: "Acquiring a free lock succeeds", Call: take, Want: success, Breach: "refused a lock that was never acquired",
			Witness: []harness.Clause{{Call: take, Second: true, Want: success}, {Call: free, Second: true, Want: anything}},
		},
		{Rule: "Acquiring a lock that another client holds is rejected", Call: take, Second: true, Want: mismatch, Tolerated: success},
		{Rule: "Releasing a lock that another client holds is rejected", Call: free, Second: true, Want: mismatch, Tolerated: success},
		{Rule: "The holder of a lock can release it", Call: free, Want: success, Tolerated: mismatch},
	}
}

var (
	listTxnContract     = txnContract(stepPush, "[%d]")
	registerTxnContract = txnContract(stepWrite, "%d")
)

// txnContract returns the contract of transactions that write with the step f. written is the format of what a read then returns.
func txnContract(f, written string) contract {
	return func(key string, base int64) []harness.Clause {
		get := harness.Call{F: transact, Value: []any{step(stepRead, key, nil)}}
		put := harness.Call{F: transact, Value: []any{step(f, key, base+7)}}
		saw := func(value string) string { return fmt.Sprintf("[[%q,%q,%s]]", stepRead, key, value) }
		return []harness.Clause{
			{Rule: "A transaction reads null from a new key", Call: get, Want: []string{saw("null"), saw("[]")}, Breach: readUnwritten},
			{Rule: "A transaction that writes returns its steps", Call: put, Want: success},
			{Rule: "A later transaction reads the written value", Call: get, Want: []string{saw(fmt.Sprintf(written, base+7))}, Tolerated: anything},
		}
	}
}
