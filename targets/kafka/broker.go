package kafka

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/sasl"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// broker is what a node's server has said about itself. It does not change during a run.
//
// The metadata names brokers by their IDs and by addresses that may work only outside the project, such as localhost:29092. Clients
// therefore never dial an advertised address, but the node whose broker has advertised it.
type broker struct {
	node        *nodes.Node
	id          brokerID
	address     string
	mechanism   sasl.Mechanism // nil if the listener needs no login
	*connection                // for capsize's own requests; no fault between the nodes affects it
}

// keptBroker lets a node keep its broker once that is known.
type keptBroker struct{ atomic.Pointer[broker] }

func (k *keptBroker) Close() error {
	if b := k.Load(); b != nil {
		return b.Close()
	}
	return nil
}

// listener is the port of each broker on which clients connect, with their login.
type listener nodes.Access

// brokerOn returns the broker of a node. Only the first successful call sends requests.
func (l listener) brokerOn(ctx context.Context, n *nodes.Node) (*broker, error) {
	closer, _ := n.Keep("kafka", func() (io.Closer, error) { return new(keptBroker), nil })
	kept := closer.(*keptBroker)
	if b := kept.Load(); b != nil {
		return b, nil
	}

	dial := n.SecurePort(l.Port)
	mechanism, err := negotiate(ctx, dial, product.Login{User: l.User, Password: l.Password})
	if err != nil {
		return nil, err
	}
	b := &broker{node: n, mechanism: mechanism, connection: connect(dial, mechanism)}
	err = b.identify(ctx)
	if err != nil || !kept.CompareAndSwap(nil, b) {
		_ = b.Close()
	}
	return kept.Load(), err
}

// identify finds the broker in its own metadata: by its host name, or else as the only one whose configuration it describes.
func (b *broker) identify(ctx context.Context) error {
	v, err := b.describe(ctx)
	if err != nil {
		return err
	}
	cluster := b.node.Cluster()
	ids := slices.Sorted(maps.Keys(v.addresses))
	named := slices.DeleteFunc(slices.Clone(ids), func(id brokerID) bool { return cluster.NameOf(v.addresses[id]) != b.node.Name() })
	if len(cluster.Members()) == 1 && len(ids) == 1 {
		named = ids
	}

	if len(named) == 1 {
		b.id = named[0]
	} else if b.id, _, err = b.ownConfiguration(ctx, ids); isUnauthorized(err) {
		return advice.Refuse("cannot tell which broker runs on %s: it advertises another host name, and the login may not describe its configuration",
			b.node.Name()).Tryf("choose a listener that advertises the names of the services with %s", remedy.Set("port"))
	}
	b.address = v.addresses[b.id]
	return err
}

// ownConfiguration returns which of some brokers is at the other end of the connection, and its settings.
func (c *connection) ownConfiguration(ctx context.Context, candidates []brokerID) (brokerID, record.Options, error) {
	for _, id := range candidates {
		if config, err := c.configuration(ctx, id); !errors.Is(err, kerr.InvalidRequest) {
			return id, config, err
		}
	}
	return 0, nil, errors.New("the broker has not registered with the controller")
}

// brokers has the broker of each member of a cluster, in order.
type brokers []*broker

func (l listener) brokersOf(ctx context.Context, c *nodes.Cluster) (brokers, error) {
	var all brokers
	for _, n := range c.Members() {
		b, err := l.brokerOn(ctx, n)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", n.Name(), err)
		}
		all = append(all, b)
	}
	return all, nil
}

// namesOf returns the nodes that run some brokers.
func (all brokers) namesOf(ids ...brokerID) (names []string) {
	for _, b := range all {
		if slices.Contains(ids, b.id) {
			names = append(names, b.node.Name())
		}
	}
	return names
}

// maxReplicas is the usual replication factor.
const maxReplicas = 3

// route is how a client reaches the brokers.
type route struct {
	home      brokerID // the broker beside the client
	mechanism sasl.Mechanism
	replicas  []brokerID // of a new topic, the preferred leader first
	addresses map[brokerID]string
	dialers   map[brokerID]nodes.Dialer
}

// routeFrom returns the route of a client that runs beside a node, so that a partition between the nodes affects it too.
func (all brokers) routeFrom(n *nodes.Node) route {
	r := route{addresses: map[brokerID]string{}, dialers: map[brokerID]nodes.Dialer{}}
	for _, b := range all {
		if b.node == n {
			r.home = b.id
			r.mechanism = b.mechanism
		}
		if len(r.replicas) < maxReplicas {
			r.replicas = append(r.replicas, b.id)
		}
		r.addresses[b.id] = b.address
		r.dialers[b.id] = b.node.Secure(func(ctx context.Context) (net.Conn, error) { return n.DialPeer(ctx, b.node.Name()) })
	}
	return r
}

func (r route) dial(ctx context.Context, id brokerID) (net.Conn, error) {
	dial, isMember := r.dialers[id]
	if !isMember {
		return nil, harness.NotApplied(fmt.Errorf("broker %d is not a member of this cluster", id))
	}
	return dial(ctx)
}

// dialAddress connects to the broker that advertises an address.
func (r route) dialAddress(ctx context.Context, address string) (net.Conn, error) {
	for id, advertised := range r.addresses {
		if advertised == address {
			return r.dial(ctx, id)
		}
	}
	return nil, harness.NotApplied(fmt.Errorf("no member of this cluster advertises %s", address))
}
