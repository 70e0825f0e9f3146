package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// SqueezeCPUs is the default limit of [Squeeze], in cores.
const SqueezeCPUs = 0.1

// cpuGrain is the precision of a CPU limit: a thousandth of a core.
const cpuGrain = 1000

// Squeeze limits the CPU and memory of nodes. The heal removes the limits, and restarts nodes that exited because they
// ran out of memory. The zero harness.Squeeze means a limit of [SqueezeCPUs]. It needs harness.ResourceLimiter. The
// evidence is that a process was throttled, asked for more memory than its limit, or used at least 90 percent of it. A
// node has one limit at a time, so two lanes with this fault can undo each other.
func Squeeze(targets Targets, left harness.Squeeze) harness.Fault {
	left.CPUs = math.Round(max(left.CPUs, 0)*cpuGrain) / cpuGrain
	left.Memory = max(left.Memory, 0)
	if left == (harness.Squeeze{}) {
		left.CPUs = SqueezeCPUs
	}
	return squeeze{targets, left}
}

type squeeze struct {
	targets Targets
	left    harness.Squeeze
}

func (s squeeze) Name() string {
	return withAmount("squeeze", s.targets, words(s.left), words(harness.Squeeze{CPUs: SqueezeCPUs}))
}

// words returns the limits as they are typed.
func words(left harness.Squeeze) string {
	var parts []string
	if left.CPUs > 0 {
		parts = append(parts, "cpu="+strconv.FormatFloat(left.CPUs, 'f', -1, 64))
	}
	if left.Memory > 0 {
		parts = append(parts, "memory="+exactSize(left.Memory))
	}
	return strings.Join(parts, ",")
}

func (s squeeze) requirement() requirement {
	return nodeRequirement(func(n harness.ResourceLimiter) error { return n.CanSqueeze(s.left) })
}

func (s squeeze) Supports(cluster harness.Cluster) error {
	return cmp.Or(checkRequirement(s, s.targets.scope(cluster)), s.targets.supports(s.Name(), cluster))
}

func (s squeeze) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, err := s.targets.choose(ctx, cluster, rng, len(cluster.Nodes()))
	if err != nil {
		return harness.Injection{}, err
	}
	before, err := pressures(ctx, chosen...)
	if err != nil {
		return harness.Injection{}, err
	}
	do := func(n harness.Node) error { return n.(harness.ResourceLimiter).Squeeze(ctx, s.left) }
	squeezed, err := affect(ctx, chosen, "limit the resources of", do, release)
	if err != nil {
		return harness.Injection{}, err
	}
	return harness.Injection{
		Nodes:         names(squeezed),
		Detail:        prose.And(names(squeezed)) + " limited to " + words(s.left),
		MayEnd:        s.left.Memory > 0,
		Prerequisites: onWrites,
		Heal:          func(ctx context.Context) error { return release(ctx, squeezed) },
		Evidence:      func(ctx context.Context) (harness.Evidence, error) { return s.pressed(ctx, squeezed, before), nil },
	}, nil
}

// release removes the limits of all nodes, and restarts the nodes that exited.
func release(ctx context.Context, victims []victim) error {
	err := each(victims, "remove the resource limits of", func(n harness.Node) error { return n.(harness.ResourceLimiter).Release(ctx) })
	return errors.Join(err, restartExited(ctx, victims))
}

func pressures(ctx context.Context, nodes ...harness.Node) ([]harness.Pressure, error) {
	return asked(nodes, "resource usage", func(n harness.Node) (harness.Pressure, error) { return n.(harness.ResourceLimiter).Pressure(ctx) })
}

// pressed returns the evidence. The fault took effect if at least one node reached its limits: an idle node may not.
func (s squeeze) pressed(ctx context.Context, victims []victim, before []harness.Pressure) harness.Evidence {
	var proof harness.Evidence
	parts := make([]string, len(victims))
	for i, v := range victims {
		pressed, text := s.on(ctx, v, before[i])
		proof.TookEffect = proof.TookEffect || pressed
		parts[i] = text
	}
	proof.Text = strings.Join(parts, " ")
	return proof
}

// on reports whether one node reached its limits, and describes how.
func (s squeeze) on(ctx context.Context, v victim, before harness.Pressure) (pressed bool, text string) {
	all, err := pressures(ctx, v.Node)
	if err != nil {
		return false, fmt.Sprintf("The effect on %s could not be measured: %v.", v.Name(), err)
	}
	now := all[0]
	var parts []string
	if s.left.CPUs > 0 {
		periods := max(now.Periods-before.Periods, 0)
		pressed = periods > 0
		parts = append(parts, fmt.Sprintf("Node %s was CPU-throttled for a total of %s in %s.", v.Name(),
			prose.HowLong(max(now.Throttled-before.Throttled, 0)), prose.Counted(int(periods), "scheduler period")))
	}
	if s.left.Memory > 0 {
		failures := max(now.Failures-before.Failures, 0)
		inForce := now.Limit > 0 && now.Limit <= s.left.Memory
		pressed = pressed || failures > 0 || inForce && now.Memory >= now.Limit*9/10
		usage := fmt.Sprintf("Node %s was using %s of its %s memory limit", v.Name(), prose.Size(now.Memory), prose.Size(now.Limit))
		if failures > 0 { // the count is a lower bound, so zero is not reported
			usage += ", and hit the limit at least " + prose.Times(int(failures))
		}
		parts = append(parts, usage+".")
	}
	if end := deathOf(ctx, v); end != "" {
		parts = append(parts, end)
	}
	return pressed, strings.Join(parts, " ")
}

// parseLimits reads cpu=CORES, memory=BYTES, or both with a comma between.
func parseLimits(limits string) (left harness.Squeeze, err error) {
	for word := range strings.SplitSeq(limits, ",") {
		what, number, _ := strings.Cut(word, "=")
		ok := false
		switch {
		case what == "cpu" && left.CPUs == 0:
			left.CPUs, err = strconv.ParseFloat(number, 64)
			ok = err == nil && left.CPUs >= 0.01 && left.CPUs <= 1024
		case what == "memory" && left.Memory == 0:
			left.Memory, ok = parseSize(number)
			ok = ok && left.Memory >= 1_000_000
		}
		if !ok {
			return left, fmt.Errorf("invalid resource limit %q: expected cpu=CORES (0.01 to 1024), memory=BYTES (at least "+
				"1MB) or both, such as cpu=0.1,memory=64MB", word)
		}
	}
	return left, nil
}

// isSqueeze reports whether a word is a limit, which can follow the comma in the name of a squeeze.
func isSqueeze(word string) bool {
	return strings.HasPrefix(word, "cpu=") || strings.HasPrefix(word, "memory=")
}
