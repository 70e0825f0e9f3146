package simnet

import (
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// Conn is one end of a connection. It implements net.Conn.
type Conn struct {
	network       *Network
	host          *Host // nil at a client's end, and at the server's end until the connection request arrives
	local, remote Addr
	peer          *Conn
	out           stream
	readable      sync.Cond // also signals the outcome of a dial
	writable      sync.Cond

	accepting   bool // this is the server's end
	established bool
	received    queue[chunk] // chunks that have not been read
	lastArrival time.Time
	lastNumber  uint32 // of the latest chunk that Next has returned
	unread      int    // bytes that were written here and that the peer has neither read nor discarded
	readClosed  bool   // the peer has finished sending
	writeClosed bool
	closed      bool  // at this end
	err         error // why this end is unusable

	timeouts         Timeouts
	lastHeard        time.Time // when the latest segment or acknowledgment arrived
	unansweredProbes int
	keepAliveTimer   *time.Timer
	hasVanished      bool // this end has timed out, or its host has lost power

	readDeadline  time.Time
	writeDeadline time.Time
	readers       int // that are blocked
	readTimer     *time.Timer
	readTimerDue  time.Time // zero if the timer is not set
}

// chunk is the data of one write.
type chunk struct {
	data    []byte
	arrived time.Time
	number  uint32 // see replay.Send; 0 once the chunk has been delivered
}

// Read implements net.Conn. It waits while the host is paused.
func (c *Conn) Read(p []byte) (int, error) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if err := c.awaitData(len(p) > 0); err != nil || len(p) == 0 {
		return 0, err
	}

	first := c.received.first()
	replay.Report(first.number, replay.Delivered)
	first.number = 0

	n := copy(p, first.data)
	first.data = first.data[n:]
	if len(first.data) == 0 {
		c.received.pop()
	}
	c.peer.freeRoom(n)
	return n, nil
}

// Next is like Read, but returns the next chunk without copying it. The chunk is never empty and belongs to the caller, which must
// call [Conn.Deliver] before it passes the chunk to the node's process.
func (c *Conn) Next() ([]byte, error) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if err := c.awaitData(true); err != nil {
		return nil, err
	}

	next := c.received.pop()
	c.peer.freeRoom(len(next.data))
	c.lastArrival = next.arrived
	c.lastNumber = next.number
	return next.data, nil
}

// Deliver records that the node's process takes the latest chunk that Next has returned. If a replay withholds that chunk, Deliver
// instead returns how long the caller must wait before it tries again.
func (c *Conn) Deliver() (wait time.Duration) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if wait := c.withheldFor(c.lastNumber); wait > 0 {
		return wait
	}

	replay.Report(c.lastNumber, replay.Delivered)
	c.lastNumber = 0
	return 0
}

// withheldFor returns how much longer a replay keeps a message from the process. It is withheld here rather than on the link, so that
// the backlog of a paused process can be withheld without changing anything before the process resumes.
func (c *Conn) withheldFor(message uint32) time.Duration {
	return replay.Withholds(message, replay.Endpoint(c.remote), replay.Endpoint(c.local))
}

// LastArrival returns the arrival time of the latest chunk that Next has returned.
func (c *Conn) LastArrival() time.Time {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	return c.lastArrival
}

// awaitData waits until a chunk can be read. If no data is needed, it only checks for errors.
func (c *Conn) awaitData(needed bool) error {
	for {
		c.host.awaitResume()
		switch {
		case c.err != nil:
			return c.opError("read", c.err)
		case expired(c.readDeadline):
			return c.opError("read", os.ErrDeadlineExceeded)
		case !needed:
			return nil
		case !c.received.empty():
			wait := c.withheldFor(c.received.first().number)
			if wait == 0 {
				return nil
			}
			time.AfterFunc(wait, c.readable.Broadcast)
		case c.readClosed:
			return io.EOF
		}

		c.readers++
		c.setReadTimer()
		c.readable.Wait()
		c.readers--
	}
}

// Write implements net.Conn. It never blocks, because the send buffer has no limit. Use [Conn.AwaitRoom] for flow control.
func (c *Conn) Write(p []byte) (int, error) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if err := c.writeError(); err != nil {
		return 0, err
	}
	if expired(c.writeDeadline) {
		return 0, c.opError("write", os.ErrDeadlineExceeded)
	}

	if len(p) > 0 {
		c.unread += len(p)
		c.sendUnlessPaused(dataSegment, slices.Clone(p))
	}
	return len(p), nil
}

// AwaitRoom blocks until a send window has room for the needed bytes. Bytes that were written here occupy the window until the peer
// reads them. AwaitRoom fails if the connection is broken or closed, even if only for writing. It ignores deadlines.
func (c *Conn) AwaitRoom(window, needed int) (room int, err error) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	defer c.limitFullWindow()()
	for {
		if err := c.writeError(); err != nil {
			return 0, err
		}
		if room := window - c.unread; room >= needed {
			return room, nil
		}
		c.writable.Wait()
	}
}

// AwaitWriteError blocks until a write would fail, and returns that error. It ignores deadlines.
func (c *Conn) AwaitWriteError() error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	for c.writeError() == nil {
		c.writable.Wait()
	}
	return c.writeError()
}

func (c *Conn) writeError() error {
	switch {
	case c.err != nil:
		return c.opError("write", c.err)
	case c.writeClosed:
		return c.opError("write", syscall.EPIPE)
	}
	return nil
}

func (c *Conn) freeRoom(size int) {
	c.unread -= size
	c.writable.Broadcast()
}

// sendUnlessPaused sends a segment, or defers it until the host resumes.
func (c *Conn) sendUnlessPaused(kind segmentKind, data []byte) {
	if !c.host.paused() {
		if kind != dataSegment || !c.disconnects(data) {
			c.out.send(kind, data)
		}
		return
	}
	c.host.onResume(func() {
		if kind != dataSegment || !c.host.crashed { // a process that is killed while paused sends no more data
			c.out.send(kind, data)
		}
	})
}

// receive handles the arrival of a segment.
func (c *Conn) receive(seg segment) {
	if seg.kind == dataSegment {
		c.receiveData(seg)
		return
	}

	if c.hasVanished && seg.kind != resetSegment {
		replay.Report(seg.number, replay.Dropped)
		c.out.send(resetSegment, nil)
		return
	}

	replay.Report(seg.number, replay.Delivered)
	switch seg.kind {
	case connectSegment:
		c.answerDial()
	case acceptSegment:
		c.established = true
		c.readable.Broadcast()
	case refuseSegment:
		c.fail(errRefused)
	case finishSegment:
		c.readClosed = true
		c.readable.Broadcast()
	case resetSegment:
		c.fail(syscall.ECONNRESET)
	}
}

func (c *Conn) receiveData(seg segment) {
	if c.err != nil {
		replay.Report(seg.number, replay.Dropped)
		c.out.send(resetSegment, nil)
		return
	}

	replay.Report(seg.number, replay.Arrived)
	c.received.push(chunk{data: seg.data, arrived: time.Now(), number: seg.number})
	c.readable.Broadcast()
}

// CloseWrite ends the sending direction.
func (c *Conn) CloseWrite() error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if c.err != nil {
		return c.opError("close", c.err)
	}
	c.finish()
	return nil
}

func (c *Conn) finish() {
	if c.writeClosed {
		return
	}
	c.writeClosed = true
	c.writable.Broadcast()
	c.sendUnlessPaused(finishSegment, nil)
}

// Close implements net.Conn. The peer reads the remaining data and then io.EOF.
func (c *Conn) Close() error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if c.closed {
		return c.opError("close", net.ErrClosed)
	}
	if c.err == nil {
		c.finish()
	}
	c.markClosed()
	return nil
}

// Reset closes the connection with an RST. Once that arrives, the peer gets ECONNRESET, and loses the data that it has not read.
func (c *Conn) Reset() {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.abort(net.ErrClosed)
	c.markClosed()
}

func (c *Conn) markClosed() {
	c.fail(net.ErrClosed)
	c.err = net.ErrClosed // replaces an earlier error
	c.closed = true
	c.out.releaseIfDone()
	c.peer.out.releaseIfDone()
}

// fail makes this end unusable without telling the peer.
func (c *Conn) fail(err error) {
	if c.err != nil {
		return
	}
	c.err = err
	c.closed = err == net.ErrClosed
	c.readable.Broadcast()
	c.writable.Broadcast()
	if c.readTimer != nil {
		c.readTimer.Stop()
	}
	if c.keepAliveTimer != nil {
		c.keepAliveTimer.Stop()
	}

	// Discarded data frees room. Otherwise a blocked writer would never send the data that provokes a reset.
	for _, chunk := range c.received.all() {
		replay.Report(chunk.number, replay.Dropped)
		c.peer.freeRoom(len(chunk.data))
	}
	c.received.reset()
	replay.Report(c.lastNumber, replay.Dropped)
}

// abort makes this end unusable, and tells the peer as soon as the link allows.
func (c *Conn) abort(err error) {
	if c.err == nil {
		c.fail(err)
		c.out.send(resetSegment, nil)
	}
}

// sever makes both ends unusable at once, beginning with the end that dialed.
func (c *Conn) sever() {
	if c.accepting {
		c = c.peer
	}
	for _, end := range [...]*Conn{c, c.peer} {
		end.fail(syscall.ECONNRESET)
		end.out.drop()
		end.out.releaseIfDone()
	}
}

// LocalAddr returns an [Addr].
func (c *Conn) LocalAddr() net.Addr { return c.local }

// RemoteAddr returns an [Addr].
func (c *Conn) RemoteAddr() net.Addr { return c.remote }

func (c *Conn) opError(op string, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Source: c.local, Addr: c.remote, Err: err}
}
