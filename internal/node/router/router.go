// Package router forwards connections to a cluster's leader, like an HAProxy instance that runs next to an application, or to a node
// that the client names. It is compiled into cmd/capsize-node, so it imports no other capsize package.
package router

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

// Service is the name of [Serve] as a service.
const Service = "router"

// The ports of a router in a node.
const (
	Port        = 7072 // for clients
	ControlPort = 7073 // for [Tell] and [Tunnel]
)

const (
	dialLimit   = 500 * time.Millisecond // for a connection to a server
	longestName = 64
)

// Serve is the router of a node, as a local.Service. Its arguments are the port of the servers and the names of the
// nodes, each of which may have a port of its own after a colon. It connects to nothing else.
func Serve(ctx context.Context, args []string, ready func(address string)) error {
	if len(args) < 2 {
		return errors.New("expected a port and the node names as arguments")
	}
	clients, err := net.Listen("tcp", fmt.Sprint(":", Port))
	if err != nil {
		return err
	}
	control, err := net.Listen("tcp", fmt.Sprint(":", ControlPort))
	if err != nil {
		return errors.Join(err, clients.Close())
	}
	ready(clients.Addr().String())
	return new(Router).Run(ctx, clients, control, args)
}

// Run is [Serve] with listeners for [Port] and [ControlPort].
func (r *Router) Run(ctx context.Context, clients, control net.Listener, args []string) error {
	ended := make(chan error, 2)
	go func() { ended <- r.Forward(ctx, clients) }()
	go func() { ended <- accept(ctx, control, func(conn net.Conn) { r.control(ctx, conn, args[0], args[1:]) }) }()
	return <-ended
}

// control serves the request of [Tell] or [Tunnel], which must name one of the nodes.
func (r *Router) control(ctx context.Context, conn net.Conn, port string, nodes []string) {
	request, err := readLine(conn, longestName)
	name, isTunnel := strings.CutPrefix(request, tunnelPrefix)
	at := slices.IndexFunc(nodes, func(node string) bool { return node == name || strings.HasPrefix(node, name+":") })
	if err != nil || at < 0 {
		return
	}

	address := nodes[at]
	if address == name {
		address = net.JoinHostPort(name, port)
	}
	if isTunnel {
		r.tunnel(ctx, conn, address)
		return
	}
	r.Follow(address)
	_, _ = fmt.Fprintln(conn)
}

// Tell names the leader on a connection to [ControlPort], waits until the router follows it, and closes the connection.
func Tell(ctx context.Context, conn net.Conn, leader string) error {
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if _, err := fmt.Fprintln(conn, leader); err != nil {
		return err
	}
	_, err := conn.Read(make([]byte, 1))
	return err
}

// Router forwards connections to one address. The zero value has none.
type Router struct {
	// Refuse tells a client why its connection is not forwarded, before that is closed. It may be nil.
	Refuse func(client net.Conn, why error)
	// Dial connects to a server. If it is nil, package net does.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Log receives a line for each change of the leader. If it is nil, the standard output does.
	Log io.Writer

	mu      sync.Mutex
	address string
	term    context.Context // ends when the address changes
	endTerm context.CancelFunc
}

// Follow sets the address, and closes the connections that are forwarded to another.
func (r *Router) Follow(address string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if address == r.address {
		return
	}
	log := cmp.Or[io.Writer](r.Log, os.Stdout)
	_, _ = fmt.Fprintf(log, "%s the leader changed to %q (was %q)\n", time.Now().UTC().Format(time.RFC3339Nano), address, r.address)
	if r.endTerm != nil {
		r.endTerm()
	}
	r.address = address
	r.term, r.endTerm = context.WithCancel(context.Background())
}

// Forward serves clients until ctx ends.
func (r *Router) Forward(ctx context.Context, clients net.Listener) error {
	return accept(ctx, clients, func(client net.Conn) {
		if err := r.forward(ctx, client); err != nil && r.Refuse != nil {
			r.Refuse(client, err)
		}
	})
}

// forward returns an error if it could not reach the leader.
func (r *Router) forward(ctx context.Context, client net.Conn) error {
	r.mu.Lock()
	address, term := r.address, r.term
	r.mu.Unlock()
	if address == "" {
		return errors.New("this node has not learned of a leader yet")
	}
	server, err := r.dial(ctx, address)
	if err != nil {
		return err
	}
	defer context.AfterFunc(term, func() { _ = server.Close() })()
	relay(client, server)
	return nil
}

// relay copies data in both directions until either side ends. The caller must close the client afterwards.
func relay(client, server net.Conn) {
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

func (r *Router) dial(ctx context.Context, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialLimit)
	defer cancel()
	if r.Dial != nil {
		return r.Dial(ctx, "tcp", address)
	}
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

// accept serves each connection in a goroutine until ctx ends, and closes it afterwards.
func accept(ctx context.Context, listener net.Listener, serve func(net.Conn)) error {
	defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
	for {
		conn, err := listener.Accept()
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return err
		}
		go func() {
			defer func() { _ = conn.Close() }()
			defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
			serve(conn)
		}()
	}
}
