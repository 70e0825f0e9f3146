package harness

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/regions"
	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/prose"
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
	// Scenario, if it has steps, replaces Nemesis, Schedule and the random load.
	Scenario Scenario

	Nodes        int           // 5; ignored if the target has roles
	Concurrency  int           // number of workers; two for each node that serves clients
	Rate         float64       // calls per second, an equal share for each worker; 0 means that workers do not pause
	Keys         int           // how many keys are in use at once; the workload's own choice
	TimeLimit    time.Duration // of the load; 30 s
	OpTimeout    time.Duration // of one call; 5 s
	StartTimeout time.Duration // until the cluster is ready; 60 s or four times [About].Startup, and 4 min more in containers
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
	// Readers makes the last worker of each node repeat the latest read of the others, if the node has several. Reads are then tried even
	// while the other workers are blocked in writes. It has no effect on a load without reads, or whose generator is an [Observer].
	Readers bool
	// MeasureFailover replaces the load and the faults. It partitions the nodes in turn, to find out how long the others then take to
	// accept a write. The result is [RunInfo].FailoverTime. It needs a [Network] and a workload with a Contract.
	MeasureFailover bool

	Runtime string // one of the target's About.Runtimes; "" means the first
	Image   string // the container image, instead of the target's own
	Tuning  Tuning // with values from [SettingsIn], and numbers for "ops-per-key" and "value-size"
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

// The largest run. Anything beyond it is a mistake that would take all memory before the first call.
const (
	maxConcurrency = 100_000
	maxKeys        = 1_000_000
)

// ErrRefused is wrapped by the error of [Run] if the test is invalid, if the target does not support the workload or
// one of the faults. No call was made then.
var ErrRefused = advice.ErrRefused

// refuse returns an [ErrRefused] whose text is only the reason.
func refuse(format string, args ...any) error { return advice.Refuse(format, args...).Err }

// Defaults of a [Test].
const (
	DefaultNodes     = 5
	DefaultTimeLimit = 30 * time.Second
	DefaultOpTimeout = 5 * time.Second
	defaultStart     = 60 * time.Second
	// slowHostFactor is how many times [About].Startup a slow host may need.
	slowHostFactor = 4
	// pullAllowance is the time for pulling or building images.
	pullAllowance = 4 * time.Minute
)

// withDefaults sets the fields that are zero to their defaults, and returns an error if the test makes no sense.
func (t Test) withDefaults() (Test, error) {
	switch {
	case t.Target == nil:
		return t, refuse("a test needs a target")
	case t.Workload.New == nil || t.Workload.Invoke == nil:
		return t, refuse("a test needs a workload whose New and Invoke fields are set")
	case t.Nodes < 0 || t.Concurrency < 0 || t.Rate < 0 || t.Keys < 0 || t.TimeLimit < 0 || t.OpTimeout < 0:
		return t, refuse("nodes, concurrency, rate, keys, time limit and operation timeout must not be negative")
	case t.Rate != 0 && (t.Rate < 0.001 || t.Rate > 1e6 || math.IsNaN(t.Rate)):
		return t, refuse("invalid rate %g: must be between 0.001 and 1000000 ops/s", t.Rate)
	case t.Precreate && t.Workload.Precreate != nil && (t.Rate == 0 || t.Rate*t.TimeLimit.Seconds() > maxPrecreatedOps):
		return t, refuse("precreate needs a rate, such as 50, that limits the run to %s operations", prose.Number(maxPrecreatedOps))
	case t.Nodes > regions.MaxNodes || t.Concurrency > maxConcurrency || t.Keys > maxKeys:
		return t, refuse("a run can have at most %d nodes, %d clients and %d active keys",
			regions.MaxNodes, maxConcurrency, maxKeys)
	}
	if t.Retention && AboutOf(t.Target).NoRetention {
		return t, refuse("retention cannot be used with %s, whose client cannot tell discarded records from lost ones; "+
			"turn off the server's retention limits instead", t.Target.Name())
	}
	roles := AboutOf(t.Target).Roles
	if len(roles) > 0 {
		t.Nodes = len(roles.Nodes())
	}
	setDefault(&t.Nodes, t.Regions.Nodes())
	setDefault(&t.Nodes, DefaultNodes)
	if err := t.checkRegions(); err != nil {
		return t, err
	}
	setDefault(&t.Concurrency, max(2, t.Workload.MinClients, t.Workload.DefaultClients)*roles.CountServing(t.Nodes))
	if err := t.Workload.CheckClients(t.Concurrency, roles.CountServing(t.Nodes)); err != nil {
		return t, refuse("%w", err)
	}
	setDefault(&t.TimeLimit, DefaultTimeLimit)
	setDefault(&t.OpTimeout, DefaultOpTimeout+t.Regions.Allowance())
	setDefault(&t.StartTimeout, t.defaultStartTimeout())
	setDefault(&t.Out, store.DefaultOut)
	if t.Now == nil {
		t.Now = time.Now
	}
	if t.Log == nil {
		t.Log = slog.New(slog.DiscardHandler)
	}
	return t, errors.Join(t.checkEnv(), t.checkTuning(), t.checkGuarantees())
}

func (t Test) defaultStartTimeout() time.Duration {
	timeout := max(defaultStart, slowHostFactor*AboutOf(t.Target).Startup)
	if t.Runtime == ContainerRuntime {
		timeout += pullAllowance
	}
	return timeout
}

// checkGuarantees returns an error if the target promises or the user requires something that does not exist, or if the
// user requires something that the workload cannot check.
func (t Test) checkGuarantees() error {
	for _, g := range AboutOf(t.Target).Promises {
		if err := consistency.CheckGuarantee(g); err != nil {
			return refuse("target %s promises an invalid guarantee: %w", t.Target.Name(), err)
		}
	}
	for _, g := range t.Require.Guarantees {
		if err := consistency.CheckGuarantee(g); err != nil {
			return refuse("invalid requirement: %w", err)
		}
		if !t.Workload.Checks(g) {
			return refuse("workload %q %s", t.Workload.Name, CannotCheck(g))
		}
	}
	about := AboutOf(t.Target)
	if err := t.Require.CheckNames(RunInfo{Application: about.Application, Roles: about.Roles, Kinds: t.Workload.Kinds}); err != nil {
		return refuse("invalid requirement: %w", err)
	}
	return nil
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// checkTuning returns an error if the test has a value that its cluster cannot have.
func (t Test) checkTuning() error {
	settings := t.settings()
	for _, name := range slices.Sorted(maps.Keys(t.Tuning)) {
		setting, err := prose.Find("tuning parameter", name, settings, func(s Setting) string { return s.Name })
		if err != nil {
			return refuse("%w", err)
		}
		if !setting.appliesIn(t.Runtime) {
			return refuse("tuning (%s=%s) is supported only in the %s runtime", name, t.Tuning[name], VirtualRuntime)
		}
		if err := setting.check(t.Tuning[name]); err != nil {
			return refuse("invalid value %q for tuning parameter %s: %w", t.Tuning[name], name, err)
		}
	}
	return t.checkData()
}

func (s Setting) check(value string) error {
	switch {
	case s.Check != nil:
		return s.Check(value)
	case !slices.Contains(s.Values, value):
		return fmt.Errorf("must be %s", strings.Join(s.Values, " or "))
	}
	return nil
}

// Environ returns the variables of [Test].Env as NAME=VALUE, sorted, each once: the last one counts. One that is given as NAME
// has the value of this process, and is left out if it has none.
func Environ(variables []string) ([]string, error) {
	all, err := envfile.NormalizeList(variables)
	for i, variable := range all {
		if !strings.Contains(variable, "=") {
			all[i] += "=" + envfile.Get(variable)
		}
	}
	return all, err
}

// checkEnv puts the variables into the form that is recorded, and refuses those that would not reach the nodes.
func (t *Test) checkEnv() (err error) {
	if t.Env, err = envfile.NormalizeList(t.Env); err != nil {
		return refuse("%w", err)
	}
	if t.runtime() == ContainerRuntime && len(t.Env) > 0 && AboutOf(t.Target).Command == "" { // a user's server gets them with its command
		return refuse("cannot set environment variables for %s, because it runs in containers", t.Target.Name())
	}
	return nil
}
