package program

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients"
	"github.com/capsize-dev/capsize/internal/clients/maelstrom"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/bridge"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// maelstromRate is the default number of operations per second. Each read of a set returns all elements, and many nodes gossip
// their whole state, so the cost of a run grows with the square of its operations.
const maelstromRate = 100

func (np *nodePlan) speaksMaelstrom() bool { return np.plan.Speaks == clients.Maelstrom }

// checkMaelstrom refuses the parts of a plan that cannot apply to a Maelstrom node.
func (np *nodePlan) checkMaelstrom() error {
	if !np.speaksMaelstrom() {
		return nil
	}
	p := np.plan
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
	for _, g := range np.promises {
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
	r.Standard = false // its nodes keep their state in memory, so no fault may restart them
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

// startMaelstrom starts a cluster of Maelstrom nodes, whose clients serve only that cluster.
func (t *target) startMaelstrom(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	// Readiness is polled until the start timeout, but some errors are final.
	starting, abort := context.WithCancelCause(ctx)
	defer abort(nil)

	own := *t
	own.clients = t.clients.ForMaelstrom(env, abort)
	cluster, err := own.start(starting, env)
	if cause := context.Cause(starting); err != nil && cause != nil && ctx.Err() == nil {
		return nil, t.secrets.Error(cause)
	}
	return cluster, err
}

// maelstromRemedy returns advice for a Maelstrom node that did not become ready, or "".
func maelstromRemedy(err error, log string, exited bool) remedy.Text {
	switch {
	case mentions(log, "no module named", "cannot find module", "cannot load such file"):
		return remedy.Textf("share the directory of the node's other source files with %s", remedy.Set("show", "DIR"))
	case mentions(log, "no handler", "no callback or handler"): // as Maelstrom's own libraries say
		return clients.ChooseMaelstromWorkload
	case exited:
		return nil
	case errors.As(err, new(maelstrom.SetupError)):
		return remedy.Plain("respond to the message, end the response with a newline, and flush stdout")
	case errors.Is(err, context.DeadlineExceeded):
		return clients.ChooseMaelstromWorkload
	}
	return nil
}
