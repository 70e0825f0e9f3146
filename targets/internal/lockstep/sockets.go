//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"maps"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
	"github.com/capsize-dev/capsize/targets/internal/simnet"
)

// sockets connects the sockets of a server to the simulated network.
type sockets struct {
	server *server
	open   map[uint64]*socket
	lastID uint64 // of an accepted connection

	// resumes counts the pauses that have ended. catchUp is the longest delay of a connection after the last one.
	resumes int
	catchUp time.Duration
}

// socket is a listener, a port for datagrams, or a connection.
type socket struct {
	close     func()
	conn      *simnet.Conn // nil unless it is an established connection
	throttled bool         // the node's receive buffer is full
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
			t.dial(frame.ID, t.fromEndpoint(frame.A), int(frame.B))
		case wire.Packet:
			if to := t.fromEndpoint(frame.A); to.Host != "" {
				m.network.SendPacket(int(frame.B), to, frame.Data)
			}
		case wire.Close:
			t.close(frame.ID, frame.A == 1)
		case wire.Data, wire.Shutdown, wire.Blocked, wire.Throttle:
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
	case wire.Throttle:
		s.throttled = frame.A == 1
		t.server.changed.Broadcast()
	default:
	}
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

// listen fails only if another socket of the node shares the port. That one then gets all connections.
func (t *sockets) listen(id uint64, port int) {
	listener, err := t.server.machine.network.Listen(port)
	if err != nil {
		return
	}

	t.open[id] = &socket{close: func() { _ = listener.Close() }}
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

func (t *sockets) dial(id uint64, to simnet.Addr, fromPort int) {
	if to.Host == "" {
		t.fail(id, nil, syscall.EHOSTUNREACH)
		return
	}

	ctx, cancel := context.WithCancel(context.Background())
	t.open[id] = &socket{close: cancel}
	go func() {
		defer cancel()
		conn, err := t.server.machine.network.Dial(ctx, to.Host, to.Port, fromPort)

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

// attach starts to pass on what arrives on a connection.
func (t *sockets) attach(id uint64, conn *simnet.Conn) {
	s := &socket{conn: conn, close: func() { _ = conn.Close() }}
	t.open[id] = s

	go func() {
		reader := connReader{sockets: t, id: id, socket: s}
		data, err := conn.Next()
		for reader.pass(data, err) {
			data, err = conn.Next()
		}

		// A peer that has closed its socket answers the next write with a reset. There is never more room than the window, so
		// this waits for that failure.
		if errors.Is(err, io.EOF) {
			_, err = conn.AwaitRoom(wire.Window, wire.Window+1)
			reader.pass(nil, err)
		}
	}()
}

// catchUpDelays are the values of [sockets].catchUp.
var catchUpDelays = []time.Duration{200 * time.Microsecond, 2 * time.Millisecond, 20 * time.Millisecond, 50 * time.Millisecond}

// pacedChunks is how many chunks of a connection's backlog are delayed. The rest arrive together, which costs fewer steps.
const pacedChunks = 6

func (t *sockets) resume() {
	t.resumes++
	t.catchUp = catchUpDelays[t.server.machine.rng.IntN(len(catchUpDelays))]
}

// connReader passes the input of one connection to the node.
type connReader struct {
	*sockets
	id     uint64
	socket *socket

	// backlog is how many more chunks to delay after a pause, and pace is the longest delay between two of them.
	backlog int
	pace    time.Duration
}

// pass delivers the result of a read, and reports whether to read again.
func (r *connReader) pass(data []byte, err error) bool {
	defer r.server.machine.host.lock()()
	if errors.Is(err, net.ErrClosed) || !r.awaitTurn() {
		return false
	}

	switch {
	case err == nil:
		r.server.deliver(wire.Frame{Kind: wire.Data, ID: r.id, Data: data})
	case errors.Is(err, io.EOF):
		r.server.deliver(wire.Frame{Kind: wire.Shutdown, ID: r.id})
	default:
		r.fail(r.id, err, syscall.ECONNRESET)
	}
	return err == nil
}

// awaitTurn waits until the node can take more input from the connection, and reports whether the socket is still open.
//
// A real process that resumes after a pause does not see all its sockets at once: its threads work through their backlogs in any order
// and at different speeds. So each connection starts late by a random time, and then has its own pace. That lets a server handle an
// old acknowledgment after a new request, but before the message that would tell it how much it has missed.
func (r *connReader) awaitTurn() bool {
	server := r.server
	rng := server.machine.rng
	if r.backlog > 0 {
		r.backlog--
		server.sleep(time.Duration(rng.Int64N(int64(r.pace) + 1)))
	}

	for r.open[r.id] == r.socket {
		if !server.paused && !r.socket.throttled && !server.inputIsFull() {
			return true
		}

		resumes := r.resumes
		server.changed.Wait()
		if r.resumes != resumes {
			r.backlog = pacedChunks
			r.pace = r.catchUp >> rng.IntN(6)
			server.sleep(time.Duration(rng.Int64N(int64(r.catchUp))))
		}
	}
	return false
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
	listener, err := t.server.machine.network.ListenPacket(port, func(from simnet.Addr, data []byte) {
		defer t.server.machine.host.lock()()
		if !t.server.inputIsFull() {
			t.server.deliver(wire.Frame{Kind: wire.Packet, ID: id, A: t.toEndpoint(from), Data: data})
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
