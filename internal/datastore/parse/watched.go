// This file tells a response that was cut off from one that cannot be decoded. Drivers have no error types for the latter, but if
// a driver gives up while its connection works, the fault is in the bytes that arrived.

package parse

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// WatchedConn is a connection that remembers whether a read or a write has failed. It belongs above TLS, which can end a stream by itself.
type WatchedConn struct {
	net.Conn

	mu       sync.Mutex
	isBroken bool
	head     []byte
}

// headSize is how much of a response a [Conn] remembers. It is enough for a status.
const headSize = 16

// Read implements [net.Conn].
func (c *WatchedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)

	c.mu.Lock()
	defer c.mu.Unlock()
	c.isBroken = c.isBroken || err != nil
	c.head = append(c.head, b[:min(n, headSize-len(c.head))]...)
	return n, err
}

// Write implements [net.Conn].
func (c *WatchedConn) Write(b []byte) (int, error) {
	c.mu.Lock()
	c.head = c.head[:0]
	c.mu.Unlock()

	n, err := c.Conn.Write(b)
	return n, c.note(err)
}

// SetReadDeadline implements [net.Conn]. It fails on a closed connection, and a driver then gives up without reading.
func (c *WatchedConn) SetReadDeadline(t time.Time) error { return c.note(c.Conn.SetReadDeadline(t)) }

// SetWriteDeadline implements [net.Conn].
func (c *WatchedConn) SetWriteDeadline(t time.Time) error { return c.note(c.Conn.SetWriteDeadline(t)) }

// note remembers an error of the connection, and returns it.
func (c *WatchedConn) note(err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isBroken = c.isBroken || err != nil
	return err
}

// Head returns the first few bytes that have arrived since the latest write began.
func (c *WatchedConn) Head() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return string(c.head)
}

// Blame wraps [harness.ErrMalformed] around the error with which a driver failed to read a response, unless the connection has broken or
// ctx has ended. The error must not be one that the server has sent.
func (c *WatchedConn) Blame(ctx context.Context, err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil || c.isBroken || ctx.Err() != nil {
		return err
	}
	return fmt.Errorf("%w: %w", harness.ErrMalformed, err)
}
