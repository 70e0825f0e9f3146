package harnesstest

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// effects returns everything that a fault may change, as text that can be compared: the counters of the links and
// client connections, the members, and the processes, limits, clocks and disks of the nodes.
func (k *faultKit) effects() string {
	k.t.Helper()
	var marks strings.Builder
	note := func(what string, read func(context.Context) (any, error)) {
		err := k.do(func(ctx context.Context) error {
			seen, err := read(ctx)
			fmt.Fprintln(&marks, what, seen) // fmt sorts the keys of maps
			return err
		})
		if err != nil {
			k.t.Errorf("%s: %v", what, err)
		}
	}
	type network interface { // what Network, Refuser and Shaper have in common
		Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error)
	}
	if net, ok := k.cluster.(network); ok {
		note("traffic", func(ctx context.Context) (any, error) { return withoutPassed(net.Traffic(ctx)) })
	}
	if clients, ok := k.cluster.(harness.ClientNetwork); ok {
		note("clients", func(ctx context.Context) (any, error) { return withoutPassed(clients.ClientTraffic(ctx)) })
	}
	if members, ok := k.cluster.(harness.Members); ok {
		note("members", func(ctx context.Context) (any, error) {
			now, err := members.Members(ctx)
			return slices.Sorted(slices.Values(now)), err
		})
	}
	for _, node := range k.nodes {
		fmt.Fprintln(&marks, node.Name(), k.processState(node))
		if limiter, ok := node.(harness.ResourceLimiter); ok {
			note("pressure", func(ctx context.Context) (any, error) {
				p, err := limiter.Pressure(ctx)
				p.Memory = 0 // changes without a fault, too
				return p, err
			})
		}
		if filler, ok := node.(harness.DiskFiller); ok {
			note("full", func(ctx context.Context) (any, error) {
				free, err := filler.DiskSpace(ctx)
				return err == nil && free < 4096, nil // a disk without a limit returns an error, and is not full
			})
		}
		if clock, ok := node.(harness.ClockShifter); ok {
			note("clock skew", func(ctx context.Context) (any, error) {
				ahead, within, err := clock.ClockError(ctx)
				return err == nil && ahead.Abs() > within, nil // not every node tells its time
			})
		}
		if hanger, ok := node.(harness.DiskHanger); ok {
			note("held writes", func(ctx context.Context) (any, error) { return hanger.HeldWrites(ctx) })
		}
		if failer, ok := node.(harness.DiskFailer); ok && failer.CanFailDisk() == nil {
			note("disk errors", func(ctx context.Context) (any, error) { return failer.DiskErrors(ctx) })
		}
	}
	return marks.String()
}

// withoutPassed removes the counters that grow without a fault.
func withoutPassed[K comparable](traffic map[K]harness.Traffic, err error) (map[K]harness.Traffic, error) {
	harm := make(map[K]harness.Traffic, len(traffic))
	for k, t := range traffic {
		t.Passed = 0
		harm[k] = t
	}
	return harm, err
}
