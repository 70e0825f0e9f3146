package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// EIO makes an operation of the nodes' disks fail with an I/O error. If op is "", each injection chooses one. A server may exit because of
// the error, but must not acknowledge what it has lost. The heal restarts the nodes that got an error, because only then does a server
// depend on its files. It needs harness.DiskFailer and harness.Killer. The evidence is the number of failed operations.
func EIO(targets Targets, op harness.DiskOperation) harness.Fault { return eio{targets, op} }

type eio struct {
	targets Targets
	op      harness.DiskOperation
}

// diskOperations has fsync twice, because its failure is the hardest to handle.
var diskOperations = []harness.DiskOperation{harness.DiskRead, harness.DiskWrite, harness.DiskSync, harness.DiskSync}

func parseDiskOperation(text string) (harness.DiskOperation, error) {
	if op := harness.DiskOperation(text); slices.Contains(diskOperations, op) {
		return op, nil
	}
	return "", fmt.Errorf("unknown disk operation %q: expected read, write or fsync", text)
}

func (e eio) Name() string {
	if e.op == "" {
		return "eio:" + string(e.targets)
	}
	return "eio:" + string(e.targets) + ":" + string(e.op)
}

func (eio) Prepare(env *harness.Env) { env.DisksForget = true }

func (eio) requirement() requirement { return nodeRequirement(harness.DiskFailer.CanFailDisk) }

func (e eio) Supports(cluster harness.Cluster) error {
	return cmp.Or(
		checkRequirement(e, e.targets.scope(cluster)),
		needNodes[harness.Killer](e.Name(), cluster),
		e.targets.supports(e.Name(), cluster),
	)
}

func (e eio) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, err := e.targets.choose(ctx, cluster, rng, len(cluster.Nodes()))
	if err != nil {
		return harness.Injection{}, err
	}
	failure := diskFailure{op: cmp.Or(e.op, draw(rng, diskOperations))}
	if failure.errors, err = diskErrors.start(ctx, chosen); err != nil {
		return harness.Injection{}, err
	}

	fail := func(n harness.Node) error { return n.(harness.DiskFailer).FailDisk(ctx, failure.op) }
	failing, err := affect(ctx, chosen, "inject disk errors on", fail, failure.repair)
	if err != nil {
		return harness.Injection{}, err
	}
	return harness.Injection{
		Nodes:         names(failing),
		Detail:        fmt.Sprintf("%s fails with EIO on %s", failure.op, prose.And(names(failing))),
		Effects:       history.Effects{FailsDisks: true, LosesUnsynced: failure.op == harness.DiskSync},
		MayEnd:        true,
		Prerequisites: onDiskWrites,
		Heal:          func(ctx context.Context) error { return failure.heal(ctx, failing) },
		Evidence:      failure.errors.evidence,
	}, nil
}

// diskFailure is one injection of [EIO].
type diskFailure struct {
	op     harness.DiskOperation
	errors tally
}

func (f diskFailure) repair(ctx context.Context, victims []victim) error {
	return each(victims, "repair the disk of", func(n harness.Node) error { return n.(harness.DiskFailer).RepairDisk(ctx, f.op) })
}

// heal leaves a node alone that another fault has paused or killed.
func (f diskFailure) heal(ctx context.Context, victims []victim) error {
	repairErr := f.repair(ctx, victims)
	counts, err := f.errors.growth(ctx)
	var hit []victim
	for i, count := range counts {
		if count > 0 {
			hit = append(hit, victims[i])
		}
	}

	restartErr := heal(ctx, hit, harness.Running, "restart", func(n harness.Node) error {
		return errors.Join(killNode(ctx, n), n.(harness.Killer).Restart(ctx))
	})
	return errors.Join(repairErr, err, restartErr, restartExited(ctx, victims))
}

var diskErrors = counter{
	unit:     "I/O error",
	sentence: "The disk returned %s.",
	read: func(ctx context.Context, n harness.Node) (int64, error) {
		return n.(harness.DiskFailer).DiskErrors(ctx)
	},
}
