package nemesis

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// lacks says, for each optional interface that faults use, what a cluster without it cannot do and where that works.
var lacks = map[reflect.Type]string{
	reflect.TypeFor[harness.Killer]():          "its nodes cannot be killed and restarted",
	reflect.TypeFor[harness.Pauser]():          "its nodes cannot be paused",
	reflect.TypeFor[harness.Stopper]():         "its nodes cannot be shut down gracefully; " + worksWhenIsolated,
	reflect.TypeFor[harness.DiskWiper]():       "its disks cannot be erased; " + worksWhenIsolated,
	reflect.TypeFor[harness.DiskFiller]():      "its disks cannot be filled; " + worksWhenIsolated,
	reflect.TypeFor[harness.DiskForgetter]():   "its disks cannot simulate a power loss; " + worksOnLinuxNodes,
	reflect.TypeFor[harness.DiskHanger]():      "its disk writes cannot be blocked; that works only in the virtual runtime",
	reflect.TypeFor[harness.ResourceLimiter](): "its CPU and memory cannot be limited; " + worksOnLinuxNodes,
	reflect.TypeFor[harness.ClockShifter]():    "its clocks cannot be skewed; " + worksWhenIsolated,
	reflect.TypeFor[harness.Divisible]():       "its nodes have no separate processes; " + worksOnLinuxNodes,
	reflect.TypeFor[harness.Network]():         "its network cannot be partitioned",
	reflect.TypeFor[harness.Refuser]():         "its network cannot refuse connections; " + worksWhenIsolated,
	reflect.TypeFor[harness.ClientNetwork]():   "its clients cannot be disconnected; " + worksWhenIsolated,
	reflect.TypeFor[harness.Shaper]():          "its network cannot delay, drop or reset traffic",
	reflect.TypeFor[harness.Members]():         "its membership cannot be changed; that works for etcd, and for raft in the containers and virtual runtimes",
	reflect.TypeFor[harness.Leaders]():         "it does not report a leader; choose nodes with one, minority or a name such as n1",
}

const (
	worksWhenIsolated = "that works in the containers, native and virtual runtimes"
	worksOnLinuxNodes = "that works in the containers and native runtimes"
)

// unsupported returns the error of Supports for a fault and a reason.
func unsupported(fault string, reason error) error {
	return fmt.Errorf("the cluster does not support the fault %q: %w", fault, reason)
}

// need returns an error if a cluster or node does not implement the interface P that the fault needs.
func need[P any](fault string, clusterOrNode any) error {
	if _, ok := clusterOrNode.(P); !ok {
		return unsupported(fault, errors.New(lacks[reflect.TypeFor[P]()]))
	}
	return nil
}

// CheckPrototype returns an error if no cluster with the types of the prototype supports the fault. It knows only the faults
// that some built-in runtime lacks, so after nil the fault's Supports still decides for the running cluster.
func CheckPrototype(fault harness.Fault, p harness.Prototype) error {
	name := fault.Name()
	switch fault.(type) {
	case stop:
		return need[harness.Stopper](name, p.Node)
	case wipe:
		return need[harness.DiskWiper](name, p.Node)
	case fill:
		return need[harness.DiskFiller](name, p.Node)
	case unplug:
		return need[harness.DiskForgetter](name, p.Node)
	case hang:
		return need[harness.DiskHanger](name, p.Node)
	case squeeze:
		return need[harness.ResourceLimiter](name, p.Node)
	case clock:
		return need[harness.ClockShifter](name, p.Node)
	case onProcess:
		return need[harness.Divisible](name, p.Node)
	case refuse:
		return need[harness.Refuser](name, p.Cluster)
	case clients:
		return need[harness.ClientNetwork](name, p.Cluster)
	case leave:
		return need[harness.Members](name, p.Cluster)
	}
	return nil
}

// needNodes returns an error if a node does not implement the interface P that the fault needs.
func needNodes[P any](fault string, cluster harness.Cluster) error {
	nodes := cluster.Nodes()
	if len(nodes) == 0 {
		return unsupported(fault, errors.New("it has no nodes"))
	}
	for _, n := range nodes {
		if err := need[P](fault, n); err != nil {
			return err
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
			return unsupported(fault, fmt.Errorf("%s: %w", n.Name(), err))
		}
	}
	return nil
}

// needSize returns an error if the cluster has fewer nodes than the fault needs.
func needSize(fault string, least int, cluster harness.Cluster) error {
	if n := len(cluster.Nodes()); n < least {
		return unsupported(fault, fmt.Errorf("it has %s, and this needs at least %d", harness.Counted(n, "node"), least))
	}
	return nil
}

// needNamed returns an error if the fault names a node that the cluster does not have, or the same node twice.
func needNamed(fault string, names []string, cluster harness.Cluster) error {
	all := nodeNames(cluster)
	for i, name := range names {
		if !slices.Contains(all, name) {
			return unsupported(fault, fmt.Errorf("it has no node %q (it has %s)", name, strings.Join(all, " ")))
		}
		if slices.Contains(names[:i], name) {
			return unsupported(fault, fmt.Errorf("it names %s twice", name))
		}
	}
	return nil
}

func nodeNames(cluster harness.Cluster) []string { return names(cluster.Nodes()) }
