package workloads

import (
	"context"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/logrecord"
)

// LogClient appends to ordered logs by key, and subscribes to them. A record is an offset and a value. Offsets are not negative,
// stay below 2^53 and increase within a log, but need not be consecutive.
//
// A client has at most one subscription, which stays open between calls. It must not resume, sort or filter that subscription,
// because the history has to show what the server sent.
type LogClient interface {
	// AppendRecord adds a record with the value, which is positive, to the end of the log.
	AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error)
	// Subscribe replaces the client's subscription with one to the records at or after the offset from, which may not exist yet.
	// start equals from unless the server named another offset, for example because it has discarded the older records.
	Subscribe(ctx context.Context, key string, from int64) (start int64, err error)
	// Poll returns up to limit further records of the subscription, each as [offset, value]. If there are none, it returns none,
	// at once or after a short wait. An error ends the subscription. If the server says that it has sent every record up to an
	// offset, the client returns [offset, Progress] in that place.
	Poll(ctx context.Context, limit int) ([][2]int64, error)
}

// Progress is the value of a progress notification among the records that [LogClient].Poll returns.
const Progress = logrecord.Progress

// WatchClient is a [LogClient] whose log is the change feed of a collection: an append inserts a value, and a delete removes it.
type WatchClient interface {
	LogClient
	// DeleteRecord removes an appended value. The log keeps the record of the append, and gets a new one with the negative value.
	// If the value is not there, the error wraps harness.ErrConditionFailed.
	DeleteRecord(ctx context.Context, key string, value int64) (offset int64, err error)
}

// Log is the workload of ordered logs with subscribers. The history has append (a value unique to the run; its result is the offset),
// subscribe (an offset; its result is where the subscription starts) and poll (a limit; its result is a list of [offset, value]).
//
// Each node has three subscribers, and its other clients append. One subscriber keeps its subscription, one subscribes again and
// again at old and new offsets, and one subscribes ahead of the log. In the end, readers append a marker and read up to it.
func Log() harness.Workload {
	return logWorkload[LogClient]("log", "append to an ordered log and subscribe at past, present and future offsets", false)
}

// Watch is [Log] with delete (an appended value; its result is the offset of a record with the negative value).
func Watch() harness.Workload {
	return logWorkload[WatchClient]("watch", "insert and delete values, and subscribe to the ordered changes", true)
}

func logWorkload[C LogClient](name, doc string, deletes bool) harness.Workload {
	kinds := []string{logs.Append, logs.Subscribe, logs.Poll}
	if deletes {
		kinds = append(kinds, logs.Delete)
	}
	return harness.Workload{
		Name: name,
		Doc:  doc,
		Details: "Each node has three subscribers: one tails the log, one subscribes again after each delivery, and one waits at " +
			"a future offset. The other clients write, so `--concurrency` must be at least `4n`. `--keys` is the number of logs. A " +
			"stalled subscription is not a violation. If the server discards old records by itself, set `retention`.",
		Datatype: "log",
		New: func(load harness.Load) (calls, final harness.Generator) {
			l := newLogCalls(load, deletes)
			return l, &logFinalReads{load: l}
		},
		Invoke: invoker(func(ctx context.Context, client C, call harness.Call) (harness.Result, error) {
			return invokeLog(ctx, name, client, call)
		}),
		Accepts:        accepts[C](name),
		Kinds:          kinds,
		Contract:       func(key string) []harness.Clause { return logContract(key, 0, deletes) },
		ContractFrom:   func(key string, base int64) []harness.Clause { return logContract(key, base, deletes) },
		Checker:        logs.Checker(),
		MinClients:     subscribersPerNode + 1,
		DefaultClients: 2 * subscribersPerNode, // so that half of a limited rate goes to the writers
	}
}

// invokeLog records every error of a subscriber as a definite failure. After an indeterminate one, the harness would replace the client.
func invokeLog(ctx context.Context, workload string, client LogClient, call harness.Call) (harness.Result, error) {
	value, isValue := call.Value.(int64)
	deleter, canDelete := client.(WatchClient)
	switch {
	case !isValue:
	case call.F == logs.Append:
		offset, err := client.AppendRecord(ctx, call.Key, value)
		return answered(offset, 0, err)
	case call.F == logs.Delete && canDelete:
		offset, err := deleter.DeleteRecord(ctx, call.Key, value)
		return answered(offset, 0, err)
	case call.F == logs.Subscribe:
		start, err := client.Subscribe(ctx, call.Key, value)
		if err != nil {
			return harness.Result{}, failedRead{err}
		}
		return harness.Result{Value: start}, nil
	case call.F == logs.Poll:
		records, err := client.Poll(ctx, int(value))
		if err != nil {
			return harness.Result{}, failedRead{err}
		}
		return harness.Result{Value: recordsValue(records)}, nil
	}
	return harness.Result{}, badCall(workload, call)
}

// recordsValue returns records in the normal form of a history's values.
func recordsValue(records [][2]int64) any {
	if len(records) == 0 {
		return []int64{}
	}
	list := make([]any, len(records))
	for i, record := range records {
		list[i] = record[:]
		if record[1] == Progress {
			list[i] = record[:1]
		}
	}
	return list
}

// recordsOf is the inverse of recordsValue, without the progress notifications.
func recordsOf(result any) [][2]int64 {
	list, _ := result.([]any)
	records := make([][2]int64, 0, len(list))
	for _, element := range list {
		if record, ok := element.([]int64); ok && len(record) == 2 {
			records = append(records, [2]int64(record))
		}
	}
	return records
}
