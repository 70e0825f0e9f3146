package workloads

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Requests is the workload of a [harness.Application] that has only named requests. It has no calls of its own, because a run adds
// those requests to every workload. It checks nothing about the data.
func Requests() harness.Workload {
	const name = "requests"
	return harness.Workload{
		Name: name,
		Doc:  "send only an application's named requests, without checking their data",
		Details: "This is the workload of a plan that has only named calls. Its valid verdict says nothing about data, unless " +
			"the plan has checks.",
		Datatype: name,
		New:      func(harness.Load) (calls, final harness.Generator) { return gen.Of(), nil },
		Invoke: func(_ context.Context, _ harness.Client, call harness.Call) (harness.Result, error) {
			return harness.Result{}, badCall(name, call)
		},
		Accepts: accepts[harness.RequestClient](name),
		Checker: harness.CheckerFunc(name, "", checkRequests),
	}
}

func checkRequests(_ context.Context, h history.History) (harness.Verdict, error) {
	succeeded := 0
	for i := range h.Pairs {
		if h.Pairs[i].Outcome == history.OK {
			succeeded++
		}
	}
	if succeeded == 0 {
		return harness.Verdict{Reason: "no request succeeded"}, nil
	}

	reason := fmt.Sprintf("%s of %s succeeded; the data in the responses was not checked",
		prose.Number(succeeded), prose.Counted(len(h.Pairs), "request"))
	return harness.Verdict{Validity: harness.Valid, Reason: reason, Ops: succeeded}, nil
}
