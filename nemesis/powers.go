package nemesis

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// nodePowers and clusterPowers are the optional interfaces that faults use. If a cluster lacks one, the error lists
// those that it implements.
var (
	nodePowers = []reflect.Type{
		reflect.TypeFor[harness.Killer](), reflect.TypeFor[harness.Pauser](), reflect.TypeFor[harness.Stopper](),
		reflect.TypeFor[harness.DiskWiper](), reflect.TypeFor[harness.DiskFiller](), reflect.TypeFor[harness.DiskForgetter](),
		reflect.TypeFor[harness.DiskHanger](), reflect.TypeFor[harness.ResourceLimiter](), reflect.TypeFor[harness.ProcessInspector](),
	}
	clusterPowers = []reflect.Type{
		reflect.TypeFor[harness.Network](), reflect.TypeFor[harness.Refuser](), reflect.TypeFor[harness.ClientNetwork](),
		reflect.TypeFor[harness.Shaper](), reflect.TypeFor[harness.Members](), reflect.TypeFor[harness.Leaders](),
	}
)

// needNodes returns an error if a node does not implement the interface P that the fault needs.
func needNodes[P any](fault string, cluster harness.Cluster) error {
	nodes := cluster.Nodes()
	if len(nodes) == 0 {
		return fmt.Errorf("the cluster cannot suffer %q: it has no nodes", fault)
	}
	for _, n := range nodes {
		if _, ok := n.(P); !ok {
			return fmt.Errorf("the cluster cannot suffer %q: its nodes do not implement %v (%s implements %s)",
				fault, reflect.TypeFor[P](), n.Name(), powersOf(n, nodePowers))
		}
	}
	return nil
}

// needAble returns an error if a node does not implement the interface P that the fault needs, or says why it is not able to.
func needAble[P any](fault string, cluster harness.Cluster, able func(P) error) error {
	if err := needNodes[P](fault, cluster); err != nil {
		return err
	}
	for _, n := range cluster.Nodes() {
		if err := able(n.(P)); err != nil {
			return fmt.Errorf("the cluster cannot suffer %q: %s: %w", fault, n.Name(), err)
		}
	}
	return nil
}

// needCluster returns an error if the cluster does not implement the interface P that the fault needs.
func needCluster[P any](fault string, cluster harness.Cluster) error {
	if _, ok := cluster.(P); !ok {
		return fmt.Errorf("the cluster cannot suffer %q: it does not implement %v (it implements %s)",
			fault, reflect.TypeFor[P](), powersOf(cluster, clusterPowers))
	}
	return nil
}

func powersOf(x any, powers []reflect.Type) string {
	var has []string
	for _, p := range powers {
		if reflect.TypeOf(x).Implements(p) {
			has = append(has, p.String())
		}
	}
	if len(has) == 0 {
		return "none of the powers that faults use"
	}
	return strings.Join(has, ", ")
}

// needSize returns an error if the cluster has fewer nodes than the fault needs.
func needSize(fault string, least int, cluster harness.Cluster) error {
	if n := len(cluster.Nodes()); n < least {
		return fmt.Errorf("the cluster cannot suffer %q: it has %s, and this needs at least %d",
			fault, harness.Counted(n, "node"), least)
	}
	return nil
}

// needNamed returns an error if the fault names a node that the cluster does not have, or the same node twice.
func needNamed(fault string, names []string, cluster harness.Cluster) error {
	all := nodeNames(cluster)
	for i, name := range names {
		if !slices.Contains(all, name) {
			return fmt.Errorf("the cluster cannot suffer %q: it has no node %q (it has %s)",
				fault, name, strings.Join(all, " "))
		}
		if slices.Contains(names[:i], name) {
			return fmt.Errorf("the cluster cannot suffer %q: it names %s twice", fault, name)
		}
	}
	return nil
}

func nodeNames(cluster harness.Cluster) []string { return names(cluster.Nodes()) }
