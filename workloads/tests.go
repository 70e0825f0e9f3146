package workloads

import (
	"context"
	"errors"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Tests is the workload of a Compose project that has its own test commands. Each operation is one execution of a command, whose name is
// the key. It is ok if the command has succeeded, fail if it has exited with an error, and info if it was killed or could not start.
//
// The commands check the system themselves. The rules of the verdict report their failures and their assertions.
func Tests() harness.Workload {
	const name = testcommand.Workload
	return harness.Workload{
		Name:     name,
		Doc:      "run a Compose project's own test commands, and report their failures and assertions",
		Datatype: name,
		New:      func(harness.Load) (calls, final harness.Generator) { return gen.Of(), nil },
		Invoke: func(_ context.Context, _ harness.Client, call harness.Call) (harness.Result, error) {
			return harness.Result{}, badCall(name, call)
		},
		Accepts: func(harness.Client) error {
			return errors.New("it runs the commands of a Compose project, and uses no client")
		},
		Checker: testsChecker{harness.CheckerFunc(name, "", countTests)},
	}
}

type testsChecker struct{ harness.Checker }

// Accesses calls a command a read, because capsize cannot see when it writes. A fault then needs only a command that is running.
func (testsChecker) Accesses() history.Accesses {
	return history.Accesses{testcommand.Operation: history.Reads}
}

func countTests(_ context.Context, h history.History) (harness.Verdict, error) {
	succeeded := 0
	for i := range h.Pairs {
		if h.Pairs[i].Outcome == history.OK {
			succeeded++
		}
	}
	return harness.Verdict{
		Validity: harness.Valid,
		Reason:   fmt.Sprintf("%s of %s succeeded", prose.Number(succeeded), prose.Counted(len(h.Pairs), "test command")),
		Ops:      len(h.Pairs),
		Phrases:  map[string]harness.Phrase{testcommand.Operation: {Text: "ran {key}"}},
	}, nil
}
