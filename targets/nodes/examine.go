package nodes

import (
	"context"
	"errors"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// Examination says what a host can do.
type Examination struct {
	Start time.Duration // how long it took to start a node, with all preparations
	// Network has an entry for each network fault ("cut", "refuse", "loss", "delay", "rate", "reset", "clients"): ""
	// if the kernel supports it, or else why not.
	Network map[string]string
	// Processes has the same for faults of processes and disks: "pause", "kill", "squeeze" (of CPU time),
	// "memory", "fill", "wipe", "unplug", "clock".
	Processes map[string]string
}

// Examine starts a node that does nothing, injects every fault into it, and removes everything again.
func Examine(ctx context.Context, h Host, env harness.Env) (found Examination, err error) {
	began := time.Now()
	env.Nodes, env.DiskLimit, env.DisksForget, env.ClocksShift = 1, examinedDisk, true, true
	started, err := Start(ctx, h, env, Spec{
		Processes: func(Member) []Process { return []Process{SandboxProcess("idle", server.IdleService)} },
		Ready:     func(context.Context, *Node) error { return nil },
		Data:      "/data",
	})
	if err != nil {
		return found, err
	}
	defer func() { err = errors.Join(err, started.Stop(context.WithoutCancel(ctx))) }()
	c := started.(*Cluster)
	return Examination{Start: time.Since(began), Network: c.features, Processes: c.nodes[0].examine(ctx)}, nil
}

const (
	examinedDisk    = 8 << 20
	examinedCPUs    = 0.5
	examinedMemory  = 256 << 20
	examineEachTime = 20 * time.Second
)

// examine injects each fault into the node. It returns "" or the error for each.
func (n *Node) examine(ctx context.Context) map[string]string {
	found := map[string]string{}
	squeeze := func(s harness.Squeeze) []func(context.Context) error {
		return []func(context.Context) error{func(ctx context.Context) error { return n.Squeeze(ctx, s) }, n.Release}
	}
	forget := func(ctx context.Context) error { _, err := n.Forget(ctx); return err }
	for _, way := range []struct {
		name  string
		steps []func(context.Context) error
	}{
		{"pause", []func(context.Context) error{n.Pause, n.Resume}},
		{"squeeze", squeeze(harness.Squeeze{CPUs: examinedCPUs})},
		{"memory", squeeze(harness.Squeeze{Memory: examinedMemory})},
		{"fill", []func(context.Context) error{n.FillDisk, n.FreeDisk}},
		{"clock", []func(context.Context) error{func(context.Context) error { return n.CanShiftClock() }}}, // the start has tried it
		{"kill", []func(context.Context) error{n.Kill, n.Restart}},
		{"wipe", []func(context.Context) error{n.Kill, n.Wipe, n.Restart}},
		{"unplug", []func(context.Context) error{n.Kill, forget, n.Restart}},
	} {
		found[way.name] = ""
		trying, cancel := context.WithTimeout(ctx, examineEachTime)
		for _, step := range way.steps {
			if err := step(trying); err != nil {
				found[way.name] = err.Error()
				break
			}
		}
		cancel()
	}
	return found
}
