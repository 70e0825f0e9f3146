package harness

import (
	"log/slog"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// Test describes a run. It can be run many times. The comments beside the fields give the defaults, which apply to
// fields that are zero.
type Test struct {
	Target   Target
	Workload Workload
	// Nemesis plans the faults, one lane for each. There may be none.
	Nemesis []Nemesis
	// Schedule, if it is not nil, replaces the plans of Nemesis, to repeat an earlier run. It has one slice for each
	// lane.
	Schedule [][]Strike

	Nodes        int           // 5; ignored if the target has roles
	Concurrency  int           // number of workers; two for each node that serves clients
	Rate         float64       // calls per second, an equal share for each worker; 0 means that workers do not pause
	Keys         int           // how many keys are in use at once; the workload's own choice
	TimeLimit    time.Duration // of the load; 30 s
	OpTimeout    time.Duration // of one call; 5 s
	StartTimeout time.Duration // until the cluster is ready; 60 s, and 5 min in containers
	Seed         uint64        // determines the calls and the schedule of faults
	FailFast     bool          // stop the load at the first violation of what is promised or required
	// Require is what the system must guarantee, whatever its target promises. Without it, a run in which something
	// went wrong that was not promised is [Allowed], which is no success.
	Require Needs
	Budget  Budget // of each check

	// Regions delays the traffic between groups of nodes during the load and the final reads. The cluster must be a [Shaper]. The regions
	// set the default of Nodes, and add their Allowance to the default of OpTimeout.
	Regions Regions

	// Without names operations to leave out, such as cas: see [Workload].Optional. Those of other workloads are ignored.
	Without []string
	// NoContract skips the check of [Workload].Contract, which is otherwise made before the load if the target is a user's server.
	NoContract bool
	// Retention says that the servers discard old records of their logs by themselves. Without it, a subscription may start later
	// than requested only after a fault that discards records.
	Retention bool
	// Precreate creates the workload's queues before the load instead of on first use, so that availability does not include their
	// creation. It needs a Rate, and has no effect without [Workload].Precreate.
	Precreate bool

	Runtime string // one of the target's About.Runtimes; "" means the first
	Image   string // the container image, instead of the target's own
	Tuning  Tuning // with values from [SettingsIn]
	// Servers is an earlier result of [Build] for this target and runtime. Without it, the run calls Build.
	Servers Servers
	// Env has variables of the environment for the nodes: NAME=VALUE, or NAME for one that this process may have. In virtual
	// time and in namespaces they get no others. Otherwise they are set in this process while the run lasts.
	// The run's files have each entry as it is given here, so pass a secret by NAME.
	Env []string

	Out   string           // the folder in which the run gets its folder; results/runs
	Argv  []string         // the command line, for run.json
	Repro string           // the command that repeats the run, for run.json
	Plan  string           // the nemesis as the user wrote it, for run.json
	Now   func() time.Time // the clock for the name of the run's folder; time.Now
	Log   *slog.Logger     // nil means no log
	Watch func(Status)     // called about ten times a second and at each change of phase, from one goroutine; may be nil
	// GoTest identifies the Go test that runs this one, so that the command line can have it replay the run. It is the import path of
	// the package and the name of the test, separated by a space. Package harnesstest sets it.
	GoTest string
	// Checkout is the state of the repository of a user's server, for run.json.
	Checkout Checkout
	// Preview checks the history during the load, so that Watch learns early of a wrong answer. It takes up to a twentieth of a core.
	Preview bool
}

// runtime returns Runtime, or else the target's default runtime. It is "" if the target lists none.
func (t *Test) runtime() string {
	if runtimes := AboutOf(t.Target).Runtimes; t.Runtime == "" && len(runtimes) > 0 {
		return runtimes[0]
	}
	return t.Runtime
}

// Phase is a phase of a run.
type Phase string

// The phases of a run, in order.
const (
	PhaseBuild  Phase = "build" // only if a [Builder] has something to do
	PhaseStart  Phase = "start"
	PhaseLoad   Phase = "load"
	PhaseHeal   Phase = "heal"
	PhaseFinal  Phase = "final reads"
	PhaseCheck  Phase = "check"
	PhaseStop   Phase = "stop"
	PhaseReport Phase = "report"
	PhaseDone   Phase = "done"
)

// Status describes a run while it goes on. See [Test].Watch.
type Status struct {
	Run         string
	Phase       Phase
	PhaseDetail string        // "3 of 5 nodes up", "waiting for every replica to catch up"
	Elapsed     time.Duration // in this phase
	Limit       time.Duration // of this phase; 0 if it has none
	Ops         OpCounts      // completed so far; Total includes the pending ones
	Rate        float64       // completions per second over the last second
	Latency     Latency       // over the last second or so
	Waiting     int           // workers that have had no answer for longer than 300 ms, plus the regions' Allowance
	Nodes       []NodeStatus
	Faults      []history.Strike // the active ones
	Checked     int              // keys checked, in PhaseCheck
	ToCheck     int
	Found       bool // something is proven to be wrong; before PhaseCheck only with Test.Preview or FailFast

	began   time.Time // when the phase began
	cluster Cluster
	lanes   *lanes
}

// NodeStatus describes a node while a run goes on.
type NodeStatus struct {
	Name   string
	Leader bool
	State  RunState // "" if it is not known
	Faults []string // the names of the active faults that affect it
}
