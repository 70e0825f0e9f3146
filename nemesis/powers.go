package nemesis

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// lacks says, for each optional interface that faults use, what a cluster without it cannot do and where that works.
var lacks = map[reflect.Type]string{
	reflect.TypeFor[harness.Killer]():        "its nodes cannot be killed and restarted",
	reflect.TypeFor[harness.Pauser]():        "its nodes cannot be paused",
	reflect.TypeFor[harness.Stopper]():       "its nodes cannot be shut down gracefully; " + worksWhenIsolated,
	reflect.TypeFor[harness.DiskWiper]():     "its disks cannot be erased; " + worksWhenIsolated,
	reflect.TypeFor[harness.DiskFiller]():    "its disks cannot be filled; " + worksWhenIsolated,
	reflect.TypeFor[harness.DiskForgetter](): "its disks cannot simulate a power loss; " + worksOnLinuxNodes + ", or " + simulatedServer,
	reflect.TypeFor[harness.DiskDamager]():   "its files cannot be damaged; " + worksOnLinuxNodes + ", or " + simulatedServer,
	reflect.TypeFor[harness.DiskFailer]():    "its disks cannot return errors; " + worksOnLinuxNodes + ", or " + simulatedServer,
	reflect.TypeFor[harness.DiskHanger]():    "its disk writes cannot be blocked; " + worksWhenIsolated,
	reflect.TypeFor[harness.ResourceLimiter](): "its CPU and memory cannot be limited; " + worksOnLinuxNodes +
		", or, for CPU only, " + simulatedServer,
	reflect.TypeFor[harness.ClockShifter]():   "its clocks cannot be skewed; " + worksWhenIsolated,
	reflect.TypeFor[harness.MovableNode]():    "its nodes have no IP addresses of their own that could change; " + worksOnLinuxNodes + ", or " + simulatedServer,
	reflect.TypeFor[harness.Divisible]():      "its nodes have no separate processes; " + worksOnLinuxNodes,
	reflect.TypeFor[harness.Staller]():        "its goroutines cannot be stalled; this fault needs " + simulatedServer,
	reflect.TypeFor[harness.Breakpointer]():   "its nodes cannot be stopped at a call site; this fault needs " + simulatedServer,
	reflect.TypeFor[harness.Network]():        "its network cannot be partitioned",
	reflect.TypeFor[harness.Refuser]():        "its network cannot refuse connections; " + worksWhenIsolated,
	reflect.TypeFor[harness.ClientNetwork]():  "its clients cannot be disconnected; " + worksWhenIsolated,
	reflect.TypeFor[harness.ResponseCutter](): "its responses to clients cannot be dropped; " + worksWhenIsolated,
	reflect.TypeFor[harness.Shaper]():         "its network cannot delay, drop or reset traffic",
	reflect.TypeFor[disconnect.Network]():     "its connections cannot be ended during a response; " + worksOnLinuxNodes + ", or " + simulatedServer,
	reflect.TypeFor[harness.Members]():        "its membership cannot be changed; this fault needs etcd, NATS, or raft in the containers or simulation runtime",
	reflect.TypeFor[harness.Administrable]():  lacksAdmin,
	reflect.TypeFor[harness.Upgrader]():       "its nodes have only one version",
	reflect.TypeFor[harness.Leaders]():        "it does not report a leader",
}

const (
	worksWhenIsolated = "this fault needs the containers, native or simulation runtime"
	worksOnLinuxNodes = "this fault needs the containers or native runtime"
	simulatedServer   = "a simulated server (the simulation runtime with a real datastore or your own server)"
)

// unsupported returns the error of Supports for a fault and a reason, or nil if there is no reason.
func unsupported(fault string, reason error) error {
	if reason == nil {
		return nil
	}
	return fmt.Errorf("the cluster does not support the fault %q: %w", fault, reason)
}

// need returns an error if a cluster or node does not implement the interface P that the fault needs.
func need[P any](fault string, clusterOrNode any) error {
	if _, ok := clusterOrNode.(P); !ok {
		return unsupported(fault, errors.New(lacks[reflect.TypeFor[P]()]))
	}
	return nil
}

// requirement is an optional interface that a fault needs and that some built-in runtime lacks. The fault declares it once, so
// that its Supports and [CheckPrototype] cannot disagree.
type requirement struct {
	checkCluster   func(fault string, cluster harness.Cluster) error
	checkPrototype func(fault string, p harness.Prototype) error
}

// restrictedFault is a fault that not every built-in runtime supports.
type restrictedFault interface {
	harness.Fault
	requirement() requirement
}

// clusterRequirement requires the cluster to implement P.
func clusterRequirement[P any]() requirement {
	return requirement{
		checkCluster:   func(fault string, cluster harness.Cluster) error { return need[P](fault, cluster) },
		checkPrototype: func(fault string, p harness.Prototype) error { return need[P](fault, p.Cluster) },
	}
}

// nodeRequirement requires every node to implement P. If able is not nil, it must also accept every node. A prototype's
// methods must not be called, so able applies only to a running cluster.
func nodeRequirement[P any](able func(P) error) requirement {
	return requirement{
		checkCluster: func(fault string, cluster harness.Cluster) error {
			if err := needNodes[P](fault, cluster); err != nil || able == nil {
				return err
			}

			for _, n := range cluster.Nodes() {
				if err := able(n.(P)); err != nil {
					return unsupported(fault, fmt.Errorf("%s: %w", n.Name(), err))
				}
			}
			return nil
		},
		checkPrototype: func(fault string, p harness.Prototype) error { return need[P](fault, p.Node) },
	}
}

// checkRequirement returns an error if the cluster does not meet the fault's requirement.
func checkRequirement(fault restrictedFault, cluster harness.Cluster) error {
	return fault.requirement().checkCluster(fault.Name(), cluster)
}

// CheckPrototype returns an error if no cluster with the types of the prototype supports the fault. It checks only the
// interfaces that some built-in runtime lacks, so even if it returns nil, the fault's Supports may reject the running cluster.
func CheckPrototype(fault harness.Fault, p harness.Prototype) error {
	restricted, ok := fault.(restrictedFault)
	if !ok {
		return nil
	}
	return restricted.requirement().checkPrototype(fault.Name(), p)
}

// needNodes returns an error if a node does not implement the interface P that the fault needs.
func needNodes[P any](fault string, cluster harness.Cluster) error {
	nodes := cluster.Nodes()
	if len(nodes) == 0 {
		return unsupported(fault, errors.New("the cluster has no nodes"))
	}
	for _, n := range nodes {
		if err := need[P](fault, n); err != nil {
			return err
		}
	}
	return nil
}

// needLeader returns an error if the cluster cannot say which node leads.
func needLeader(fault string, cluster harness.Cluster) error {
	if roles := rolesOf(cluster); len(roles) > 0 {
		if err := checkTargets(Leader, roles); err != nil {
			return unsupported(fault, err)
		}
	}
	if err := need[harness.Leaders](fault, cluster); err != nil {
		return advice.Error{Err: err, Do: withoutLeader}
	}
	return nil
}

// withoutLeader is the advice for a fault on the leader of a cluster that reports none. Each line fits in 80 columns.
const withoutLeader = `select nodes with "one", "minority" or a name such as "n1"
         or, for your own server, add "leader:" to the plan (or --leader)
         with a request or command that names the leader`

// needSize returns an error if the cluster has fewer nodes than the fault needs.
func needSize(fault string, least int, cluster harness.Cluster) error {
	if n := len(cluster.Nodes()); n < least {
		return unsupported(fault, fmt.Errorf("the cluster has %s, but the fault needs at least %d", prose.Counted(n, "node"), least))
	}
	return nil
}

// needNamed returns an error if the fault names a node that the cluster does not have, or the same node twice.
func needNamed(fault string, names []string, cluster harness.Cluster) error {
	all := nodeNames(cluster)
	for i, name := range names {
		if !slices.Contains(all, name) {
			return unsupported(fault, fmt.Errorf("unknown node %q (the nodes are %s)", name, strings.Join(all, " ")))
		}
		if slices.Contains(names[:i], name) {
			return unsupported(fault, fmt.Errorf("node %s is listed twice", name))
		}
	}
	return nil
}

func nodeNames(cluster harness.Cluster) []string { return names(cluster.Nodes()) }
