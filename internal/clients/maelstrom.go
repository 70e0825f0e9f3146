package clients

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/maelstrom"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/bridge"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Maelstrom is the name of the protocol of Maelstrom nodes.
const Maelstrom = "maelstrom"

// ChooseMaelstromWorkload is the advice for a node that does not understand the requests of the workload.
var ChooseMaelstromWorkload = remedy.Textf("set %s to the workload that the node implements: "+
	"lin-kv, g-set, g-counter, broadcast, unique-ids, kafka, txn-list-append or txn-rw-register",
	remedy.Set("workload"))

// maelstromProtocol returns the protocol without its Spec, which differs between clusters: see [Clients.ForMaelstrom].
func maelstromProtocol() nodes.Protocol {
	return nodes.Protocol{Name: Maelstrom, Port: bridge.Port, Client: (*maelstromClient)(nil)}
}

// ForMaelstrom returns clients for only one cluster of Maelstrom nodes, with a network of its own for the clients and services. abort is
// called if a node breaks the protocol or cannot run the workload.
func (cl *Clients) ForMaelstrom(env harness.Env, abort func(error)) *Clients {
	network := maelstrom.NewNetwork(maelstrom.Config{
		Nodes:    nodes.Names(env.Nodes),
		Topology: slices.Contains(env.Workload.Kinds, "broadcast"),
		Seed:     env.Seed,
		Quote:    cl.quote,
		OnViolation: func(node string, err error) {
			if env.Event != nil {
				env.Event(harness.Event{Kind: harness.ClientFailed, Node: node, Text: err.Error()})
			}
			abort(err)
		},
	})
	own := *cl
	own.protocol.Spec = func(nodes.Access) nodes.Spec { return cl.maelstromSpec(network, abort) }
	return &own
}

// maelstromSpec describes how to talk to the nodes. A node is ready when it is initialized and serves a request, which may take
// an election. refuse is called if a node cannot run the workload.
func (cl *Clients) maelstromSpec(network *maelstrom.Network, refuse func(error)) nodes.Spec {
	return nodes.Spec{
		Dial: func(_ context.Context, n *nodes.Node) (harness.Client, error) {
			return cl.newMaelstromClient(network.NewClient(n.Name())), nil
		},
		Ready: func(ctx context.Context, n *nodes.Node) error {
			session, _ := n.Keep(Maelstrom, func() (io.Closer, error) { return network.Connect(n.Name(), n.Port(bridge.Port)), nil })
			c := cl.newMaelstromClient(network.NewClient(n.Name()))
			defer func() { _ = c.Close() }()

			err := probeMaelstrom(ctx, n, c)
			var setup maelstrom.SetupError
			switch {
			case errors.As(err, &setup) && setup.Err != nil && setup.Type == "init":
				refuse(advice.Refuse("%v", setup).Try("respond to init with init_ok"))
			case errors.As(err, &setup) && setup.Err != nil:
				refuse(advice.Refuse("%v", setup).Tryf("%s", ChooseMaelstromWorkload))
			case isMisunderstood(err):
				request, _ := c.LastExchange()
				refuse(advice.Refuse("%s cannot run the workload %s: it did not serve %s", n.Name(), maelstromWorkload(n).Name, request).
					Because(err).Tryf("%s", ChooseMaelstromWorkload))
			case errors.Is(err, context.DeadlineExceeded):
				request, _ := c.LastExchange()
				return fmt.Errorf("%s: %w", request, err)
			case err == nil:
				return session.(*maelstrom.Session).CheckLinks(ctx, n.Port(bridge.Port))
			}
			return err
		},
		Clock: func(ctx context.Context, n *nodes.Node) (time.Time, error) {
			return maelstrom.Clock(ctx, n.Port(bridge.Port))
		},
	}
}

// probeMaelstrom makes a request of the run's workload that does not affect its checks.
func probeMaelstrom(ctx context.Context, n *nodes.Node, c *maelstromClient) error {
	w := maelstromWorkload(n)
	_, err := w.Invoke(ctx, c, harmlessCall(w))
	return err
}

// maelstromWorkload returns the workload that a node must serve.
func maelstromWorkload(n *nodes.Node) harness.Workload {
	w := n.Cluster().Workload()
	if w.Invoke == nil { // the cluster was started without a run
		return plainRegister
	}
	return w
}

// harmlessCall returns the first call of a workload's contract. The workloads without keys have no contract, but they have either a
// read or, like an ID generator, a single operation whose effect no check can observe.
func harmlessCall(w harness.Workload) harness.Call {
	switch {
	case w.Contract != nil:
		return w.Contract(ReservedKey)[0].Call
	case len(w.Kinds) == 1:
		return harness.Call{F: w.Kinds[0]}
	}
	return harness.Call{F: "read"}
}

// isMisunderstood reports whether an error shows that a node does not know the request.
func isMisunderstood(err error) bool {
	return errors.Is(err, harness.ErrUnsupported) || errors.Is(err, harness.ErrMalformed) || hasCode(err, maelstrom.MalformedRequest)
}
