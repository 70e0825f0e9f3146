package nemesis

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Hang lets the disks of nodes hang: a write is neither safe nor refused until the heal. The heal also restarts nodes that
// exited because of that. It needs harness.DiskHanger. The evidence is the number of writes that had to wait.
func Hang(targets Targets) harness.Fault { return hang{targets} }

type hang struct{ targets Targets }

func (h hang) Name() string { return "hang:" + string(h.targets) }

func (hang) Prepare(env *harness.Env) { env.DisksHang = true }

func (hang) requirement() requirement { return nodeRequirement(harness.DiskHanger.CanHangDisk) }

func (h hang) Supports(cluster harness.Cluster) error {
	return cmp.Or(checkRequirement(h, h.targets.scope(cluster)), h.targets.supports(h.Name(), cluster))
}

func (h hang) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, err := h.targets.choose(ctx, cluster, rng, len(cluster.Nodes()))
	if err != nil {
		return harness.Injection{}, err
	}
	held, err := heldWrites.start(ctx, chosen)
	if err != nil {
		return harness.Injection{}, err
	}
	do := func(n harness.Node) error { return n.(harness.DiskHanger).HangDisk(ctx) }
	hung, err := affect(ctx, chosen, "block disk writes on", do, revive)
	if err != nil {
		return harness.Injection{}, err
	}
	return harness.Injection{
		Nodes:         names(hung),
		Detail:        "disk writes blocked on " + prose.And(names(hung)),
		Effects:       history.Effects{BlocksDisks: true},
		MayEnd:        true,
		Prerequisites: onWrites,
		Heal:          func(ctx context.Context) error { return revive(ctx, hung) },
		Evidence:      held.evidence,
	}, nil
}

// revive lets all disks go on, and restarts the nodes that exited.
func revive(ctx context.Context, victims []victim) error {
	err := each(victims, "unblock disk writes on", func(n harness.Node) error { return n.(harness.DiskHanger).ReviveDisk(ctx) })
	return errors.Join(err, restartExited(ctx, victims))
}

var heldWrites = counter{
	unit:     "disk write",
	sentence: "The fault blocked %s.",
	read: func(ctx context.Context, n harness.Node) (int64, error) {
		return n.(harness.DiskHanger).HeldWrites(ctx)
	},
}
