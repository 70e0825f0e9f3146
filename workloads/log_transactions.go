package workloads

import (
	"cmp"
	"context"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// LogTransactionClient is a [LogClient] that can append to several logs atomically. Its subscriptions deliver only the records of
// committed transactions.
type LogTransactionClient interface {
	LogClient
	// AppendAll appends values[i] to the log keys[i], in that order and in one transaction. A key may occur several times. To test for
	// aborted reads, the client may abort the transaction and return harness.ErrAbandoned.
	AppendAll(ctx context.Context, keys []string, values []int64) (offsets []int64, err error)
}

const (
	// partitionsInUse is the default number of logs where several are needed.
	partitionsInUse = 3
	// The number of records in a transaction.
	minAppends, maxAppends = 2, 4
)

// LogTransactions is [Log] with append-all instead of append in the load (a list of [key value]; its result is the list of their offsets).
// The records of one transaction must all be delivered, or none of them.
func LogTransactions() harness.Workload {
	const name = "log-transactions"
	w := logWorkload[LogTransactionClient](name, "append to several ordered logs in one transaction, and subscribe to them", false)
	w.Kinds = []string{logs.AppendAll, logs.Subscribe, logs.Poll}
	w.Datatype = "" // no call templates can express it
	w.Contract = nil
	w.ContractFrom = nil
	w.New = func(load harness.Load) (calls, final harness.Generator) {
		load.Keys = cmp.Or(load.Keys, partitionsInUse)
		l := newLogCalls(load, false)
		l.transacts = true
		return l, &logFinalReads{load: l}
	}
	w.Invoke = invoker(func(ctx context.Context, client LogTransactionClient, call harness.Call) (harness.Result, error) {
		keys, values := appendsOf(call)
		if len(keys) == 0 {
			return invokeLog(ctx, name, client, call)
		}
		offsets, err := client.AppendAll(ctx, keys, values)
		return answered(offsets, 0, err)
	})
	return w
}

func (l *logCalls) appendAll(rng *rand.Rand) harness.Call {
	appends := make([]any, minAppends+rng.IntN(maxAppends-minAppends+1))
	for i := range appends {
		single := l.appendTo(l.pick(rng))
		appends[i] = []any{single.Key, single.Value}
	}
	return harness.Call{F: logs.AppendAll, Value: appends}
}

// appendsOf returns the arguments of a call of append-all, and nothing for any other call.
func appendsOf(call harness.Call) (keys []string, values []int64) {
	if call.F != logs.AppendAll {
		return nil, nil
	}
	appends, _ := call.Value.([]any)
	for _, element := range appends {
		key, value, isValid := keyAndNumber(element)
		if !isValid {
			return nil, nil
		}
		keys = append(keys, key)
		values = append(values, value)
	}
	return keys, values
}

// observeAppendAll learns from a transaction that may have taken effect.
func (l *logCalls) observeAppendAll(call harness.Call, completion history.Op) {
	keys, _ := appendsOf(call)
	offsets, _ := completion.Value.([]int64)
	for i, key := range keys {
		for _, log := range l.logs {
			if log.key != key {
				continue
			}
			log.writes++
			if completion.Type == history.OK && i < len(offsets) {
				log.acknowledge(offsets[i], l.now)
			}
		}
	}
}
