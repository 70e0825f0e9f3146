package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"

	"github.com/capsize-dev/capsize/internal/node/resolver"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// Sockets returns where the node listens, and which machines it has connected to.
func (c *Client) Sockets(ctx context.Context) (found server.Sockets, err error) {
	err = c.call(ctx, server.ListSockets, nil, &found)
	return found, err
}

// Fence keeps the node from reaching any address but those of its peers. Connections from elsewhere still work. It cannot be undone.
func (c *Client) Fence(ctx context.Context, peers []netip.Addr) error {
	return c.call(ctx, server.Fence, peers, nil)
}

// Relocate gives the node its current addresses, and tells it those of the others. The faults in force follow them. This client keeps
// working.
func (c *Client) Relocate(ctx context.Context, view resolver.View) error {
	return c.call(ctx, server.Relocate, view, nil)
}

// Tunnel connects to one of the node's own addresses through the agent, so the port need not be published.
func (c *Client) Tunnel(ctx context.Context, to netip.AddrPort) (net.Conn, error) {
	conn, err := c.dial(ctx, c.address)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	err = c.openTunnel(conn, to)
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("agent command %q: %w", server.Tunnel, err)
	}
	return conn, nil
}

func (c *Client) openTunnel(conn net.Conn, to netip.AddrPort) error {
	if err := c.send(conn, server.Tunnel, to); err != nil {
		return err
	}

	// The server's first bytes may follow the response at once, so nothing may be read beyond its line.
	var line []byte
	for next := make([]byte, 1); next[0] != '\n'; {
		if _, err := io.ReadFull(conn, next); err != nil {
			return err
		}
		line = append(line, next[0])
	}
	var answer server.Answer
	if err := json.Unmarshal(line, &answer); err != nil || answer.Error == "" {
		return err
	}
	return errors.New(answer.Error)
}
