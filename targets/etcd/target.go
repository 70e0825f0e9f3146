package etcd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	image      = "gcr.io/etcd-development/etcd:v3.6.14"
	clientPort = 2379
	peerPort   = "2380"
	data       = "/data"
	memory     = 512 << 20
	askLimit   = 2 * time.Second // for one request to one node
	guarantees = "https://etcd.io/docs/v3.6/learning/api_guarantees/"
	lockNotes  = "https://etcd.io/docs/v3.6/learning/why/#notes-on-the-usage-of-lock-and-lease"
)

// mainPackage is the server's source since version 3.5.
const mainPackage = "go.etcd.io/etcd/server/v3"

// Targets returns etcd in its settings.
func Targets() []harness.Target {
	// etcd denies that a lease alone is mutually exclusive, and tells users to check revisions as fencing tokens.
	promises := []harness.Guarantee{harness.Linearizable, harness.StrictSerializable, harness.Fencing, harness.Expires, harness.OrderedLog}
	splitLocks := map[string]string{"split lock": lockNotes}

	driver := spec()
	driver.Dial = asShipped
	local := spec(clientv3.WithSerializable())
	return []harness.Target{
		containers.Target{Title: "etcd", Spec: spec(), Native: true, Package: mainPackage, Failover: failover, Doc: harness.About{
			Summary:     "linearizable reads (the default)",
			Promises:    promises,
			Source:      guarantees + " " + lockNotes,
			Documented:  splitLocks,
			Settings:    settings(),
			Overrides:   presets,
			Client:      (*Client)(nil),
			Quorum:      true,
			Recommended: harness.Recommendation{Workload: "register", Nemesis: "partition,pause,kill"},

			LabelMessages: newLabeler,
		}},
		containers.Target{Title: "etcd/serializable", Spec: local, Native: true, Package: mainPackage, Failover: failover, Doc: harness.About{
			Summary:    "reads from each node's local state",
			Promises:   []harness.Guarantee{harness.LinearizableWrites, harness.Serializable, harness.Durable, harness.DefiniteErrors, harness.OrderedLog},
			Source:     guarantees,
			Documented: map[string]string{"stale read": guarantees, "split lock": lockNotes},
			Settings:   settings(),
			Overrides:  presets,
			Client:     (*Client)(nil),
			Quorum:     true,
			Recommended: harness.Recommendation{
				Workload: "register", Nemesis: "partition:leader",
				Duration: longCut, Interval: longInterval, OpTimeout: writeTimeout,
			},

			LabelMessages: newLabeler,
		}},
		containers.Target{Title: "etcd/driver", Spec: driver, Native: true, Package: mainPackage, Failover: failover, Doc: harness.About{
			Summary:     "clientv3 defaults: all nodes, retries",
			Promises:    promises,
			Source:      guarantees + " " + lockNotes,
			Documented:  splitLocks,
			Settings:    settings(),
			Overrides:   presets,
			Client:      (*Client)(nil),
			Quorum:      true,
			Recommended: harness.Recommendation{Workload: "register", Nemesis: "partition,pause,kill", OpTimeout: time.Second},

			LabelMessages: newLabeler,
		}},
	}
}

// After a cut, the other nodes need one to two seconds to elect a leader. The cut lasts longer, so that the old
// leader can serve stale reads. Clients give up writes early, to go on reading.
const (
	longCut      = 5 * time.Second
	longInterval = 8 * time.Second
	writeTimeout = 500 * time.Millisecond
)

// spec describes a node. The options apply to the clients' reads.
func spec(reads ...clientv3.OpOption) nodes.Spec {
	return nodes.Spec{
		Image:       image,
		Processes:   processes,
		CheckOption: checkOption,
		Ports:       []int{clientPort},
		Data:        data,
		Memory:      memory,
		CannotWipe: "an etcd member cannot restart with an empty disk (\"has already been bootstrapped\"); " +
			"use the leave fault to remove the member and add it again",
		Ready:   ready,
		Leader:  leader,
		Current: current,
		Version: version,
		Clock:   clock,
		Remove:  remove,
		Add:     add,
		Listed:  listed,
		Admin:   adminCommands(),
		Dial: func(_ context.Context, n *nodes.Node) (harness.Client, error) {
			return newClient(port(n), reads...)
		},
	}
}

// Protocol is how to talk to any server that speaks the protocol of etcd.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "etcd", Port: clientPort, Client: (*Client)(nil), Spec: func(nodes.Access) nodes.Spec {
		return nodes.Spec{
			Ready: ready, Leader: leader, LeaderOptional: true, Dial: spec().Dial, Clock: clock, Admin: adminCommands(),
			Version: func(ctx context.Context, n *nodes.Node) (string, string, error) {
				name, number, _ := version(ctx, n) // others than etcd may lack the request
				return name, number, nil
			},
		}
	}}
}

// port returns a dialer for the node's client port.
func port(n *nodes.Node) nodes.Dialer { return portFor(n, "h2") }

func portFor(n *nodes.Node, protocol string) nodes.Dialer {
	return n.SecurePort(n.Cluster().Ports()[0], protocol)
}

// ask makes a request to one node over a new connection.
func ask(ctx context.Context, dial func(context.Context) (net.Conn, error),
	question func(context.Context, *clientv3.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	client, err := newClient(dial)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	return question(ctx, client.etcd)
}

// statusOf returns the status of a node. This needs no leader.
func statusOf(ctx context.Context, n *nodes.Node) (answer *pb.StatusResponse, err error) {
	err = ask(ctx, port(n), func(ctx context.Context, etcd *clientv3.Client) error {
		answer, err = pb.NewMaintenanceClient(etcd.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
		return err
	})
	return answer, err
}

// ready makes a linearizable read. It succeeds if the node has caught up and a majority follows a leader.
func ready(ctx context.Context, n *nodes.Node) error {
	return ask(ctx, port(n), func(ctx context.Context, etcd *clientv3.Client) error {
		_, err := etcd.Get(ctx, "health")
		return err
	})
}

// leader returns the leader that a node follows.
func leader(ctx context.Context, n *nodes.Node) (name string, err error) {
	err = ask(ctx, port(n), func(ctx context.Context, etcd *clientv3.Client) error {
		status, err := pb.NewMaintenanceClient(etcd.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
		if err != nil || status.Leader == 0 {
			return err
		}
		members, err := etcd.MemberList(ctx, clientv3.WithSerializable())
		if err != nil {
			return err
		}
		for _, m := range members.Members {
			if m.ID == status.Leader {
				name = n.Cluster().NameOf(nameOf(m))
			}
		}
		return nil
	})
	return name, err
}

// current returns nil if all nodes are at the same revision. It does not compare their applied indexes, because a node that has just
// installed a snapshot reports its earlier index until it applies another entry.
func current(ctx context.Context, c *nodes.Cluster) error {
	var first *pb.StatusResponse
	var errs []error
	for _, n := range c.Members() {
		here, err := statusOf(ctx, n)
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("%s: %w", n.Name(), err))
		case first == nil:
			first = here
		case here.Header.Revision != first.Header.Revision:
			errs = append(errs, fmt.Errorf("the nodes have not converged: %s has applied index %d (revision %d), "+
				"but another node has index %d (revision %d)", n.Name(),
				here.RaftAppliedIndex, here.Header.Revision, first.RaftAppliedIndex, first.Header.Revision))
		}
	}
	return errors.Join(errs...)
}

func version(ctx context.Context, n *nodes.Node) (name, version string, err error) {
	answer, err := statusOf(ctx, n)
	if err != nil {
		return "", "", err
	}
	return "etcd", answer.Version, nil
}

func clock(ctx context.Context, n *nodes.Node) (time.Time, error) {
	return nodes.DateOf(ctx, portFor(n, "http/1.1"), "/version")
}
