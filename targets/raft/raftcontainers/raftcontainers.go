// Package raftcontainers lets the raft targets run in containers. It is separate from package raft so that programs
// that run the nodes as local processes do not depend on the Docker client.
package raftcontainers

import (
	"context"
	"fmt"
	"io"
	"net"
	"strconv"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/raft"
)

// Inside its container a node has this port and this folder for its data.
const (
	port = 7000
	data = "/var/lib/capsize"
)

// Targets returns the targets of package raft, which run as local processes by default and in containers if asked to.
func Targets() []harness.Target {
	targets := raft.Targets()
	for i, t := range targets {
		targets[i] = target{t.(service)}
	}
	return targets
}

// service is a target of package raft.
type service interface {
	harness.Target
	harness.Describer
	harness.Configurable
	Args() []string
	TunedArgs(harness.Tuning) []string
}

type target struct{ service }

// WithOptions returns the target with options for its nodes.
func (t target) WithOptions(options record.Options) (harness.Target, error) {
	configured, err := t.service.WithOptions(options)
	if err != nil {
		return nil, err
	}
	return target{configured.(service)}, nil
}

// About describes the target.
func (t target) About() harness.About {
	about := t.service.About()
	about.Runtimes = append(about.Runtimes, harness.ContainerRuntime)
	withoutContainers := about.Prototype
	about.Prototype = func(runtime string) harness.Prototype {
		if runtime == harness.ContainerRuntime {
			return spec(nil).Prototype(runtime)
		}
		return withoutContainers(runtime)
	}
	return about
}

// Start starts the nodes in the runtime of env, and waits until they have elected a leader.
func (t target) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	if env.Runtime != harness.ContainerRuntime {
		return t.service.Start(ctx, env)
	}
	cluster, err := containers.Start(ctx, env, spec(t.TunedArgs(env.Tuning)))
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", t.Name(), err)
	}
	return cluster, nil
}

// spec runs the service in the image that the sandboxes are made of.
func spec(args []string) nodes.Spec {
	return nodes.Spec{
		Ports: []int{port},
		Data:  data,
		Nodes: harness.DefaultNodes,
		Processes: func(m nodes.Member) []nodes.Process {
			return []nodes.Process{{Name: raft.Service, Command: command(m, args)}}
		},
		Ready: func(ctx context.Context, n *nodes.Node) error {
			_, err := leader(ctx, n)
			return err
		},
		Leader:  leader,
		Current: func(ctx context.Context, c *nodes.Cluster) error { return raft.Recovered(ctx, watchers(c)) },
		Remove: func(ctx context.Context, c *nodes.Cluster, node string) error {
			return raft.Reconfigure(ctx, watchers(c), (*raft.Client).RemoveVoter, node)
		},
		Add: func(ctx context.Context, c *nodes.Cluster, node string) error {
			return raft.Reconfigure(ctx, watchers(c), (*raft.Client).AddVoter, raft.Identity(node, c.Node(node).Joined()))
		},
		Listed: func(ctx context.Context, c *nodes.Cluster) ([]string, error) {
			return raft.Voters(ctx, watchers(c))
		},
		Dial: func(ctx context.Context, n *nodes.Node) (harness.Client, error) {
			client := newClient(n)
			if err := client.Connect(ctx); err != nil {
				return nil, err
			}
			return client, nil
		},
	}
}

// command returns the command line of a node.
func command(m nodes.Member, args []string) []string {
	member := local.Membership{
		Cluster: m.Cluster, Node: m.Name, Data: data, Listen: "0.0.0.0:" + strconv.Itoa(port),
		Peers: map[string]string{},
	}
	for _, name := range m.Names {
		if name != m.Name {
			member.Peers[name] = net.JoinHostPort(name, strconv.Itoa(port))
		}
	}
	command := append([]string{nodes.Program, "node", raft.Service}, member.Args()...)
	if m.Joined > 0 {
		command = append(command, "-joined", strconv.Itoa(m.Joined))
	}
	return append(command, args...)
}

func newClient(n *nodes.Node) *raft.Client {
	return raft.NewClient(n.Cluster().ID(), n.Name(), func(ctx context.Context) (net.Conn, error) {
		return n.DialPort(ctx, port)
	})
}

// watcher returns a client that is kept for questions of the harness.
func watcher(n *nodes.Node) *raft.Client {
	kept, _ := n.Keep("status", func() (io.Closer, error) { return newClient(n), nil }) // newClient cannot fail
	return kept.(*raft.Client)
}

// leader returns the node that a node follows, or "" if it knows no leader.
func leader(ctx context.Context, n *nodes.Node) (string, error) {
	name, _, err := watcher(n).Leader(ctx)
	return name, err
}

// watchers returns such a client of each node.
func watchers(c *nodes.Cluster) []*raft.Client {
	var all []*raft.Client
	for _, n := range c.Members() {
		all = append(all, watcher(n))
	}
	return all
}
