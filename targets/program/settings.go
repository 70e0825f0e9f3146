package program

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compose/inspect"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// settingsTimeout is how long one server may take to describe itself.
const settingsTimeout = 5 * time.Second

// recordSettings stores with the run what the members of a datastore say about their configuration.
func (t *composeTarget) recordSettings(ctx context.Context, members []*nodes.Node, serving nodePlan, env harness.Env) {
	if family := serving.clients.Protocol().Family; family != nil && env.Event != nil {
		describe(ctx, family, members, env.Event, func(n *nodes.Node) product.Server {
			return product.Server{Login: loginOf(serving.clients.Access()), Port: t.choices.Ports[n.Name()],
				TLS: serving.clients.TLS()}
		})
	}
}

// DescribeDependencies reports the settings of each dependency of an application that is a known datastore.
func (t *composeTarget) DescribeDependencies(ctx context.Context, cluster harness.Cluster, event func(harness.Event)) {
	all := nodeOf(cluster.Nodes()[0]).Cluster()
	for _, name := range t.application.Dependencies {
		role, _ := t.roles.Named(name)
		protocol, isKnown := t.choices.DatastoreOf(role.Nodes[0], builtin.Protocols())
		if !isKnown {
			continue
		}
		var members []*nodes.Node
		for _, n := range cluster.Nodes() {
			if slices.Contains(role.Nodes, n.Name()) {
				members = append(members, nodeOf(n))
			}
		}
		login := inspect.LoginOf(all.Project(), protocol.Family, role.Nodes)
		describe(ctx, protocol.Family, members, event, func(n *nodes.Node) product.Server {
			return product.Server{Login: login, Port: cmp.Or(t.choices.ListenerOf(n.Name()).Port, protocol.Port)}
		})
	}
}

// describe reports each value that some servers share once. A server that does not respond costs only the advice, so
// that is no error. serverOf returns the login, the port and the TLS of one.
func describe(ctx context.Context, family *product.Family, members []*nodes.Node, event func(harness.Event),
	serverOf func(*nodes.Node) product.Server,
) {
	var seen []string
	for _, n := range members {
		server := serverOf(n)
		server.Launch = inspect.LaunchOf(n.Cluster().Project().Container(n.Name()))
		server.Ports = []int{server.Port}
		server.Dial = n.Tunnel
		asking, cancel := context.WithTimeout(ctx, settingsTimeout)
		facts, _ := family.Examine(asking, server)
		cancel()

		for _, s := range facts.Settings {
			if !slices.Contains(seen, s.String()) {
				seen = append(seen, s.String())
				event(harness.Event{Kind: harness.SettingSeen, Node: n.Name(), Text: s.String(), Setting: &s})
			}
		}
	}
}
