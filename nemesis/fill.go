package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// DiskLimit is the size of each node's disk in bytes in a run with [Fill], unless the run sets another.
const DiskLimit = 128 << 20

// A disk with less than fullDisk free bytes is full, because file systems allocate at least a block of that size.
const fullDisk = 4096

// Fill fills the disks of nodes completely. The heal frees them, and restarts nodes that exited because their disk was
// full. It needs harness.DiskFiller, and makes the cluster start with disks of limited size. The evidence is the number
// of free bytes, and of refused writes if the nodes count them: a server that only fills reserved space never notices the fault.
func Fill(targets Targets) harness.Fault { return fill{targets} }

type fill struct{ targets Targets }

func (f fill) Name() string { return "fill:" + string(f.targets) }

func (f fill) Prepare(env *harness.Env) {
	env.DisksForget = true // only that disk of a real node counts the writes that it refuses
	if env.DiskLimit == 0 {
		env.DiskLimit = DiskLimit
	}
}

func (fill) requirement() requirement { return nodeRequirement[harness.DiskFiller](nil) }

func (f fill) Supports(cluster harness.Cluster) error {
	return cmp.Or(checkRequirement(f, cluster), f.targets.supports(f.Name(), cluster))
}

func (f fill) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, err := f.targets.choose(ctx, cluster, rng, len(cluster.Nodes()))
	if err != nil {
		return harness.Injection{}, err
	}
	chosen, before, err := withRoom(ctx, chosen)
	if err != nil {
		return harness.Injection{}, err
	}
	refused, err := refusedWrites.start(ctx, chosen)
	canCount := !errors.Is(err, errors.ErrUnsupported)
	if err != nil && canCount {
		return harness.Injection{}, err
	}

	fill := func(n harness.Node) error { return n.(harness.DiskFiller).FillDisk(ctx) }
	filled, err := affect(ctx, chosen, "fill the disk of", fill, free)
	if err != nil {
		return harness.Injection{}, err
	}
	first, err := spaces(ctx, chosen)
	if err != nil {
		return harness.Injection{}, undone(ctx, err, func(ctx context.Context) error { return free(ctx, filled) })
	}
	return harness.Injection{
		Nodes:         names(filled),
		Detail:        "disk filled on " + prose.And(names(filled)),
		Effects:       history.Effects{FillsDisks: true},
		MayEnd:        true,
		Prerequisites: onDiskWrites,
		Heal:          func(ctx context.Context) error { return free(ctx, filled) },
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			now, err := spaces(ctx, chosen)
			if err != nil {
				return harness.Evidence{}, err
			}
			full := filledUp(ctx, filled, before, first, now)
			if !canCount {
				full.Text += " These disks cannot report whether they refused a write."
				return full, nil
			}
			noticed, err := refused.evidence(ctx)
			return harness.Evidence{TookEffect: full.TookEffect && noticed.TookEffect, Text: full.Text + " " + noticed.Text}, err
		},
	}, nil
}

var refusedWrites = counter{
	unit:     "write",
	sentence: "The full disk refused %s.",
	read: func(ctx context.Context, n harness.Node) (int64, error) {
		counting, ok := n.(harness.RefusalCounter)
		if !ok {
			return 0, errors.ErrUnsupported
		}
		return counting.RefusedWrites(ctx)
	},
}

// free frees all disks, and restarts the nodes that exited.
func free(ctx context.Context, victims []victim) error {
	err := each(victims, "free disk space on", func(n harness.Node) error { return n.(harness.DiskFiller).FreeDisk(ctx) })
	return errors.Join(err, restartExited(ctx, victims))
}

// withRoom returns the nodes whose disks are not full yet, and how many bytes they have free.
func withRoom(ctx context.Context, nodes []harness.Node) (left []harness.Node, space []int64, err error) {
	all, err := spaces(ctx, nodes)
	if err != nil {
		return nil, nil, err
	}
	for i, n := range nodes {
		if all[i] >= fullDisk {
			left, space = append(left, n), append(space, all[i])
		}
	}
	if len(left) == 0 {
		return nil, nil, fmt.Errorf("%w: the disks are already full", harness.ErrNoCandidate)
	}
	return left, space, nil
}

// spaces returns the number of free bytes on each node's disk.
func spaces(ctx context.Context, nodes []harness.Node) ([]int64, error) {
	return asked(nodes, "free space", func(n harness.Node) (int64, error) { return n.(harness.DiskFiller).DiskSpace(ctx) })
}

// filledUp returns the evidence. The fault took effect if every disk was full and is still at least half full: a node
// may delete files of its own meanwhile.
func filledUp(ctx context.Context, victims []victim, before, first, now []int64) harness.Evidence {
	proof := harness.Evidence{TookEffect: true}
	parts := make([]string, len(victims))
	for i, v := range victims {
		if first[i] >= fullDisk || now[i] > before[i]/2 {
			proof.TookEffect = false
		}
		parts[i] = fmt.Sprintf("Free disk space on %s went from %s to %s.", v.Name(), prose.Size(before[i]), prose.Size(now[i]))
		if end := deathOf(ctx, v); end != "" {
			parts[i] += " " + end
		}
	}
	proof.Text = strings.Join(parts, " ")
	return proof
}
