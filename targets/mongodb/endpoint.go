package mongodb

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync/atomic"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// endpoint is where the servers of a cluster listen, and how clients use them.
type endpoint struct {
	access nodes.Access
	style  style
}

// database returns the name of the database with the tested collection. As in a connection string, that of the login also has the user.
func (e endpoint) database() string {
	if e.access.Database == "" || e.access.Database == adminDatabase {
		return "capsize"
	}
	return e.access.Database
}

// server is what capsize keeps for a node. No fault between the nodes affects its driver, which has no login.
type server struct {
	driver
	identity atomic.Pointer[identity] // nil until it has served
}

// identity is what does not change once a server has served.
type identity struct {
	set      string // "" unless it is a member of a replica set
	address  string // under which a driver knows it; it may work only on the host, as localhost:27017 does
	isRouter bool
	login    product.Login // the zero value if it needs none
}

func (e endpoint) addressOf(n *nodes.Node) string {
	return net.JoinHostPort(strings.ToLower(n.Name()), strconv.Itoa(e.access.Port))
}

func (e endpoint) serverOn(n *nodes.Node) (*server, error) {
	kept, err := n.Keep("mongodb", func() (io.Closer, error) {
		d, err := connectDirectly(e.addressOf(n), n.SecurePort(e.access.Port), product.Login{})
		return &server{driver: d}, err
	})
	if err != nil {
		return nil, err
	}
	return kept.(*server), nil
}

func (e endpoint) hello(ctx context.Context, n *nodes.Node) (state, error) {
	s, err := e.serverOn(n)
	if err != nil {
		return state{}, err
	}
	return s.hello(ctx)
}

// identify sends requests only until it has succeeded once, so it also works for a node that a fault has hit since.
func (e endpoint) identify(ctx context.Context, n *nodes.Node) (identity, error) {
	s, err := e.serverOn(n)
	if err != nil {
		return identity{}, err
	}
	if known := s.identity.Load(); known != nil {
		return *known, nil
	}

	now, err := s.hello(ctx)
	if err := cmp.Or(err, now.checkServing()); err != nil {
		return identity{}, err
	}
	needsLogin, err := s.requiresLogin(ctx)
	if err != nil {
		return identity{}, err
	}

	found := identity{set: now.Set, address: cmp.Or(strings.ToLower(now.Address), e.addressOf(n)), isRouter: now.isRouter()}
	if needsLogin {
		found.login = product.Login{User: e.access.User, Password: e.access.Password, Database: e.access.Database}
	}
	s.identity.Store(&found)
	return found, nil
}

// administer calls do with a driver for one node, which has logged in if the server is known to require that.
func (e endpoint) administer(n *nodes.Node, do func(driver) error) error {
	s, err := e.serverOn(n)
	if err != nil {
		return err
	}
	known := s.identity.Load()
	if known == nil || known.login.User == "" {
		return do(s.driver)
	}

	d, err := connectDirectly(e.addressOf(n), n.SecurePort(e.access.Port), known.login)
	if err != nil {
		return err
	}
	defer func() { _ = d.Close() }()
	return do(d)
}

// command is [driver.run] for one node.
func (e endpoint) command(ctx context.Context, n *nodes.Node, request bson.D, response any) error {
	return e.administer(n, func(d driver) error { return d.run(ctx, request, response) })
}

func (e endpoint) dial(ctx context.Context, n *nodes.Node) (harness.Client, error) {
	return e.client(ctx, n)
}

// client returns a client that runs beside a node. Without a replica set, it uses only that node's server.
func (e endpoint) client(ctx context.Context, n *nodes.Node) (*Client, error) {
	own, err := e.identify(ctx, n)
	if err != nil {
		return nil, err
	}
	peers := []*nodes.Node{n}
	if own.set != "" {
		peers = n.Cluster().Members()
	}

	servers := dialers{}
	var seeds []string
	for _, peer := range peers {
		other, err := e.identify(ctx, peer)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", peer.Name(), err)
		}
		seeds = append(seeds, other.address)
		servers[other.address] = peer.Secure(func(ctx context.Context) (net.Conn, error) { return n.DialPeer(ctx, peer.Name()) })
	}

	shared, err := n.Keep("mongodb-clients", func() (io.Closer, error) {
		chosen := e.style.apply(driverOptions(servers, seeds, own.login), n.Name())
		if own.set != "" {
			chosen.SetReplicaSet(own.set)
		}
		client, err := mongo.Connect(chosen)
		return driver{client}, err
	})
	if err != nil {
		return nil, err
	}
	return newClient(shared.(driver).Database(e.database()), e.style, own.isRouter)
}
