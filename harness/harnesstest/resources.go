package harnesstest

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
)

const (
	fillFills    rule = "FillDisk must fill the disk completely, and DiskSpace must report it as full"
	freeFrees    rule = "FreeDisk must free the space again, and must have no effect on a disk that was not filled"
	squeezePress rule = "Squeeze must apply the requested resource limits, and Pressure must report their effect"
	releaseEnds  rule = "Release must remove the resource limits that Squeeze set"
)

// diskLimit is the size of the disks that are filled.
const diskLimit = 128 << 20

// testFillDisk fills the disk of one node, which has a limit.
func (k *targetKit) testFillDisk() {
	k.t.Helper()
	node := k.nodes[len(k.nodes)-1]
	filler := node.(harness.DiskFiller)
	const full = 4096
	space := func() (free int64) {
		err := k.do(func(ctx context.Context) (err error) { free, err = filler.DiskSpace(ctx); return err })
		if err != nil {
			fillFills.fatal(k.t, "read the free disk space of %s: %v", node.Name(), err)
		}
		return free
	}
	before := space()
	if before < full || before > diskLimit {
		fillFills.broken(k.t, "a disk limited to %d bytes reports %d bytes free", diskLimit, before)
	}
	k.must(fillFills, filler.FillDisk, "fill the disk of %s", node.Name())
	if free := space(); free >= full {
		fillFills.broken(k.t, "the disk of %s was filled but still has %d bytes free", node.Name(), free)
	}
	for range 2 {
		k.must(freeFrees, filler.FreeDisk, "free the disk of %s", node.Name())
	}
	if free := space(); free < before/2 {
		freeFrees.broken(k.t, "the disk of %s was freed but has only %d bytes free, down from %d", node.Name(), free, before)
	}
	k.restartIfDead(node)
	k.mustWork(freeFrees, k.nodes, "the disk of %s was filled and freed", node.Name())
}

// restartIfDead restarts a node that crashed because it lacked disk space or memory.
func (k *targetKit) restartIfDead(node harness.Node) {
	k.t.Helper()
	killer, ok := node.(harness.Killer)
	if v := k.processState(node); !ok || v.State != harness.Dead {
		return
	}
	k.must(restartBack, killer.Restart, "restart %s", node.Name())
}

// testSqueeze limits the CPU time of one node, and then its memory to little more than it uses. If idle is true, the
// node does too little for the limit of CPU time to have an effect.
func (k *targetKit) testSqueeze(idle bool) {
	k.t.Helper()
	node := k.nodes[0]
	limiter, ok := node.(harness.ResourceLimiter)
	if !ok {
		k.skipped("ResourceLimiter")
		return
	}
	now := func() (p harness.Pressure) {
		err := k.do(func(ctx context.Context) (err error) { p, err = limiter.Pressure(ctx); return err })
		if err != nil {
			squeezePress.fatal(k.t, "read the resource pressure of %s: %v", node.Name(), err)
		}
		return p
	}
	before := now()
	const spare = 64 << 20
	k.squeeze(node, harness.Squeeze{CPUs: 0.02}, func() error {
		if p := now(); p.Periods <= before.Periods && !idle {
			return fmt.Errorf("the node was never throttled")
		}
		return nil
	})
	limit := (before.Memory + spare) / 4096 * 4096
	k.squeeze(node, harness.Squeeze{Memory: limit}, func() error {
		if p := now(); p.Limit != limit {
			return fmt.Errorf("the node's memory limit is %d", p.Limit)
		}
		return nil
	})
	if p := now(); p.Limit == limit {
		releaseEnds.broken(k.t, "the memory limit of %s is still %d after Release", node.Name(), p.Limit)
	}
}

func (k *targetKit) squeeze(node harness.Node, s harness.Squeeze, seen func() error) {
	k.t.Helper()
	limiter := node.(harness.ResourceLimiter)
	if err := limiter.CanSqueeze(s); err != nil {
		k.t.Logf("not tested: %+v: %v", s, err)
		return
	}
	k.must(squeezePress, func(ctx context.Context) error { return limiter.Squeeze(ctx, s) }, "limit %s to %+v", node.Name(), s)
	err := k.retry(func() error {
		_, _ = k.put(node) // may fail; it only has to keep the node busy
		return seen()
	})
	if err != nil {
		squeezePress.broken(k.t, "%s was limited to %+v: %v", node.Name(), s, err)
	}
	for range 2 {
		k.must(releaseEnds, limiter.Release, "release %s", node.Name())
	}
	k.restartIfDead(node)
	k.mustWork(releaseEnds, k.nodes, "%s was limited to %+v and then released", node.Name(), s)
}
