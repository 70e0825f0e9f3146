package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"unicode"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// OnProcess returns a [Kill], [Stop] or [Pause] that hits only one process of each of its nodes. It needs
// harness.Divisible. In a cluster with roles, it selects among the nodes that have the process.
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
	injection.Effects.Process = o.process
	if injection.EvidenceAfterHeal != nil {
		injection.Evidence = nil // it need not stay dead: another process may restart it
	}
	return injection, err
}

// narrow returns the cluster as if each node had only the process.
func (o onProcess) narrow(cluster harness.Cluster) (harness.Cluster, error) {
	roles := rolesOf(cluster)
	if len(roles) > 0 {
		var err error
		if roles, err = o.rolesWithProcess(cluster); err != nil {
			return nil, err
		}
		cluster = newView(cluster, nodesNamed(cluster, roles.Nodes()), roles)
	}
	if err := checkRequirement(o, cluster); err != nil {
		return nil, err
	}

	var parts []harness.Node
	for _, n := range cluster.Nodes() {
		part, err := n.(harness.Divisible).Process(o.process)
		if err != nil {
			return nil, err
		}
		parts = append(parts, part)
	}
	return newView(cluster, parts, roles), nil
}

// rolesWithProcess returns the roles whose nodes have the process. Every role that the fault names must have it.
func (o onProcess) rolesWithProcess(cluster harness.Cluster) (harness.Roles, error) {
	roles, targets := rolesOf(cluster), Targets(selectorOf(o.fault))
	if err := checkTargets(targets, roles); err != nil {
		return nil, unsupported(o.Name(), err)
	}

	var having harness.Roles
	var missing error
	for _, role := range roles {
		if len(among(role.Nodes, nodeNames(targets.scope(cluster)))) == 0 {
			continue
		}
		if err := checkRequirement(o, within(cluster, role.Nodes)); err != nil {
			missing = err
			continue
		}
		having = append(having, role)
	}
	if missing == nil || len(having) > 0 && targets.named() == nil {
		return having, nil
	}

	if _, isRole := roles.Named(o.process); isRole && targets.named() == nil {
		kind := faultname.Kind(o.Name())
		return nil, fmt.Errorf("%w; to select the role %s, write %s:%s", missing, o.process, kind, InRole(o.process, targets))
	}
	return nil, missing
}
