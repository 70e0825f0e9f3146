// Package lww implements a small last-write-wins store. In terms of the CAP theorem, it chooses availability, whereas
// package raft chooses consistency. Each node serves every operation from its local state, even during a partition. The
// nodes merge their values after the partition heals, and the latest write to each key wins.
//
// The store promises that its replicas converge. If a node loses its disk, any writes that it had not yet replicated
// are lost.
package lww

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/virtual"
)

// Service is the name of the hidden command that runs a node: capsize node lww.
const Service = "lww"

// Targets returns the store, and a variant of it with a planted bug.
func Targets() []harness.Target {
	return []harness.Target{
		target{name: "lww"},
		target{name: "lww/send-once", once: true},
	}
}

type target struct {
	name string
	once bool // see node

	syncInterval time.Duration // 0 until an option or Start sets it
}

func (t target) Name() string { return t.name }

func (t target) About() harness.About {
	about := harness.About{
		Summary:     "last-write-wins store, stays available",
		Promises:    []harness.Guarantee{harness.Converges},
		Runtimes:    []string{harness.LocalRuntime, harness.VirtualRuntime},
		Recommended: harness.Recommendation{Workload: "register", Nemesis: "partition:one"},
		Client:      (*client)(nil),
		Prototype:   prototype,
		Settings:    []harness.Setting{syncSetting},
	}
	if t.syncInterval != 0 && t.syncInterval != defaultSyncInterval {
		about.Overrides = []harness.Override{{Name: syncSetting.Name, Value: t.syncInterval.String(), Default: defaultSyncInterval.String()}}
	}
	if t.once {
		about.Summary, about.Bug = "lww with a planted bug", "updates that cannot be replicated during a partition are never resent"
		about.Recommended = harness.Recommendation{Workload: "set", Nemesis: "partition:one", Rate: 500, TimeLimit: 15 * time.Second}
	}
	return about
}

func prototype(runtime string) harness.Prototype {
	if runtime == harness.VirtualRuntime {
		return harness.Prototype{Cluster: (*virtual.Cluster)(nil), Node: (*virtual.Node)(nil)}
	}
	return harness.Prototype{Cluster: (*local.Cluster)(nil), Node: (*local.Node)(nil)}
}

func (t target) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	t, err := t.tuned(env.Tuning)
	if err != nil {
		return nil, err
	}
	start := t.startProcesses
	if env.Runtime == harness.VirtualRuntime {
		start = t.simulate
	}
	c, err := start(ctx, env)
	if err != nil {
		return nil, fmt.Errorf("cannot start lww: %w", err)
	}
	return c, nil
}

func (t target) startProcesses(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	var c *local.Cluster
	spec := local.Spec{Service: Service, Args: []string{"-" + syncSetting.Name, t.syncInterval.String()}}
	if t.once {
		spec.Args = append(spec.Args, sendOnce)
	}
	spec.Dial = func(_ context.Context, n *local.Node) (harness.Client, error) {
		return newClient(func() (string, error) {
			address, err := n.Address()
			return "http://" + address + "/" + c.ID() + "/", err
		}, (&net.Dialer{}).DialContext), nil
	}
	c, err := local.Start(ctx, env, spec)
	return c, err
}

// simulate runs the nodes inside a testing/synctest bubble.
func (t target) simulate(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	const id, port = "simulated", ":80"
	return virtual.Start(ctx, env, virtual.Spec{
		Dial: func(_ context.Context, n *virtual.Node) (harness.Client, error) {
			return newClient(func() (string, error) { return "http://" + n.Name() + port + "/" + id + "/", nil }, n.DialContext), nil
		},
		Serve: func(ctx context.Context, m *virtual.Machine) error {
			member := local.Membership{Cluster: id, Node: m.Name(), Listen: port, Peers: map[string]string{}}
			for _, name := range m.Peers() {
				member.Peers[name] = name + port
			}
			open := func() (io.ReadWriteCloser, error) {
				file, err := m.Disk().Open("versions")
				return synced{file}, err
			}
			return serve(ctx, member, machine{open, m.Listen, m.DialContext, m.WallClock, t.once, t.syncInterval}, func(string) {})
		},
	})
}

// synced is a file that syncs every write, because a simulated kill is a power failure.
type synced struct{ *virtual.File }

func (f synced) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	return n, errors.Join(err, f.Sync())
}
