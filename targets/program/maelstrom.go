package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/bridge"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/internal/maelstrom"
)

const maelstromName = "maelstrom"

// maelstromRate is the default number of operations per second. Each read of a set returns all elements, and many nodes gossip
// their whole state, so the cost of a run grows with the square of its operations.
const maelstromRate = 100

// chooseWorkload is the advice for a node that does not understand the requests of the workload.
var chooseWorkload = remedy.Textf("set %s to the workload that the node implements: "+
	"lin-kv, g-set, g-counter, broadcast, unique-ids, kafka, txn-list-append or txn-rw-register",
	remedy.Set("workload"))

func (t *target) speaksMaelstrom() bool { return t.plan.Speaks == maelstromName }

// maelstromProtocol returns the protocol without its Spec, which differs between clusters: see startMaelstrom.
func maelstromProtocol() nodes.Protocol {
	return nodes.Protocol{Name: maelstromName, Port: bridge.Port, Client: (*maelstromClient)(nil)}
}

// checkMaelstrom refuses the parts of a plan that cannot apply to a Maelstrom node.
func (t *target) checkMaelstrom() error {
	if !t.speaksMaelstrom() {
		return nil
	}
	p := t.plan
	for _, key := range []struct {
		flag  string
		isSet bool
	}{{"port", p.Port != 0}, {"login", p.Login != ""}, {"ready", p.Ready != ""}} {
		if key.isSet {
			return advice.Refuse("%s does not apply to a Maelstrom node, which uses only stdin and stdout", remedy.Set(key.flag)).
				Tryf("remove %s", remedy.Set(key.flag))
		}
	}

	w := p.ResolvedWorkload
	if w == nil || w.Checker == nil || w.Checker.Guarantee() != harness.Converges {
		return nil
	}
	for _, g := range t.promises {
		if g != harness.Converges && g != harness.Nothing {
			return advice.Refuse("the workload %s cannot check %s, only that the nodes converge", w.Name, g).
				Tryf("remove %s", remedy.Set("promises"))
		}
	}
	return nil
}

// recommendForMaelstrom changes the defaults to what Maelstrom nodes are written for. They learn about each other from a message
// instead of placeholders, and lose their state when they are killed.
func (t *target) recommendForMaelstrom(r *harness.Recommendation) {
	r.Nodes = 3
	r.Rate = maelstromRate
	r.Nemesis = "partition,pause"
	r.Concurrency = ""
	if t.plan.Nodes == 1 {
		r.Nemesis = "pause"
		r.Concurrency = "6"
	}
}

// wrapper returns the nodes.Process.Wrapper of the server.
func (t *target) wrapper(m nodes.Member) []string {
	if !t.speaksMaelstrom() {
		return nil
	}
	return append([]string{bridge.Service}, bridge.Arguments(m.Name, m.Names)...)
}

// startMaelstrom starts a cluster with a network of its own for its clients and services.
func (t *target) startMaelstrom(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	// Readiness is polled until the start timeout, but some errors are final.
	starting, abort := context.WithCancelCause(ctx)
	defer abort(nil)

	config := maelstrom.Config{
		Nodes:    nodes.Names(cmp.Or(env.Nodes, t.About().Recommended.Nodes)),
		Topology: slices.Contains(env.Workload.Kinds, "broadcast"),
		Seed:     env.Seed,
		Quote:    t.quote,
		OnViolation: func(node string, err error) {
			if env.Event != nil {
				env.Event(harness.Event{Kind: harness.ClientFailed, Node: node, Text: err.Error()})
			}
			abort(err)
		},
	}
	spec := t.maelstromSpec(maelstrom.NewNetwork(config), abort)
	own := *t
	own.protocol.Spec = func(nodes.Access) nodes.Spec { return spec }

	cluster, err := own.Start(starting, env)
	if cause := context.Cause(starting); err != nil && cause != nil && ctx.Err() == nil {
		return nil, t.secrets.Error(cause)
	}
	return cluster, err
}

// maelstromSpec describes how to talk to the nodes. A node is ready when it is initialized and serves a request, which may take
// an election. refuse is called if a node cannot run the workload.
func (t *target) maelstromSpec(network *maelstrom.Network, refuse func(error)) nodes.Spec {
	return nodes.Spec{
		Dial: func(_ context.Context, n *nodes.Node) (harness.Client, error) {
			return t.newMaelstromClient(network.NewClient(n.Name())), nil
		},
		Ready: func(ctx context.Context, n *nodes.Node) error {
			_, _ = n.Keep(maelstromName, func() (io.Closer, error) { return network.Connect(n.Name(), n.Port(bridge.Port)), nil })
			c := t.newMaelstromClient(network.NewClient(n.Name()))
			defer func() { _ = c.Close() }()

			err := probeMaelstrom(ctx, n, c)
			var setup maelstrom.SetupError
			switch {
			case errors.As(err, &setup) && setup.Err != nil && setup.Type == "init":
				refuse(advice.Refuse("%v", setup).Try("respond to init with init_ok"))
			case errors.As(err, &setup) && setup.Err != nil:
				refuse(advice.Refuse("%v", setup).Tryf("%s", chooseWorkload))
			case isMisunderstood(err):
				request, _ := c.LastExchange()
				refuse(advice.Refuse("%s cannot run the workload %s: it did not serve %s", n.Name(), maelstromWorkload(n).Name, request).
					Because(err).Tryf("%s", chooseWorkload))
			case errors.Is(err, context.DeadlineExceeded):
				request, _ := c.LastExchange()
				return fmt.Errorf("%s: %w", request, err)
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
		return w.Contract(reservedKey)[0].Call
	case len(w.Kinds) == 1:
		return harness.Call{F: w.Kinds[0]}
	}
	return harness.Call{F: "read"}
}

// isMisunderstood reports whether an error shows that a node does not know the request.
func isMisunderstood(err error) bool {
	return errors.Is(err, harness.ErrUnsupported) || errors.Is(err, harness.ErrMalformed) || hasCode(err, maelstrom.MalformedRequest)
}

// maelstromRemedy returns advice for a Maelstrom node that did not become ready, or "".
func maelstromRemedy(err error, log string, exited bool) remedy.Text {
	switch {
	case mentions(log, "no module named", "cannot find module", "cannot load such file"):
		return remedy.Textf("share the directory of the node's other source files with %s", remedy.Set("show", "DIR"))
	case mentions(log, "no handler", "no callback or handler"): // as Maelstrom's own libraries say
		return chooseWorkload
	case exited:
		return nil
	case errors.As(err, new(maelstrom.SetupError)):
		return remedy.Plain("respond to the message, end the response with a newline, and flush stdout")
	case errors.Is(err, context.DeadlineExceeded):
		return chooseWorkload
	}
	return nil
}
