package datastore

import (
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Data is the directory of a node's disk in every layout.
const Data = "/data"

// Layout is one setting of a datastore, as capsize starts it.
type Layout struct {
	Name string // of the target: "etcd", "etcd/serializable"
	// About has only what differs from the family: see [product.Family.Complete]. Its Recommended does not start from the family's.
	About harness.About
	// HasOwnFaults is set if the setting exists to show the effect of its recommended faults. The others default to the standard faults.
	HasOwnFaults bool

	// Login is as whom clients log in. The servers must listen on the protocol's usual port.
	Login product.Login
	// OtherPorts are further ports to which Adjust's functions connect.
	OtherPorts []int

	// These are as in nodes.Spec.
	Image       string
	Nodes       int
	Memory      int64
	Processes   func(nodes.Member) []nodes.Process
	CheckOption func(name, value string) error

	// These are as in containers.Target.
	Native, Virtual bool
	Package         string
	Failover        func(record.Options) time.Duration
	Syntax          func(overrides []harness.Override, nodes int) []harness.Snippet

	// Adjust adds what is possible only because the layout is known, such as membership changes or a stricter probe. It may be nil.
	// All clusters of the target share the Spec, so it must replace those functions of the protocol that remember one cluster's nodes.
	Adjust func(*nodes.Spec)
}

// Also returns the layout with a further adjustment, which is applied last. Adjust must not be nil.
func (l Layout) Also(adjust func(*nodes.Spec)) Layout {
	first := l.Adjust
	l.Adjust = func(spec *nodes.Spec) {
		first(spec)
		adjust(spec)
	}
	return l
}

// Target returns the built-in target that runs the servers of a protocol in a layout. The protocol must have a Family.
func Target(p nodes.Protocol, l Layout) containers.Target {
	spec := p.Spec(nodes.Access{Port: p.Port, User: l.Login.User, Password: l.Login.Password, Database: l.Login.Database})
	spec.Image = l.Image
	spec.Nodes = l.Nodes
	spec.Memory = l.Memory
	spec.Processes = l.Processes
	spec.CheckOption = l.CheckOption
	spec.Ports = append([]int{p.Port}, l.OtherPorts...)
	spec.Data = Data
	spec.CannotWipe = p.Family.CannotWipe
	spec.LeaderOptional = false // the nodes are known to form one cluster
	if l.Adjust != nil {
		l.Adjust(&spec)
	}

	about := p.Family.Complete(l.About)
	about.Recommended.Standard = !l.HasOwnFaults
	if about.Client == nil {
		about.Client = p.Client
	}
	return containers.Target{
		Title: l.Name, Doc: about, Spec: spec,
		Native: l.Native, Virtual: l.Virtual, Package: l.Package, Failover: l.Failover, Syntax: l.Syntax,
	}
}

// Targets returns a target for each layout.
func Targets(p nodes.Protocol, layouts ...Layout) []harness.Target {
	targets := make([]harness.Target, len(layouts))
	for i, l := range layouts {
		targets[i] = Target(p, l)
	}
	return targets
}
