package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Clients cuts the links between nodes and their clients in both directions. Links between nodes are not affected. It
// needs harness.ClientNetwork. The evidence is the number of bytes held between the nodes and their clients. It selects only among the
// nodes that serve clients.
func Clients(targets Targets) harness.Fault { return clients{targets: targets} }

// ClientsOneWay is like [Clients], but drops only the responses. Requests still take effect, so a client that retries after a timeout
// applies them twice. It needs harness.ResponseCutter.
func ClientsOneWay(targets Targets) harness.Fault { return clients{targets: targets, oneWay: true} }

type clients struct {
	targets Targets
	oneWay  bool
}

// parseClients reads TARGETS, TARGETS:one-way or one-way.
func parseClients(arg string) (harness.Fault, error) {
	if arg == string(OneWay) {
		return ClientsOneWay(One), nil
	}
	fault := func(targets Targets, oneWay bool) harness.Fault { return clients{targets, oneWay} }
	return onAmount(fault, func(direction string) (bool, error) {
		if direction != string(OneWay) {
			return false, fmt.Errorf("unexpected %q after the nodes: expected one-way, as in clients:leader:one-way", direction)
		}
		return true, nil
	})(arg)
}

func (c clients) Name() string {
	if c.oneWay {
		return "clients:" + string(c.targets) + ":" + string(OneWay)
	}
	return "clients:" + string(c.targets)
}

func (c clients) requirement() requirement {
	if c.oneWay {
		return clusterRequirement[harness.ResponseCutter]()
	}
	return clusterRequirement[harness.ClientNetwork]()
}

func (c clients) Supports(cluster harness.Cluster) error {
	if roles := rolesOf(cluster); len(roles) > 0 {
		if err := checkSelector("clients", string(c.targets), roles); err != nil {
			return unsupported(c.Name(), err)
		}
	}
	return cmp.Or(checkRequirement(c, cluster), c.targets.supports(c.Name(), serving(cluster)))
}

func (c clients) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	network := cluster.(harness.ClientNetwork)
	victims, err := chosenNames(ctx, c.targets, serving(cluster), rng, len(cluster.Nodes()))
	if err != nil {
		return harness.Injection{}, err
	}
	before, err := network.ClientTraffic(ctx)
	if err != nil {
		return harness.Injection{}, fmt.Errorf("cannot read client traffic counters: %w", err)
	}
	all := prose.And(victims)
	block, restore := network.CutClients, network.MendClients
	detail := all + " partitioned from clients"
	if c.oneWay {
		cutter := cluster.(harness.ResponseCutter)
		block, restore = cutter.CutResponses, cutter.MendResponses
		detail = "responses from " + all + " to clients dropped"
	}
	if err := block(ctx, victims); err != nil {
		return harness.Injection{}, fmt.Errorf("cannot partition %s from clients: %w", all, err)
	}
	return harness.Injection{
		Nodes:         victims,
		Detail:        detail,
		Prerequisites: onWrites,
		Heal: func(ctx context.Context) error {
			if err := restore(ctx, victims); err != nil {
				return fmt.Errorf("cannot reconnect clients to %s: %w", all, err)
			}
			return nil
		},
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			now, err := network.ClientTraffic(ctx)
			return heldFromClients(before, now, victims), err
		},
	}, nil
}

// heldFromClients returns the evidence of the cut: the bytes held at each node.
func heldFromClients(before, now map[string]harness.Traffic, nodes []string) harness.Evidence {
	var sum int64
	parts := make([]string, len(nodes))
	for i, name := range nodes {
		held := max(now[name].Held-before[name].Held, 0)
		sum += held
		parts[i] = fmt.Sprintf("%s at %s", prose.Size(held), name)
	}
	if sum == 0 {
		return harness.Evidence{Text: "The fault blocked no client traffic at " + prose.And(nodes) + "."}
	}
	text := fmt.Sprintf("The fault blocked %s of client traffic: %s.", prose.Size(sum), prose.And(parts))
	if len(nodes) == 1 {
		text = fmt.Sprintf("The fault blocked %s of client traffic at %s.", prose.Size(sum), nodes[0])
	}
	return harness.Evidence{TookEffect: true, Text: text}
}
