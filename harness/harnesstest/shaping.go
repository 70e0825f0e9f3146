package harnesstest

import (
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

const (
	shapeCounted rule = "Traffic must count the effects of link shaping, and must not count any while no shaping is active"
	unshapeEnds  rule = "Unshape must restore links to their original state"
)

// testShape degrades the links of one node in every way that the cluster supports.
func (k *targetKit) testShape() {
	k.t.Helper()
	shaper, ok := k.cluster.(harness.Shaper)
	if !ok || len(k.nodes) < 2 {
		k.skipped("Shaper")
		return
	}
	for _, s := range []struct {
		what    string
		shaping harness.Shaping
		counter func(harness.Traffic) int64
	}{
		{"delay", harness.Shaping{Delay: 40 * time.Millisecond, Jitter: 10 * time.Millisecond},
			func(t harness.Traffic) int64 { return t.Delayed }},
		{"loss", harness.Shaping{Loss: 0.3}, func(t harness.Traffic) int64 { return t.Lost }},
		{"rate", harness.Shaping{Rate: 4000}, func(t harness.Traffic) int64 { return t.Delayed }},
		{"reset", harness.Shaping{Reset: true}, func(t harness.Traffic) int64 { return t.Resets }},
	} {
		if err := shaper.CanShape(s.shaping); err != nil {
			k.t.Logf("not tested: link shaping (%s): %v", s.what, err)
			continue
		}
		k.shape(shaper, s.what, s.shaping, s.counter)
	}
}

func (k *targetKit) shape(shaper harness.Shaper, what string, s harness.Shaping, counter func(harness.Traffic) int64) {
	k.t.Helper()
	links := linksBetween(k.nodes[0], k.nodes[1:])
	sum := func() (n int64) {
		err := k.do(func(ctx context.Context) error {
			traffic, err := shaper.Traffic(ctx)
			for _, link := range links {
				n += counter(traffic[link])
			}
			return err
		})
		if err != nil {
			shapeCounted.fatal(k.t, "traffic: %v", err)
		}
		return n
	}
	before := sum()
	k.mustWork(unshapeEnds, k.nodes, "before link shaping (%s)", what)
	if now := sum(); now != before {
		shapeCounted.broken(k.t, "the %s counter went from %d to %d while no shaping was active", what, before, now)
	}
	k.must(shapeCounted, func(ctx context.Context) error { return shaper.Shape(ctx, links, s) },
		"apply shaping (%s) to the links of %s", what, k.nodes[0].Name())
	err := k.retry(func() error {
		for _, n := range k.nodes {
			_, _ = k.put(n) // may fail; it only has to send something
		}
		if sum() <= before {
			return fmt.Errorf("the traffic counter did not increase from %d", before)
		}
		return nil
	})
	if err != nil {
		shapeCounted.broken(k.t, "shaping (%s) was applied to the links of %s: %v", what, k.nodes[0].Name(), err)
	}
	k.must(unshapeEnds, func(ctx context.Context) error { return shaper.Unshape(ctx, links) }, "remove link shaping (%s)", what)
	k.watchForRefused(k.nodes)
	k.mustWork(unshapeEnds, k.nodes, "after link shaping (%s) was removed", what)
	k.awaitSteady(what, sum)
}

// awaitSteady waits until a counter stops growing while the cluster is used. Data that was in transit when the shaping
// ended may still be counted.
func (k *targetKit) awaitSteady(what string, sum func() int64) {
	k.t.Helper()
	err := k.retry(func() error {
		before := sum()
		if err := k.awaitWorking(k.nodes); err != nil {
			return err
		}
		if now := sum(); now != before {
			return fmt.Errorf("the traffic counter changed from %d to %d", before, now)
		}
		return nil
	})
	if err != nil {
		unshapeEnds.broken(k.t, "after link shaping (%s) was removed: %v", what, err)
	}
}
