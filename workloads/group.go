package workloads

import (
	"cmp"
	"context"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// GroupClient appends to ordered logs, and consumes them as a member of one consumer group, which all clients of a run share. The server
// assigns each log to one member at a time. A member starts a log at the group's committed offset, or else at its oldest record.
type GroupClient interface {
	// AppendRecord is as in [LogClient].
	AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error)
	// JoinGroup makes the client a new member that consumes these logs. It first leaves the group if it is a member.
	JoinGroup(ctx context.Context, keys []string) error
	// PollGroup returns up to limit further records of one of the member's logs, each as [offset, value]. If there are none, it returns
	// none after a short wait. If a rebalance outlasts that wait, its error wraps harness.ErrAborted. After an error, the member must not pass
	// over any record.
	PollGroup(ctx context.Context, limit int) (key string, records [][2]int64, err error)
	// Commit sets the group's offset in a log to next, which follows the records of the latest poll. It must fail if the member has lost the
	// log since that poll, and then wraps harness.ErrAborted.
	Commit(ctx context.Context, key string, next int64) error
}

const groupName = "consumer-group"

// ConsumerGroup is the workload of a queue that consists of ordered logs and a consumer group with committed offsets. Every acknowledged
// record must reach a member, and no record may be committed twice. A rebalance may repeat the records that have not been committed.
//
// The history has send, subscribe and poll as in Jepsen's Kafka test, and commit (a key and the next offset). Each node has one member,
// which commits after every poll that returns records, and sometimes leaves and rejoins the group. Its other clients send.
func ConsumerGroup() harness.Workload {
	return harness.Workload{
		Name: groupName,
		Doc:  "append to ordered logs, and consume them as a queue, in a group that commits its offsets",
		Details: "Each node has a member of one group, which commits after every poll, and rejoins every 5 to 25 s. A record may " +
			"be delivered again until it has been committed, but only one commit of it may succeed. The workload needs a client in Go, " +
			"and Kafka has one.",
		New: func(load harness.Load) (calls, final harness.Generator) {
			g := &groupCalls{nodes: max(len(load.Nodes), 1), members: map[int]*groupMember{}}
			for number := range cmp.Or(load.Keys, partitionsInUse) {
				g.keys = append(g.keys, keyName(number))
			}
			return g, &groupDrain{load: g}
		},
		Invoke:         invoker(invokeGroup),
		Accepts:        accepts[GroupClient](groupName),
		Kinds:          []string{logs.Send, logs.Subscribe, logs.Poll, logs.Commit},
		Checker:        logs.Checker(),
		MinClients:     2,
		DefaultClients: 2,
		MinRate:        5, // a rebalance takes several polls of every member
	}
}

// invokeGroup records the errors of subscribe and poll as definite failures, so that the harness does not replace the member's client.
func invokeGroup(ctx context.Context, client GroupClient, call harness.Call) (harness.Result, error) {
	switch call.F {
	case logs.Send:
		if key, value, isValid := sendOf(call); isValid {
			offset, err := client.AppendRecord(ctx, key, value)
			return answered(sendValue(key, []int64{offset, value}), 0, err)
		}
	case logs.Subscribe:
		if keys := keysOf(call); len(keys) > 0 {
			if err := client.JoinGroup(ctx, keys); err != nil {
				return harness.Result{}, failedRead{err}
			}
			return harness.Result{Value: call.Value}, nil
		}
	case logs.Poll:
		key, records, err := client.PollGroup(ctx, pollLimit)
		if err != nil {
			return harness.Result{}, failedRead{err}
		}
		return harness.Result{Value: polledValue(key, records)}, nil
	case logs.Commit:
		if key, next, isValid := keyAndNumber(call.Value); isValid {
			return done(0, client.Commit(ctx, key, next))
		}
	}
	return harness.Result{}, badCall(groupName, call)
}

func keyAndNumber(pair any) (key string, number int64, isValid bool) {
	first, second, _ := history.Two(pair)
	key, isKey := first.(string)
	number, isNumber := second.(int64)
	return key, number, isKey && isNumber
}

// sendValue returns the only step of a send. The message is a value in a call, and [offset value] in its result.
func sendValue[M int64 | []int64](key string, message M) []any {
	return []any{[]any{logs.Send, key, message}}
}

// onlyStep returns the arguments of the step in the value of a send or a poll.
func onlyStep(value any) []any {
	steps, _ := value.([]any)
	if len(steps) != 1 {
		return nil
	}
	step, _ := steps[0].([]any)
	return step[min(1, len(step)):]
}

func sendOf(call harness.Call) (key string, value int64, isValid bool) {
	return keyAndNumber(onlyStep(call.Value))
}

func keysOf(call harness.Call) (keys []string) {
	list, _ := call.Value.([]any)
	for _, element := range list {
		if key, isKey := element.(string); isKey {
			keys = append(keys, key)
		}
	}
	return keys
}

// polledValue returns the result of a poll: a step with the records by key.
func polledValue(key string, records [][2]int64) []any {
	if len(records) == 0 {
		return []any{[]any{logs.Poll, []int64{}}}
	}
	return []any{[]any{logs.Poll, []any{[]any{key, recordsValue(records)}}}}
}

// polledOf is the inverse of polledValue.
func polledOf(result any) (key string, records [][2]int64) {
	arguments := onlyStep(result)
	if len(arguments) != 1 {
		return "", nil
	}
	entries, _ := arguments[0].([]any)
	if len(entries) != 1 {
		return "", nil
	}
	first, second, _ := history.Two(entries[0])
	key, _ = first.(string)
	return key, recordsOf(second)
}
