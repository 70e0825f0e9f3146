package workloads_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// stack returns the youngest element first. Its state is a text with a line for each element.
var stack = linearizable.Datatype[string]{
	Name: "stack",
	Doc:  "a stack per key: push an element, pop, which returns nil if the stack is empty",
	Ops:  []linearizable.Op{{F: "push"}, {F: "pop"}},
	Apply: func(elements string, op linearizable.Operation) (string, bool) {
		if op.F == "push" {
			return linearizable.Line(op.Input) + elements, true
		}
		if elements == "" {
			return elements, op.Pending || op.Output == nil
		}
		top, rest, _ := strings.Cut(elements, "\n")
		return rest, op.Pending || top+"\n" == linearizable.Line(op.Output)
	},
	// Optional: it keeps elements that do not matter out of a counterexample.
	Without: linearizable.WithoutElements(func(op *linearizable.Operation) any { return cmp.Or(op.Input, op.Output) }),
}

// A datatype of your own needs a name, its operations, and what they do when they run one at a time.
func Example_datatype() {
	var b history.Builder
	for i, op := range []history.Op{
		{Type: history.Invoke, F: "push", Value: int64(1)}, {Type: history.OK, F: "push"},
		{Type: history.Invoke, F: "push", Value: int64(2)}, {Type: history.OK, F: "push"},
		{Type: history.Invoke, F: "push", Value: int64(3)}, {Type: history.OK, F: "push"},
		{Type: history.Invoke, F: "pop"}, {Type: history.OK, F: "pop", Value: int64(2)},
		{Type: history.Invoke, F: "pop"}, {Type: history.OK, F: "pop", Value: int64(1)},
	} {
		op.Index, op.Time = i, time.Duration(i)*time.Millisecond
		if err := b.Add(op); err != nil {
			fmt.Println(err)
		}
	}
	verdict, err := stack.Checker(harness.Budget{}).Check(context.Background(), b.History())
	if err != nil {
		fmt.Println(err)
	}
	fmt.Println(verdict.Validity)
	for _, a := range verdict.Anomalies {
		fmt.Println(strings.ReplaceAll(a.Explanation, ". ", ".\n"))
	}
	// Output:
	// invalid
	// Process 0 invoked pop, which returned 2 between 0.006 s and 0.007 s, but no linearization of these 3 stack operations explains that result.
	// Process 0 invoked push 2 between 0.002 s and 0.003 s.
	// Process 0 invoked push 3 between 0.004 s and 0.005 s.
}
