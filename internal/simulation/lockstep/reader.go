//go:build linux && (amd64 || arm64)

package lockstep

import (
	"errors"
	"io"
	"net"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// connReader passes the input of one connection to the node.
type connReader struct {
	server *server
	id     uint64
	socket *socket
	opened time.Time

	// lateBy is how late the connection starts on its backlog after the pause that ended at lateAfter.
	lateBy    time.Duration
	lateAfter time.Time
}

func (r *connReader) run() {
	conn := r.socket.conn
	data, err := conn.Next()
	for r.pass(data, err) {
		data, err = conn.Next()
	}

	// A peer that has closed its socket answers the next write with a reset.
	if errors.Is(err, io.EOF) {
		r.pass(nil, conn.AwaitWriteError())
	}
}

// pass delivers the result of a read, and reports whether to read again.
func (r *connReader) pass(data []byte, err error) bool {
	s := r.server
	defer s.machine.host.lock()()
	if errors.Is(err, net.ErrClosed) || !r.awaitTurn() {
		return false
	}

	switch {
	case err == nil:
		s.deliver(wire.Frame{Kind: wire.Data, ID: r.id, Data: data})
	case errors.Is(err, io.EOF):
		s.deliver(wire.Frame{Kind: wire.Shutdown, ID: r.id})
	default:
		s.sockets.fail(r.id, err, syscall.ECONNRESET)
	}
	if err != nil && r.socket.onEnd != nil {
		r.socket.onEnd()
	}
	return err == nil
}

// awaitTurn waits until the node takes more input from the connection, and reports whether the socket is still open.
func (r *connReader) awaitTurn() bool {
	s := r.server
	for s.sockets.open[r.id] == r.socket {
		if s.paused || r.socket.throttled || s.inputIsFull() {
			s.changed.Wait()
			continue
		}

		delay := r.backlogDelay()
		if delay <= 0 {
			delay = r.socket.conn.Deliver()
		}
		if delay <= 0 {
			return true
		}
		s.sleep(delay)
	}
	return false
}

// pause is a period in which a process was frozen.
type pause struct {
	began, ended time.Time
	// catchUp is how long the process then takes to read what has arrived on one connection meanwhile.
	catchUp time.Duration
}

var catchUpTimes = []time.Duration{2 * time.Millisecond, 50 * time.Millisecond, 100 * time.Millisecond, 200 * time.Millisecond}

// backlogDelay returns how much longer the chunk that was just read must wait, if it arrived during the last pause.
//
// A real process that resumes does not see all its sockets at once. Its threads work through the backlog of each connection in order,
// but they start at different times. So the pause is replayed at high speed, and each connection is late by a random time; only those in
// the accept queue start at once. That lets a server handle an old acknowledgment after a new request, but before the message that would
// tell it how much it has missed.
func (r *connReader) backlogDelay() time.Duration {
	p := r.server.lastPause
	if !r.opened.Before(p.began) {
		return 0
	}
	arrived := r.socket.conn.LastArrival()
	if !arrived.After(p.began) || !arrived.Before(p.ended) {
		return 0
	}

	if !r.lateAfter.Equal(p.ended) {
		r.lateAfter = p.ended
		r.lateBy = time.Duration(r.server.machine.rng.Int64N(int64(p.catchUp)))
	}
	progress := float64(arrived.Sub(p.began)) / float64(p.ended.Sub(p.began))
	return time.Until(p.ended.Add(r.lateBy + time.Duration(progress*float64(p.catchUp))))
}
