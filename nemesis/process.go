package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"unicode"

	"github.com/capsize-dev/capsize/harness"
)

// OnProcess returns a [Kill], [Stop] or [Pause] that hits only one process of each of its nodes. It needs
// harness.Divisible.
func OnProcess(fault harness.Fault, process string) harness.Fault { return onProcess{fault, process} }

type onProcess struct {
	fault   harness.Fault
	process string
}

// orProcess reads TARGETS or TARGETS:PROCESS.
func orProcess(fault func(Targets) harness.Fault) func(string) (harness.Fault, error) {
	return onAmount(func(targets Targets, process string) harness.Fault {
		if process == "" {
			return fault(targets)
		}
		return OnProcess(fault(targets), process)
	}, func(name string) (string, error) {
		if !isNodeName(name) || !unicode.IsLetter(rune(name[0])) {
			return "", fmt.Errorf("invalid process name %q: must be a single word that starts with a letter", name)
		}
		return name, nil
	})
}

func (o onProcess) Name() string { return o.fault.Name() + ":" + o.process }

func (o onProcess) requirement() requirement {
	return nodeRequirement(func(n harness.Divisible) error {
		_, err := n.Process(o.process)
		return err
	})
}

func (o onProcess) Supports(cluster harness.Cluster) error {
	narrow, err := o.narrow(cluster)
	if err != nil {
		return err
	}
	return o.fault.Supports(narrow)
}

func (o onProcess) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	narrow, err := o.narrow(cluster)
	if err != nil {
		return harness.Injection{}, err
	}
	injection, err := o.fault.Inject(ctx, narrow, rng)
	injection.Detail = o.process + " on " + injection.Detail
	if injection.EvidenceAfterHeal != nil {
		injection.Evidence = nil // it need not stay dead: another process may restart it
	}
	return injection, err
}

// narrow returns the cluster as if each node had only the process.
func (o onProcess) narrow(cluster harness.Cluster) (harness.Cluster, error) {
	if err := checkRequirement(o, cluster); err != nil {
		return nil, err
	}

	narrow := narrowed{Cluster: cluster}
	for _, n := range cluster.Nodes() {
		part, err := n.(harness.Divisible).Process(o.process)
		if err != nil {
			return nil, err
		}
		narrow.nodes = append(narrow.nodes, part)
	}

	if led, ok := cluster.(harness.Leaders); ok {
		return narrowedLeaders{narrow, led}, nil
	}
	return narrow, nil
}

type narrowed struct {
	harness.Cluster
	nodes []harness.Node
}

func (n narrowed) Nodes() []harness.Node { return n.nodes }

type narrowedLeaders struct {
	narrowed
	led harness.Leaders
}

func (n narrowedLeaders) Leaders(ctx context.Context) ([]string, error) { return n.led.Leaders(ctx) }
