//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
)

// sockets connects the sockets of a server to the simulated network.
type sockets struct {
	server *server
	open   map[uint64]*socket
	lastID uint64 // of an accepted connection
}

// socket is a listener, a port for datagrams, or a connection.
type socket struct {
	close     func()
	listensOn int          // the port of a TCP listener
	conn      *simnet.Conn // nil unless it is an established connection
	throttled bool         // the node's receive buffer is full
	onEnd     func()       // called with the host's lock held when its input has ended; may be nil
}

// transmit carries out the network operations of the last step.
func (t *sockets) transmit() {
	m := t.server.machine
	for frame := range frames(&m.shared.Output) {
		switch frame.Kind {
		case wire.Listen:
			t.listen(frame.ID, int(frame.A))
		case wire.ListenPacket:
			t.listenPacket(frame.ID, int(frame.A))
		case wire.Dial:
			t.dial(frame.ID, t.fromEndpoint(frame.A), int(frame.B), timeoutsIn(frame))
		case wire.Packet:
			if to := t.fromEndpoint(frame.A); to.Host != "" {
				m.network.SendPacket(int(frame.B), to, frame.Data)
			}
		case wire.Unreachable:
			m.network.RejectPacket(int(frame.B), t.fromEndpoint(frame.A))
		case wire.Close:
			t.close(frame.ID, frame.A == 1)
		case wire.Data, wire.Shutdown, wire.Blocked, wire.Throttle, wire.SetTimeouts:
			if s := t.open[frame.ID]; s != nil && s.conn != nil {
				t.useConnection(s, frame)
			}
		default:
		}
	}
}

func (t *sockets) useConnection(s *socket, frame wire.Frame) {
	switch frame.Kind {
	case wire.Data:
		if _, err := s.conn.Write(frame.Data); err != nil {
			t.fail(frame.ID, err, syscall.EPIPE)
		}
	case wire.Shutdown:
		_ = s.conn.CloseWrite() // the reader reports a broken connection
	case wire.Blocked:
		go t.grantRoom(frame.ID, s.conn)
	case wire.SetTimeouts:
		s.conn.SetTimeouts(timeoutsIn(frame))
	case wire.Throttle:
		s.throttled = frame.A == 1
		t.server.changed.Broadcast()
	default:
	}
}

func timeoutsIn(frame wire.Frame) simnet.Timeouts {
	t := wire.Value[wire.Timeouts](frame.Data)
	keepAlive := simnet.KeepAlive{Idle: time.Duration(t.Idle), Interval: time.Duration(t.Interval), Probes: int(t.Probes)}
	return simnet.Timeouts{User: time.Duration(t.User), KeepAlive: keepAlive}
}

// fail tells the node about an error, with its errno if it has one.
func (t *sockets) fail(id uint64, err error, errno syscall.Errno) {
	errors.As(err, &errno)
	t.server.deliver(wire.Frame{Kind: wire.Failed, ID: id, A: int64(errno)})
}

func (t *sockets) close(id uint64, reset bool) {
	s := t.open[id]
	delete(t.open, id)
	switch {
	case s == nil:
	case reset && s.conn != nil:
		s.conn.Reset()
	default:
		s.close()
	}

	if s != nil && s.throttled {
		t.server.changed.Broadcast()
	}
}

func (t *sockets) closeAll() {
	for _, id := range slices.Sorted(maps.Keys(t.open)) {
		t.close(id, false)
	}
}

// listen opens a port for all sockets of the node that share it. It fails only if the node's router has the port.
func (t *sockets) listen(id uint64, port int) {
	listener, err := t.server.machine.network.Listen(port)
	if err != nil {
		return
	}

	t.open[id] = &socket{close: func() { _ = listener.Close() }, listensOn: port}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			t.accepted(id, conn.(*simnet.Conn))
		}
	}()
}

// ListeningPorts returns the TCP ports at which other nodes can connect to a node, in any order.
func (h *host) ListeningPorts(node string) (ports []int) {
	defer h.lock()()
	server := h.machine(node).server()
	if server == nil {
		return nil
	}
	for _, s := range server.sockets.open {
		if s.listensOn != 0 {
			ports = append(ports, s.listensOn)
		}
	}
	return ports
}

func (t *sockets) accepted(listener uint64, conn *simnet.Conn) {
	defer t.server.machine.host.lock()()
	if t.server.gone {
		conn.Reset()
		return
	}

	t.lastID += 2
	from := t.toEndpoint(conn.RemoteAddr().(simnet.Addr))
	t.server.deliver(wire.Frame{Kind: wire.Accepted, ID: listener, A: int64(t.lastID), B: from})
	t.attach(t.lastID, conn)
}

func (t *sockets) dial(id uint64, to simnet.Addr, fromPort int, timeouts simnet.Timeouts) {
	if to.Host == "" {
		t.fail(id, nil, syscall.EHOSTUNREACH)
		return
	}

	ctx, cancel := context.WithCancel(context.Background())
	t.open[id] = &socket{close: cancel}
	go func() {
		defer cancel()
		conn, err := t.server.machine.network.Dial(ctx, to.Host, to.Port, fromPort, timeouts)

		defer t.server.machine.host.lock()()
		switch abandoned := t.open[id] == nil; {
		case abandoned && err == nil:
			conn.Reset()
		case abandoned:
		case err != nil:
			t.fail(id, err, syscall.EHOSTUNREACH)
		default:
			t.server.deliver(wire.Frame{Kind: wire.Connected, ID: id})
			t.attach(id, conn)
		}
	}()
}

// adopt passes an established connection to the node, and returns its ID.
func (t *sockets) adopt(conn *simnet.Conn) uint64 {
	t.lastID += 2
	t.attach(t.lastID, conn)
	return t.lastID
}

// attach starts to pass on what arrives on a connection.
func (t *sockets) attach(id uint64, conn *simnet.Conn) {
	s := &socket{conn: conn, close: func() { _ = conn.Close() }}
	t.open[id] = s

	reader := &connReader{server: t.server, id: id, socket: s, opened: time.Now()}
	go reader.run()
}

// grantRoom waits until the peer has read some of what the node has sent.
func (t *sockets) grantRoom(id uint64, conn *simnet.Conn) {
	room, err := conn.AwaitRoom(wire.Window, wire.Window/4)

	defer t.server.machine.host.lock()()
	switch {
	case err == nil:
		t.server.deliver(wire.Frame{Kind: wire.Room, ID: id, A: int64(room)})
	case t.open[id] != nil:
		t.fail(id, err, syscall.EPIPE)
	}
}

func (t *sockets) listenPacket(id uint64, port int) {
	listener, err := t.server.machine.network.ListenPacket(port, func(p simnet.Packet) {
		defer t.server.machine.host.lock()()
		frame := wire.Frame{Kind: wire.Packet, ID: id, A: t.toEndpoint(p.From), Data: p.Data}
		if p.IsRejection {
			frame.Kind = wire.Unreachable
		}
		if !t.server.inputIsFull() {
			t.server.deliver(frame)
		}
	})
	if err == nil {
		t.open[id] = &socket{close: func() { _ = listener.Close() }}
	}
}

func toWireIP(ip netip.Addr) wire.IP {
	bytes := ip.As4()
	return wire.IP(binary.BigEndian.Uint32(bytes[:]))
}

func (t *sockets) toEndpoint(address simnet.Addr) int64 {
	return wire.Endpoint(toWireIP(t.server.machine.host.addressOf(address.Host)), uint16(address.Port))
}

// fromEndpoint returns an address whose Host is "" if no node has the IP address.
func (t *sockets) fromEndpoint(endpoint int64) simnet.Addr {
	ip, port := wire.SplitEndpoint(endpoint)
	var bytes [4]byte
	binary.BigEndian.PutUint32(bytes[:], uint32(ip))
	return simnet.Addr{Host: t.server.machine.host.nameOf(netip.AddrFrom4(bytes)), Port: int(port)}
}
