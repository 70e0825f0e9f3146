// Package checks runs the checks of a plan in the services of its Compose project, or on the nodes of any other
// cluster.
//
// A query is one statement. If a service has several nodes, the query runs on those that are primaries at that time.
//
// A command runs in "/bin/sh -e" in each replica. In an image without a shell, it can only be a program with its arguments. A syntax error,
// a fatal signal and the exit codes 126 and 127 mean that it could not run, and any other code but 0 means that the rule is broken. Linux
// limits one argument to about 14,000 acknowledged values, and a whole command to about 200,000.
package checks

import (
	"cmp"
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Invariants returns the checks of a plan. login is the plan's own, which applies to the servers that speak the plan's protocol.
// protocols are those that a service may speak.
// fill expands the placeholders of a command for a node.
func Invariants(p plans.Plan, login product.Login, protocols []nodes.Protocol, fill func(*nodes.Node, string) string) (
	all []harness.Invariant,
) {
	for _, check := range p.Checks {
		evaluate := func(ctx context.Context, cluster harness.Cluster) (*harness.InvariantFailure, error) {
			service := nodesOf(check, cluster)
			if invariant.IsQuery(check.Text) {
				return query{text: check.Text, speaks: p.Speaks, login: login, protocols: protocols}.run(ctx, service)
			}
			return onEach(service, func(n *nodes.Node) (*harness.InvariantFailure, error) {
				return RunCommand(ctx, n, fill(n, check.Text))
			})
		}
		all = append(all, harness.Invariant{Name: check.Name, Text: check.Text, Evaluate: evaluate})
	}
	return all
}

func nodesOf(check plans.Check, cluster harness.Cluster) (chosen []*nodes.Node) {
	for _, member := range cluster.Nodes() {
		role := member.(interface{ Cluster() *nodes.Cluster }).Cluster()
		if role.Project() != nil {
			return role.Service(check.Service)
		}
		if n := role.Node(member.Name()); check.RunsOn(n.Name(), n.Role().Name) {
			chosen = append(chosen, n)
		}
	}
	return chosen
}

// onEach returns the first failure on any of some nodes, or else the first error.
func onEach[N interface{ Name() string }](all []N, run func(N) (*harness.InvariantFailure, error)) (_ *harness.InvariantFailure, first error) {
	for _, n := range all {
		failure, err := run(n)
		if err != nil {
			first = cmp.Or(first, fmt.Errorf("%s: %w", n.Name(), err))
		} else if failure != nil {
			failure.Node = n.Name()
			return failure, nil
		}
	}
	return nil, first
}

func mistake(format string, args ...any) error {
	return invariant.Mistake{Err: fmt.Errorf(format, args...)}
}
