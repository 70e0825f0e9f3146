package program

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// clause is a sentence of the contract, with a call that tests it.
type clause struct {
	sentence string
	call     call
	answers  string // those that are right, as JSON or one of the words below, with | between
}

// The answers without a value.
const (
	done    = "done"
	not     = "not"
	failed  = "fail"
	unknown = "info"
)

// clauses returns the contract for the workload of the plan. The first call has no effect, and the second one has one.
func (t *target) clauses() []clause {
	const key = "capsize"
	switch cmp.Or(t.plan.Workload, t.About().Recommended.Workload) {
	case "append":
		return collection(call{"list", "append", key, nil}, "[]|null", "its elements in order", "[8,7]")
	case "set":
		return collection(call{"set", "add", key, nil}, "[]|null", "its elements", "[8,7]|[7,8]")
	case "counter":
		return collection(call{"counter", "add", key, nil}, "0|null", "the sum", "15")
	case "queue", "unordered-queue":
		dequeue := call{"queue", "dequeue", key, nil}
		return []clause{
			{"A dequeue from a new queue returns null", dequeue, "null"},
			{"An enqueue succeeds", call{"queue", "enqueue", key, 7}, done},
			{"A dequeue returns the enqueued value as a number", dequeue, "7"},
			{"A dequeue removes the value from the queue", dequeue, "null"},
		}
	case "lock", "fenced-lock":
		return []clause{
			{"Releasing a free lock is rejected", call{"lock", "release", key, "b"}, not},
			{"Acquiring a free lock succeeds", call{"lock", "acquire", key, "a"}, done},
			{"Acquiring a lock that another client holds is rejected", call{"lock", "acquire", key, "b"}, not},
			{"Releasing a lock that another client holds is rejected", call{"lock", "release", key, "b"}, not},
			{"The holder of a lock can release it", call{"lock", "release", key, "a"}, done},
		}
	case "list-append":
		return transactions(key, "append", "[7]")
	case "rw-register", "long-fork":
		return transactions(key, "w", "7")
	}
	read := call{"register", "read", key, nil}
	return []clause{
		{"A read of a new register returns null", read, "null"},
		{"A write succeeds", call{"register", "write", key, 7}, done},
		{"A read returns the written value as a number", read, "7"},
		{"A write to one key does not affect another key", call{"register", "read", key + "2", nil}, "null"},
		{"A compare-and-set on a new register is rejected", call{"register", "cas", key + "2", [2]int64{7, 8}}, not},
		{"A compare-and-set that expects the wrong value is rejected", call{"register", "cas", key, [2]int64{6, 8}}, not},
		{"A rejected compare-and-set leaves the value unchanged", read, "7"},
		{"A compare-and-set that expects the current value succeeds", call{"register", "cas", key, [2]int64{7, 9}}, done},
		{"A read returns the value that the compare-and-set wrote", read, "9"},
	}
}

func collection(add call, empty, what, both string) []clause {
	read, first, second := call{add.Type, "read", add.Key, nil}, add, add
	first.Value, second.Value = 8, 7
	return []clause{
		{"A new " + add.Type + " is empty", read, empty},
		{"An " + add.F + " operation succeeds", first, done},
		{"A second " + add.F + " operation succeeds", second, done},
		{"A read of the " + add.Type + " returns " + what, read, both},
	}
}

func transactions(key, write, read string) []clause {
	txn := func(f string, value any) call { return call{"transaction", "txn", "", [][]any{{f, key, value}}} }
	steps := func(f, value string) string { return fmt.Sprintf(`[[%q,%q,%s]]`, f, key, value) }
	return []clause{
		{"A transaction reads null from a new key", txn("r", nil), steps("r", "null") + "|" + steps("r", "[]")},
		{"A transaction that writes returns its steps", txn(write, 7), steps(write, "7")},
		{"A later transaction reads the written value", txn("r", nil), steps("r", read)},
	}
}

// Examine starts the cluster of a [Target] with a user's client or for HTTP, and tests each sentence of the contract
// on its first node. It tells each sentence, and how it was broken, or nil. An error means that it could not go on.
func Examine(ctx context.Context, test harness.Test, tell func(sentence string, broken error)) (err error) {
	t, isProgram := test.Target.(*target)
	if !isProgram || t.plan.Speaks != "" && t.plan.Speaks != "http" {
		return advice.Refuse("%s uses a built-in client, so there is no contract to test", test.Target.Name()).
			Try("use --client COMMAND or --speaks http")
	}
	defer func() { err = t.secrets.Error(err) }()

	test.Runtime = harness.NativeRuntime // the contract is the same in every runtime
	built, err := harness.Build(ctx, test)
	if err != nil {
		return err
	}
	extraLine := make(chan error, 1) // it is reported once
	report := func(e harness.Event) {
		if e.Kind == harness.ClientFailed {
			extraLine <- errors.New(e.Text)
		}
	}
	starting, cancel := context.WithTimeout(ctx, cmp.Or(test.StartTimeout, 20*time.Second))
	defer cancel()
	cluster, err := t.Start(starting, harness.Env{Nodes: test.Nodes, Event: report, Servers: built})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Stop(context.WithoutCancel(ctx))) }()
	n := cluster.Nodes()[0].(*nodes.Node)
	c, err := n.Dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	try := func(of clause) {
		if broken := of.test(ctx, c.(*client), test.OpTimeout); ctx.Err() == nil {
			tell(of.sentence, t.secrets.Error(broken))
		}
	}
	clauses := t.clauses()
	for _, of := range clauses {
		try(of)
	}
	read, write := clauses[0].call, clauses[1].call
	server, err := n.Process(serverProcess)
	if err == nil {
		err = server.(harness.Pauser).Pause(ctx)
	}
	if err != nil {
		return err
	}
	try(clause{"A request to a paused server is reported as indeterminate (info)", write, unknown})
	if err := server.(harness.Killer).Kill(ctx); err != nil {
		return err
	}
	try(clause{"A write to a killed server does not succeed", write, failed + "|" + unknown})
	try(clause{"A read from a killed server returns an error, not an empty result", read, failed + "|" + unknown})

	if len(t.plan.Client) > 0 && ctx.Err() == nil {
		_ = c.Close() // which reads its last lines
		tell("The client writes exactly one line for each request", pending(extraLine))
	}
	return ctx.Err()
}

// pending returns the error that is waiting in a channel, or nil.
func pending(errs <-chan error) error {
	select {
	case err := <-errs:
		return err
	default:
		return nil
	}
}

// test makes the call, and returns an error if the answer is wrong.
func (of clause) test(ctx context.Context, c *client, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	result, err := c.carry(ctx, of.call)
	answer := cmp.Or(strings.Join(strings.Fields(c.quote(result)), ""), "null")
	switch {
	case errors.Is(err, harness.ErrConditionFailed):
		answer = not
	case errors.Is(err, harness.ErrNotApplied):
		answer = failed
	case err != nil:
		answer = unknown
	case of.answers == done || len(result) == 0 && of.call.Value != nil:
		answer = done
	}
	right := strings.Split(of.answers, "|")
	if slices.Contains(right, answer) {
		return nil
	}
	if err != nil {
		answer += " (" + err.Error() + ")"
	}
	sent, _ := json.Marshal(of.call) // it is numbers and texts
	if _, isWeb := c.carrier.(*web); isWeb {
		method, path, body := of.call.request()
		sent = fmt.Appendf(nil, "%s %s %s", method, path, body)
	}
	return fmt.Errorf("request   %s\nresponse  %s\nexpected  %s", sent, answer, strings.Join(right, " or "))
}
