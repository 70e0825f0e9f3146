package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Admin runs an operator's command, such as compact, on nodes. If command is "", each strike chooses one from its seed. The command
// starts with the strike and runs beside other faults; there is nothing to heal. In a cluster with roles, the fault selects among
// the nodes that have the command. It needs harness.Administrable. The evidence is the server's response.
func Admin(targets Targets, command string) harness.Fault { return newAdmin(targets, command) }

type admin struct {
	targets Targets
	command string // "" means any
}

func newAdmin(targets Targets, command string) admin {
	if command == faultname.Any {
		command = ""
	}
	return admin{targets, command}
}

func (a admin) Name() string {
	return strings.TrimSuffix("admin:"+string(a.targets)+":"+a.command, ":")
}

func (admin) requirement() requirement { return nodeRequirement[harness.Administrable](nil) }

func (a admin) checkTarget(about harness.About) error { return a.checkCommand(about.AdminCommands) }

// checkCommand returns an error unless the fault's command is among the known ones.
func (a admin) checkCommand(known []string) error {
	switch {
	case len(known) == 0:
		return errors.New(lacksAdmin)
	case a.command != "" && !slices.Contains(known, a.command):
		return fmt.Errorf("unknown admin command %q%s; available commands: %s", a.command, suggestion(a.command, known), strings.Join(known, ", "))
	}
	return nil
}

const lacksAdmin = `it has no admin commands; for your own server, add "admin:" to the plan (or --admin)`

func suggestion(word string, known []string) string {
	if near := prose.Nearest(word, known); near != "" {
		return fmt.Sprintf(" (did you mean %q?)", near)
	}
	return ""
}

func (a admin) Supports(cluster harness.Cluster) error { return a.supports(a.Name(), cluster) }

func (a admin) supports(fault string, cluster harness.Cluster) error {
	if err := cmp.Or(needNodes[harness.Administrable](fault, cluster), a.targets.supports(fault, cluster)); err != nil {
		return err
	}

	scope := a.targets.scope(cluster)
	if a.targets.named() == nil {
		if err := a.checkCommand(commandsOf(scope.Nodes()...)); err != nil {
			return unsupported(fault, err)
		}
		return a.targets.supports(fault, a.narrow(cluster))
	}
	for _, n := range scope.Nodes() {
		if err := a.checkCommand(commandsOf(n)); err != nil {
			return unsupported(fault, fmt.Errorf("%s: %w", n.Name(), err))
		}
	}
	return nil
}

// commandsOf returns the commands that any of the nodes has.
func commandsOf(nodes ...harness.Node) []string {
	var all []string
	for _, n := range nodes {
		all = append(all, without(n.(harness.Administrable).AdminCommands(), all)...)
	}
	return all
}

// narrow returns the roles of a cluster that have the command. The nodes of one role all have the same commands.
func (a admin) narrow(cluster harness.Cluster) harness.Cluster {
	roles := rolesOf(cluster)
	if len(roles) == 0 {
		return cluster
	}
	roles = slices.DeleteFunc(slices.Clone(roles), func(r harness.Role) bool {
		return a.checkCommand(commandsOf(nodesNamed(cluster, r.Nodes)...)) != nil
	})
	return newView(cluster, nodesNamed(cluster, roles.Nodes()), roles)
}

// choose returns the nodes, and a request for each that has not been sent yet.
func (a admin) choose(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) ([]harness.Node, adminRequests, error) {
	// Drawn first, so that a replay runs the same command even if it finds other nodes running.
	choice := rng.Uint64()
	chosen, err := a.targets.choose(ctx, a.narrow(cluster), rng, len(cluster.Nodes()))
	if err != nil {
		return nil, nil, err
	}

	requests := make(adminRequests, len(chosen))
	for i, n := range chosen {
		known := commandsOf(n)
		if err := a.checkCommand(known); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", n.Name(), err)
		}
		requests[i] = &adminRequest{node: n, command: cmp.Or(a.command, known[choice%uint64(len(known))])}
	}
	return chosen, requests, nil
}

func (a admin) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, requests, err := a.choose(ctx, cluster, rng)
	if err != nil {
		return harness.Injection{}, err
	}
	for _, r := range requests {
		r.send(ctx)
	}

	return harness.Injection{
		Nodes:         names(chosen),
		Detail:        requests.String(),
		Effects:       history.Effects{Administers: true},
		Prerequisites: onStoredData,
		Discards:      requests.discard(),
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			return requests.evidence(ctx, responseEvidence), nil
		},
		AwaitResponse: requests.await,
		Heal: func(context.Context) error {
			requests.abandon()
			return nil
		},
	}, nil
}

// responseEvidence says whether a command succeeded.
func responseEvidence(r *adminRequest) harness.Evidence {
	switch {
	case !r.hasReturned():
		return harness.Evidence{Text: fmt.Sprintf("The command %s on %s had not finished when the fault ended.", r.command, r.node.Name())}
	case r.err != nil:
		return r.failure()
	}
	text := fmt.Sprintf("The command %s succeeded on %s in %s%s.", r.command, r.node.Name(), precisely(r.took), r.outcome())
	return harness.Evidence{TookEffect: true, Text: text}
}

// targetFault is a fault that needs something of a target which its description tells.
type targetFault interface {
	checkTarget(about harness.About) error
}

// CheckTarget returns an error if a target's description rules the fault out, for example because the target has no such admin
// command. Even if it returns nil, the fault's Supports may reject the running cluster.
func CheckTarget(fault harness.Fault, about harness.About) error {
	name := fault.Name()
	if at, ok := fault.(atSite); ok {
		fault = at.fault
	}
	if f, ok := fault.(targetFault); ok {
		return unsupported(name, f.checkTarget(about))
	}
	return nil
}
