package rules_test

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

var _ = register(
	example{
		rule: "restarted-service", fired: "valid", missed: "invalid",
		says: "app exited 1 time after pause, and its restart policy started it again",
		build: func(fires bool) *run {
			r := application()
			r.crash("app1", faultEnd).WillRestart = fires
			return r
		},
	},
)

// restart makes the application's service exit with an error, and start again.
func (r *run) restart(at time.Duration, log string) {
	r.event(record.Event{Kind: record.NodeCrashed, Node: "app1", At: at, Text: "exit code 1", Log: log, WillRestart: true})
	r.event(record.Event{Kind: record.NodeStarted, Node: "app1", At: at + 100*ms})
}

func TestAnExitIsExcusedOnlyIfAFaultCausedIt(t *testing.T) {
	const lost, bug = "FATAL the connection is lost", "FATAL division by zero"
	control := func(log string) *record.Control {
		return &record.Control{Crashes: []record.Event{{Kind: record.NodeCrashed, Node: "app1", At: 10 * sec, Text: "exit code 1", Log: log}}}
	}

	for name, c := range map[string]struct {
		change        func(*run)
		verdict, says string
	}{
		"during the outage":  {func(r *run) { r.restart(6*sec, lost) }, "valid", "exited 1 time after pause"},
		"in a loop":          {func(r *run) { r.restart(6*sec, lost); r.restart(7*sec, lost); r.restart(9*sec, lost) }, "valid", "exited 3 times"},
		"before the fault":   {func(r *run) { r.restart(sec, lost) }, "invalid", "crashed at 1.000 s"},
		"long after the end": {func(r *run) { r.restart(15*sec, lost) }, "unknown", "run the control"},
		"long after the end, but not in the control": {
			func(r *run) { r.restart(15*sec, lost); r.Info.Control = &record.Control{} }, "valid", "exited 1 time after pause",
		},
		"again in a process that has seen no fault": {
			func(r *run) { r.restart(9*sec, bug); r.restart(15*sec, bug) }, "invalid", "crashed at 9.000 s",
		},
		"with another error in a process that has seen no fault": {
			func(r *run) { r.restart(9*sec, lost); r.restart(15*sec, bug) }, "invalid", "crashed at 15.000 s",
		},
		"in the control too": {
			func(r *run) { r.restart(6*sec, bug); r.Info.Control = control(bug) }, "invalid", "without faults, app crashed in the same way at 10.000 s",
		},
		"with another error in the control": {func(r *run) { r.restart(6*sec, lost); r.Info.Control = control(bug) }, "valid", "exited 1 time"},
		"while a killed dependency starts": {
			func(r *run) {
				r.inject("kill", history.Effects{Restarts: true}, "db1")
				r.event(record.Event{Kind: record.NodeStarted, Node: "db1", At: -2 * sec})
				r.restart(9*sec, lost)
				r.restart(11*sec, lost)
			},
			"valid", "exited 2 times after kill",
		},
		"after its own pause": {func(r *run) { r.fault().Nodes = []string{"app1"}; r.restart(faultEnd, lost) }, "valid", "exited 1 time"},
		"of the dependency itself": {
			func(r *run) { r.restart(faultEnd, lost); r.Events[0].Node = "db1" }, "invalid", "db1 crashed",
		},
		"with code 0 before the fault": {func(r *run) { r.restart(sec, ""); r.Events[0].IsClean = true }, "valid", "with code 0"},
		"with code 0 after a panic": {
			func(r *run) {
				r.restart(sec, "panic: no\n\ngoroutine 1 [running]:\nmain.main()")
				r.Events[0].IsClean = true
			}, "invalid", "panic: no",
		},
		"if stays-up is required": {func(r *run) { r.restart(6*sec, lost); r.require("stays-up") }, "invalid", "crashed at 6.000 s"},
		"in a datastore":          {func(r *run) { r.restart(6*sec, lost); r.Info.Application = nil }, "invalid", "crashed at 6.000 s"},
	} {
		r := application()
		c.change(r)
		if got := describe(judgeRun(t.Context(), r)); !strings.HasPrefix(got, c.verdict+":") || !strings.Contains(got, c.says) {
			t.Errorf("an exit %s: want %s and %q, got %s", name, c.verdict, c.says, got)
		}
	}
}
