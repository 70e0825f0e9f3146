package etcd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	image      = "gcr.io/etcd-development/etcd:v3.6.14"
	clientPort = 2379
	peerPort   = "2380"
	data       = datastore.Data
	memory     = 512 << 20
	askLimit   = 2 * time.Second // for one request to one node
)

// mainPackage is the server's source since version 3.5.
const mainPackage = "go.etcd.io/etcd/server/v3"

// Targets returns etcd in its settings.
func Targets() []harness.Target {
	usual := layout("etcd", "linearizable reads (the default)", nil)
	usual.About.Weaker = []string{"etcd/serializable"}

	serializable := layout("etcd/serializable", "reads from each node's local state", dialSerializable)
	serializable.Syntax = syntax("client.Get(ctx, key, clientv3.WithSerializable())")
	serializable.About.Promises = []harness.Guarantee{
		harness.LinearizableWrites, harness.Serializable, harness.Durable, harness.DefiniteErrors, harness.OrderedLog,
	}
	serializable.About.Source = guarantees
	serializable.About.Documented = map[string]string{"stale read": guarantees, "split lock": lockNotes}
	serializable.About.Recommended = harness.Recommendation{
		Workload: "register", Nemesis: "partition:leader", Duration: longCut, Interval: longInterval, OpTimeout: writeTimeout,
	}

	driver := layout("etcd/driver", "clientv3 defaults: all nodes, retries", asShipped)
	driver.About.Recommended.OpTimeout = time.Second

	return datastore.Targets(Protocol(), usual, serializable, driver)
}

// After a cut, the other nodes need one to two seconds to elect a leader. The cut lasts longer, so that the old
// leader can serve stale reads. Clients give up writes early, to go on reading.
const (
	longCut      = 5 * time.Second
	longInterval = 8 * time.Second
	writeTimeout = 500 * time.Millisecond
)

// layout describes a cluster whose clients come from dial, or from the protocol if that is nil.
func layout(name, summary string, dial func(context.Context, *nodes.Node) (harness.Client, error)) datastore.Layout {
	return datastore.Layout{
		Name: name, Image: image, Memory: memory, Processes: processes, CheckOption: checkOption,
		Native: true, Package: mainPackage, Failover: failover, Syntax: syntax(),
		About: harness.About{
			Summary: summary, Settings: settings(), Overrides: presets, Quorum: true,
			Recommended: harness.Recommendation{Workload: "register", Nemesis: "partition,pause,kill"},
		},
		Adjust: func(spec *nodes.Spec) {
			spec.Current = new(server).current // no other application writes, so the revisions must be equal
			spec.Remove = remove
			spec.Add = add
			spec.Promote = promote
			spec.Listed = listed
			spec.CannotWipe += "; use the leave fault to remove the member and add it again"
			if dial != nil {
				spec.Dial = dial
			}
		},
	}
}

func dialSerializable(_ context.Context, n *nodes.Node) (harness.Client, error) {
	return new(server).client(n, clientv3.WithSerializable())
}

// port returns a dialer for the node's client port.
func port(n *nodes.Node) nodes.Dialer { return portFor(n, "h2") }

func portFor(n *nodes.Node, protocol string) nodes.Dialer {
	return n.SecurePort(n.Cluster().Ports()[0], protocol)
}

// server is how the members of a cluster are reached. The zero value does not log in.
type server struct {
	user, password string

	sessions  sync.Map // has the *session of each node, by name
	memberIDs sync.Map // has the ID that each node last reported as its own, by name
}

// client returns a client of one node.
func (s *server) client(n *nodes.Node, reads ...clientv3.OpOption) (*Client, error) {
	shared, _ := s.sessions.LoadOrStore(n.Name(), newSession(s.user, s.password))
	return newClient(port(n), shared.(*session), reads...)
}

// ask makes a request to one node over a new connection.
func (s *server) ask(ctx context.Context, n *nodes.Node, question func(context.Context, *clientv3.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	client, err := s.client(n)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	return question(ctx, client.etcd)
}

// statusOf returns the status of a node. This needs no leader.
func (s *server) statusOf(ctx context.Context, n *nodes.Node) (answer *pb.StatusResponse, err error) {
	err = s.ask(ctx, n, func(ctx context.Context, etcd *clientv3.Client) error {
		answer, err = pb.NewMaintenanceClient(etcd.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
		return err
	})
	return answer, err
}

// ready succeeds if the node has caught up and a majority follows a leader.
func (s *server) ready(ctx context.Context, n *nodes.Node) error {
	_, err := s.headerOf(ctx, n)
	return err
}

// healthKey is the key that is read to see whether a node serves. It is never written.
const healthKey = "health"

// headerOf makes a linearizable read, and returns the header of the response.
func (s *server) headerOf(ctx context.Context, n *nodes.Node) (header *pb.ResponseHeader, err error) {
	err = s.ask(ctx, n, func(ctx context.Context, etcd *clientv3.Client) error {
		response, err := etcd.Get(ctx, healthKey)
		if err != nil {
			return err
		}
		header = response.Header
		s.memberIDs.Store(n.Name(), header.GetMemberId())
		return nil
	})
	return header, err
}

// leader returns the leader that a node follows.
func (s *server) leader(ctx context.Context, n *nodes.Node) (name string, err error) {
	err = s.ask(ctx, n, func(ctx context.Context, etcd *clientv3.Client) error {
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
				name = s.nodeOf(n, m)
			}
		}
		return nil
	})
	return name, err
}

// nodeOf returns the node that runs a member of n's cluster, or "". A member may advertise an address that says nothing, such as localhost.
func (s *server) nodeOf(n *nodes.Node, m *pb.Member) string {
	c := n.Cluster()
	if name := c.NameOf(nameOf(m)); name != "" {
		return name
	}

	// The node itself comes first, because unrelated servers with the same configuration have the same ID.
	for _, candidate := range slices.Concat([]*nodes.Node{n}, c.Members()) {
		if id, isKnown := s.memberIDs.Load(candidate.Name()); isKnown && id == m.ID {
			return candidate.Name()
		}
	}
	return ""
}

// current returns nil if all nodes are at the same revision. It does not compare their applied indexes, because a node that has just
// installed a snapshot reports its earlier index until it applies another entry.
func (s *server) current(ctx context.Context, c *nodes.Cluster) error {
	var first replicaState
	var errs []error
	for _, n := range c.Members() {
		here, err := s.statusOf(ctx, n)
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("%s: %w", n.Name(), err))
		case first.node == "":
			first = replicaStateOf(n, here)
		case here.Header.Revision != first.revision:
			errs = append(errs, mismatch(first, replicaStateOf(n, here)))
		}
	}
	return errors.Join(errs...)
}

func (s *server) version(ctx context.Context, n *nodes.Node) (name, version string, err error) {
	answer, err := s.statusOf(ctx, n)
	if err != nil {
		return "", "", err
	}
	return "etcd", answer.Version, nil
}

func clock(ctx context.Context, n *nodes.Node) (time.Time, error) {
	return nodes.DateOf(ctx, portFor(n, "http/1.1"), "/version")
}
