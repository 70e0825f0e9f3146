package rules_test

import (
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/workloads"
)

const driver = "parallel_driver_add"

// ownTests returns a valid run in which a driver starts each second, and one assertion holds. The store is killed.
func ownTests() *run {
	info := record.RunInfo{
		Schema: record.RunSchema, Status: "done", Target: "shop", Command: "compose: compose.yaml", Nodes: []string{"client", "store"},
		Workload: testcommand.Workload, Tests: &record.OwnTests{Templates: 1}, Concurrency: 4, OpTimeout: time.Minute,
		TimeLimit: loadEnd, LoadEnd: loadEnd, Versions: map[string]string{},
	}
	r := &run{Record: facts.Record{Info: info}, checker: workloads.Tests().Checker}
	for start := time.Duration(0); start < loadEnd; start += sec {
		r.call(testcommand.Operation, "client", start).Key = driver
	}
	r.inject("kill", history.Effects{Restarts: true}, "store")
	r.event(record.Event{Kind: record.AssertionHeld, Node: "client", At: sec, Text: "a word stays"})
	return r
}

var _ = register(
	example{
		rule: "clean-exit", fired: "valid", missed: "invalid",
		says: "store",
		build: func(fires bool) *run {
			r := ownTests()
			r.crash("store", 10*sec).IsClean = fires
			return r
		},
	},
	example{
		rule: "failed-test", fired: "invalid", missed: "valid",
		says: "the test " + driver + " failed on client",
		build: func(fires bool) *run {
			r := ownTests()
			r.each(func(op *history.Pair) { op.Outcome = pick(fires, history.Fail, history.Info) }, at(6*sec))
			if fires {
				r.event(record.Event{Kind: record.TestFailed, Node: "client", At: 6*sec + opLatency, Text: driver})
			}
			return r
		},
	},
	example{
		rule: "assertions-compiled-in", fired: "unknown", missed: "valid",
		says: "compiled out of store:/server",
		build: func(fires bool) *run {
			r := ownTests()
			r.Info.WithoutAssertions = pick(fires, []string{"store:/server"}, nil)
			return r
		},
	},
	example{
		rule: "tests-ended", fired: "unknown", missed: "valid",
		says: driver + " was still running",
		build: func(fires bool) *run {
			r := ownTests()
			r.each(func(op *history.Pair) { op.Outcome = history.Info }, at(19*sec))
			r.Info.Tests.Overdue = pick(fires, []testcommand.Name{driver}, nil)
			return r
		},
	},
	example{
		rule: "tests-checked", fired: "unknown", missed: "valid",
		says: "nothing was checked",
		build: func(fires bool) *run {
			r := ownTests()
			r.Events[0].At = pick(fires, -sec, sec) // an assertion of the setup says nothing about the faults
			return r
		},
	},
	example{
		rule: "test-choices", fired: "valid", missed: "valid",
		says: "the template main, one of 2",
		build: func(fires bool) *run {
			r := ownTests()
			r.Info.Tests = &record.OwnTests{Template: "main", Templates: pick(fires, 2, 1)}
			return r
		},
	},
	example{
		rule: "untested-crashes", fired: "valid", missed: "valid",
		says: "kills and power losses were not tested",
		build: func(fires bool) *run {
			r := ownTests()
			if fires {
				r.inject("pause", history.Effects{Pauses: true}, "store")
			}
			return r
		},
	},
)
