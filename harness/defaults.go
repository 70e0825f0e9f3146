package harness

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/capsize-dev/capsize/harness/store"
)

// The largest run. Anything beyond it is a mistake that would take all memory before the first call.
const (
	maxNodes       = 1000
	maxConcurrency = 100_000
	maxKeys        = 1_000_000
)

// ErrRefused is wrapped by the error of [Run] if the test is invalid, if the target does not support the workload or
// one of the faults. No call was made then.
var ErrRefused = errors.New("refused")

// Defaults of a [Test].
const (
	DefaultNodes     = 5
	DefaultTimeLimit = 30 * time.Second
	DefaultOpTimeout = 5 * time.Second
	defaultStart     = 60 * time.Second
	// images may have to be pulled or built first
	defaultStartContainers = 5 * time.Minute
)

// withDefaults sets the fields that are zero to their defaults, and returns an error if the test makes no sense.
func (t Test) withDefaults() (Test, error) {
	switch {
	case t.Target == nil:
		return t, fmt.Errorf("%w: a test needs a target", ErrRefused)
	case t.Workload.New == nil || t.Workload.Invoke == nil:
		return t, fmt.Errorf("%w: a test needs a workload whose New and Invoke fields are set", ErrRefused)
	case t.Nodes < 0 || t.Concurrency < 0 || t.Rate < 0 || t.Keys < 0 || t.TimeLimit < 0 || t.OpTimeout < 0:
		return t, fmt.Errorf("%w: nodes, concurrency, rate, keys, time limit and operation timeout must not be negative", ErrRefused)
	case t.Rate != 0 && (t.Rate < 0.001 || t.Rate > 1e6):
		return t, fmt.Errorf("%w: invalid rate %g: must be between 0.001 and 1000000 ops/s", ErrRefused, t.Rate)
	case t.Precreate && t.Workload.Precreate != nil && (t.Rate == 0 || t.Rate*t.TimeLimit.Seconds() > maxPrecreatedOps):
		return t, fmt.Errorf("%w: precreate needs a rate, such as 50, that limits the run to %s operations", ErrRefused, Number(maxPrecreatedOps))
	case t.Nodes > maxNodes || t.Concurrency > maxConcurrency || t.Keys > maxKeys:
		return t, fmt.Errorf("%w: a run can have at most %d nodes, %d clients and %d active keys", ErrRefused,
			maxNodes, maxConcurrency, maxKeys)
	}
	if t.Retention && AboutOf(t.Target).NoRetention {
		return t, fmt.Errorf("%w: retention cannot be used with %s, whose client cannot tell discarded records from lost ones; "+
			"turn off the server's retention limits instead", ErrRefused, t.Target.Name())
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
		return t, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	setDefault(&t.TimeLimit, DefaultTimeLimit)
	setDefault(&t.OpTimeout, DefaultOpTimeout+t.Regions.Allowance())
	if t.Runtime == ContainerRuntime {
		setDefault(&t.StartTimeout, defaultStartContainers)
	}
	setDefault(&t.StartTimeout, defaultStart)
	setDefault(&t.Out, store.DefaultOut)
	if t.Now == nil {
		t.Now = time.Now
	}
	if t.Log == nil {
		t.Log = slog.New(slog.DiscardHandler)
	}
	return t, errors.Join(t.checkEnv(), t.checkTuning(), t.checkGuarantees())
}

// checkGuarantees returns an error if the target promises or the user requires something that does not exist, or if the
// user requires something that the workload cannot check.
func (t Test) checkGuarantees() error {
	for _, g := range AboutOf(t.Target).Promises {
		if err := CheckGuarantee(g); err != nil {
			return fmt.Errorf("%w: target %s promises an invalid guarantee: %w", ErrRefused, t.Target.Name(), err)
		}
	}
	for _, g := range t.Require.Guarantees {
		if err := CheckGuarantee(g); err != nil {
			return fmt.Errorf("%w: invalid requirement: %w", ErrRefused, err)
		}
		if !t.Workload.Checks(g) {
			return fmt.Errorf("%w: workload %q %s", ErrRefused, t.Workload.Name, CannotCheck(g))
		}
	}
	return nil
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}
