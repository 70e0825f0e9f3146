package rules_test

import (
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// simulation returns a simulated run of a datastore.
func simulation() *run {
	r := datastore()
	r.Info.Runtime = record.VirtualRuntime
	r.Info.SetServers(record.Servers{"": {SHA256: "5eed"}})
	return r
}

var _ = register(
	example{
		rule: "unsimulated-event", fired: "unknown", missed: "invalid",
		says: "however, n1 called io_uring_setup",
		build: func(fires bool) *run {
			r := simulation()
			r.crash("n1", 10*sec)
			r.event(record.Event{Kind: record.CallRefused, At: pick(fires, 10*sec, 10*sec+ms), Text: "n1 called io_uring_setup"})
			return r
		},
	},
	example{
		rule: "findings-confirmed", fired: "unknown", missed: "valid",
		says: "the run is inconclusive, because n1 called ptrace",
		build: func(fires bool) *run {
			r := simulation()
			r.event(record.Event{Kind: record.Unsimulated, At: 15 * sec, Text: "n1 called ptrace"})
			if fires {
				r.crash("n1", 10*sec)
			}
			return r
		},
	},
	example{
		rule: "simulator-limits", fired: "valid", missed: "valid",
		says: "n1 called ptrace",
		build: func(fires bool) *run {
			r := simulation()
			r.event(record.Event{Kind: pick(fires, record.Unsimulated, record.CallRefused), At: sec, Text: "n1 called ptrace"})
			return r
		},
	},
	example{
		rule: "simulated-cpu", fired: "valid", missed: "valid",
		says: "simulation cannot show an overload of the CPU",
		build: func(fires bool) *run {
			r := application()
			r.Info.Runtime = record.VirtualRuntime
			if !fires {
				r.History.Strikes = nil
			}
			return r
		},
	},
	example{
		rule: "threaded-server", fired: "valid", missed: "invalid",
		says: "threads switched only at system calls",
		build: func(fires bool) *run {
			r := simulation()
			r.event(record.Event{Kind: record.NodeThreaded, Node: "n1"})
			if !fires {
				r.crash("n1", 10*sec)
			}
			return r
		},
	},
	example{
		rule: "journal-dependence", fired: "invalid", missed: "invalid",
		says: "may depend on a missing directory fsync",
		build: func(fires bool) *run {
			r := simulation()
			r.unplug("n3")
			r.loseWrite()
			if !fires {
				r.Info.Tuning = record.Tuning{replay.JournalParameter: "ordered"}
			}
			return r
		},
	},
	example{
		rule: "unusual-build", fired: "valid", missed: "valid",
		says: "built without cgo",
		build: func(fires bool) *run {
			r := simulation()
			r.Info.SetServers(record.Servers{"": {SHA256: "5eed", Note: pick(fires, "built without cgo", "")}})
			return r
		},
	},
	example{
		rule: "nondeterministic-run", fired: "valid", missed: "valid",
		says: "in a repeat, operation 7 differed",
		build: func(fires bool) *run {
			r := simulation()
			r.Info.Repeated = true
			r.Info.Divergence = pick(fires, "operation 7 differed", "")
			return r
		},
	},
)
