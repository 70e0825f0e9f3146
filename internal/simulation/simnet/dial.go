package simnet

import (
	"context"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// The range of automatic ports, which is Linux's default.
const (
	firstAutomaticPort = 32768
	automaticPorts     = 28232
)

var errRefused = os.NewSyscallError("connect", syscall.ECONNREFUSED)

// Dial connects a client to a port of a node. A refusal wraps syscall.ECONNREFUSED.
func (n *Network) Dial(ctx context.Context, host string, port int) (*Conn, error) {
	return n.dial(ctx, nil, Addr{Host: Clients}, Addr{host, port}, GoTimeouts)
}

// Dial connects to a port of a node. If fromPort is 0, the local port is chosen automatically. A refusal wraps syscall.ECONNREFUSED.
func (h *Host) Dial(ctx context.Context, host string, port, fromPort int, timeouts Timeouts) (*Conn, error) {
	return h.network.dial(ctx, h, Addr{h.name, fromPort}, Addr{host, port}, timeouts)
}

// dial connects a host, or a client if h is nil.
func (n *Network) dial(ctx context.Context, h *Host, from, to Addr, timeouts Timeouts) (*Conn, error) {
	fail := func(err error) (*Conn, error) { return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: to, Err: err} }
	n.mu.Lock()
	defer n.mu.Unlock()
	h.awaitResume()

	there := n.link(from.Host, to.Host)
	back := n.link(to.Host, from.Host)
	switch {
	case there == nil || to.Host == Clients:
		return fail(&net.DNSError{Err: "no such host", Name: to.Host, IsNotFound: true})
	case h != nil && (h.crashed || h.isOff):
		return fail(net.ErrClosed)
	case there.refusing() || back.refusing():
		there.traffic.Held += headerSize
		return fail(errRefused)
	}

	if from.Port == 0 {
		n.dials++
		from.Port = firstAutomaticPort + n.dials%automaticPorts
	}
	c := n.newConn(there, from, to)
	c.host = h
	c.peer = n.newConn(back, to, from)
	c.peer.peer = c
	c.peer.accepting = true
	c.setTimeouts(timeouts)

	if err := c.handshake(ctx); err != nil {
		return fail(err)
	}
	return c, nil
}

func (n *Network) newConn(out *link, local, remote Addr) *Conn {
	c := &Conn{network: n, local: local, remote: remote, lastHeard: time.Now()}
	c.readable.L = &n.mu
	c.writable.L = &n.mu
	c.out = stream{link: out, sender: c}
	out.streams = append(out.streams, &c.out)
	return c
}

// handshake sends the connection request and waits for the response.
func (c *Conn) handshake(ctx context.Context) error {
	c.out.send(connectSegment, nil)
	stop := context.AfterFunc(ctx, func() {
		c.network.mu.Lock()
		defer c.network.mu.Unlock()
		c.readable.Broadcast()
	})
	defer stop()

	for !c.established && c.err == nil && ctx.Err() == nil {
		c.readable.Wait()
		c.host.awaitResume()
	}
	if c.established {
		return nil
	}

	if c.err == nil {
		c.out.drop() // a canceled request is not retransmitted
		c.abort(ctx.Err())
	}
	return c.err
}

// answerDial handles the arrival of the connection request at the server's end.
func (c *Conn) answerDial() {
	var l *listener
	if h := c.network.running(c.local.Host); h != nil {
		l = h.listeners[c.local.Port]
	}
	if l == nil {
		c.fail(net.ErrClosed)
		c.out.send(refuseSegment, nil)
		return
	}

	c.host = l.host
	l.backlog.push(c)
	l.changed.Broadcast()
	c.out.send(acceptSegment, nil)
}

// listener accepts connections at a port of a host.
type listener struct {
	host    *Host
	addr    Addr
	changed sync.Cond
	backlog queue[*Conn]
	closed  bool
}

// Listen listens at exactly the given port, even if it is 0. The listener's Accept returns a [*Conn]. An error wraps
// syscall.EADDRINUSE, or net.ErrClosed if the host has crashed.
func (h *Host) Listen(port int) (net.Listener, error) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	if err := h.checkBind("tcp", port, h.listeners[port] != nil); err != nil {
		return nil, err
	}

	l := &listener{host: h, addr: Addr{h.name, port}}
	l.changed.L = &h.network.mu
	h.listeners[port] = l
	return l, nil
}

func (l *listener) Addr() net.Addr { return l.addr }

func (l *listener) Accept() (net.Conn, error) {
	l.changed.L.Lock()
	defer l.changed.L.Unlock()
	for {
		l.host.awaitResume()
		switch {
		case l.closed:
			return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.addr, Err: net.ErrClosed}
		case !l.backlog.empty():
			return l.backlog.pop(), nil
		}
		l.changed.Wait()
	}
}

func (l *listener) Close() error {
	l.changed.L.Lock()
	defer l.changed.L.Unlock()
	l.close()
	return nil
}

func (l *listener) close() {
	if l.closed {
		return
	}
	l.closed = true
	for _, c := range l.backlog.all() {
		c.abort(net.ErrClosed)
	}
	l.changed.Broadcast()
	delete(l.host.listeners, l.addr.Port)
}
