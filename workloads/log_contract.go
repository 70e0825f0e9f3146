package workloads

import (
	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
)

// The outcomes of a poll in the contract of a log.
const (
	expectedRecord = "the expected record"
	noRecord       = "no record yet"
	otherRecord    = "another record"
)

// logContract catches a server that counts offsets differently in appends and subscriptions, or that starts a subscription after
// its offset. The load would report either as a violation.
func logContract(key string, base int64, deletes bool) []harness.Clause {
	c := &logClauses{key: key, offsets: map[int64]int64{}}
	other := otherKey(key)
	firstAppend := c.write("An append returns an offset", logs.Append, base+7)
	firstAppend.Witness = []harness.Clause{
		{Call: harness.Call{F: logs.Subscribe, Key: key, Value: int64(1)}, Want: success},
		{Call: harness.Call{F: logs.Poll, Key: key, Value: int64(shortPollLimit)}, Want: []string{"[]"}},
	}
	clauses := []harness.Clause{
		{Rule: "A subscription to a new log succeeds", Call: harness.Call{F: logs.Subscribe, Key: other, Value: int64(1)}, Want: success},
		firstAppend,
		c.write("A second append returns an offset", logs.Append, base+8),
		c.write("A third append returns an offset", logs.Append, base+9),
		{
			Rule: "An append does not affect another log", Call: harness.Call{F: logs.Poll, Key: other, Value: int64(shortPollLimit)},
			Want: []string{"[]"}, Breach: "delivered a record from a log that was never written",
		},
		c.subscribe("A subscription at the offset of the second append succeeds", base+8),
		c.poll("A subscription starts with the record at its offset", base+8,
			"did not start a subscription with the record that an append had put at that offset"),
	}
	if !deletes {
		return clauses
	}

	delivery := c.poll("A delete is delivered as the negative value", -(base + 7),
		"did not deliver a delete as the negative value at the delete's offset")
	delivery.Tests = logs.Delete
	return append(clauses,
		c.write("A delete returns an offset", logs.Delete, base+7),
		c.subscribe("A subscription at the offset of the delete succeeds", -(base+7)),
		delivery)
}

// logClauses makes clauses that share the offsets which the server has returned.
type logClauses struct {
	key     string
	offsets map[int64]int64 // by the value of the record
}

func (c *logClauses) write(rule, f string, value int64) harness.Clause {
	clause := harness.Clause{Rule: rule, Call: harness.Call{F: f, Key: c.key, Value: value}, Want: success}
	recorded := value
	if f == logs.Delete {
		recorded = -value
		clause.Tolerated = mismatch // the append may have failed
	}
	clause.Outcome = func(result any) string {
		c.offsets[recorded], _ = result.(int64)
		return harness.CallSucceeded
	}
	return clause
}

func (c *logClauses) subscribe(rule string, value int64) harness.Clause {
	return harness.Clause{
		Rule: rule, Call: harness.Call{F: logs.Subscribe, Key: c.key}, Want: success,
		Value: func() any { return max(c.offsets[value], 1) },
	}
}

func (c *logClauses) poll(rule string, value int64, breach string) harness.Clause {
	return harness.Clause{
		Rule: rule, Call: harness.Call{F: logs.Poll, Key: c.key, Value: int64(shortPollLimit)},
		Want: []string{expectedRecord}, Tolerated: []string{noRecord}, Breach: breach,
		Outcome: func(result any) string {
			records := recordsOf(result)
			switch offset := c.offsets[value]; {
			case len(records) == 0, offset < 1: // or the write has failed, so that there is nothing to compare
				return noRecord
			case records[0] == [2]int64{offset, value}:
				return expectedRecord
			}
			return otherRecord
		},
	}
}
