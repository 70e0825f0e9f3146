// Package watched tells a response that was cut off from one that cannot be decoded. Drivers have no error types for the latter, but if
// a driver gives up while its connection works, the fault is in the bytes that arrived.
package watched

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
)

// Conn is a connection that remembers whether a read or a write has failed. It belongs above TLS, which can end a stream by itself.
type Conn struct {
	net.Conn
	isBroken atomic.Bool
}

// Read implements [net.Conn].
func (c *Conn) Read(b []byte) (int, error) { return c.note(c.Conn.Read(b)) }

// Write implements [net.Conn].
func (c *Conn) Write(b []byte) (int, error) { return c.note(c.Conn.Write(b)) }

func (c *Conn) note(n int, err error) (int, error) {
	if err != nil {
		c.isBroken.Store(true)
	}
	return n, err
}

// Blame wraps [harness.ErrMalformed] around the error with which a driver failed to read a response, unless the connection has broken or
// ctx has ended. The error must not be one that the server has sent.
func (c *Conn) Blame(ctx context.Context, err error) error {
	if err == nil || c.isBroken.Load() || ctx.Err() != nil {
		return err
	}
	return fmt.Errorf("%w: %w", harness.ErrMalformed, err)
}
