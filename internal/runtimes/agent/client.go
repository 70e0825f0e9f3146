package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"

	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/internal/node/clock"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// Client sends commands to one agent, each on a connection of its own. Its methods may be called concurrently.
type Client struct {
	address, token string
	dial           func(ctx context.Context, address string) (net.Conn, error)
}

// Dial makes a client of the agent at this address. The first command connects.
func Dial(address, token string) *Client {
	return DialBy(func(ctx context.Context, address string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", address)
	}, address, token)
}

// DialBy makes a client that connects with this function.
func DialBy(dial func(ctx context.Context, address string) (net.Conn, error), address, token string) *Client {
	return &Client{address, token, dial}
}

// Close does nothing: no connection outlives its command.
func (c *Client) Close() error { return nil }

// ErrUnauthorized is wrapped by the error of a command with the wrong secret.
var ErrUnauthorized = errors.New("the agent rejected the token")

// call sends a command and decodes the answer into out, unless that is nil.
func (c *Client) call(ctx context.Context, command string, in, out any) error {
	answer, err := c.ask(ctx, command, in)
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("agent command %q: %w", command, ctx.Err())
	case err != nil:
		return fmt.Errorf("agent command %q: %w", command, err)
	case answer.Error == server.WrongToken:
		return fmt.Errorf("agent command %q: %w", command, ErrUnauthorized)
	case answer.Error != "":
		return fmt.Errorf("agent command %q: %s", command, answer.Error)
	case out == nil:
		return nil
	}
	return json.Unmarshal(answer.Output, out)
}

func (c *Client) ask(ctx context.Context, command string, in any) (answer server.Answer, err error) {
	conn, err := c.dial(ctx, c.address)
	if err != nil {
		return answer, err
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if err := c.send(conn, command, in); err != nil {
		return answer, err
	}
	err = json.NewDecoder(io.LimitReader(conn, server.MaxMessage)).Decode(&answer)
	return answer, err
}

func (c *Client) send(conn net.Conn, command string, in any) error {
	input, err := json.Marshal(in)
	if err != nil {
		return err
	}
	if _, err := io.WriteString(conn, c.token+"\n"); err != nil {
		return err
	}
	request, err := json.Marshal(server.Request{Command: command, Input: input})
	if err != nil {
		return err
	}
	_, err = conn.Write(request) // without a line feed, which a tunnel could pass on
	return err
}

// Configure sets the agent's peers and heals all faults.
func (c *Client) Configure(ctx context.Context, config Config) error {
	return c.call(ctx, server.Configure, config, nil)
}

// Apply puts a state into effect and returns when it is. If it fails, nothing has changed.
func (c *Client) Apply(ctx context.Context, state State) error {
	return c.call(ctx, server.Apply, state, nil)
}

// Counters returns the agent's counters.
func (c *Client) Counters(ctx context.Context) (Counters, error) {
	var counted Counters
	return counted, c.call(ctx, server.Count, nil, &counted)
}

// Features returns for each feature "" if the kernel supports it, or else a sentence that says why not.
func (c *Client) Features(ctx context.Context) (map[string]string, error) {
	var features map[string]string
	return features, c.call(ctx, server.Features, nil, &features)
}

// Addresses returns all addresses of the node but those of its loopback.
func (c *Client) Addresses(ctx context.Context) ([]netip.Addr, error) {
	var all []netip.Addr
	return all, c.call(ctx, server.Addresses, nil, &all)
}

// Probe sends a few datagrams with the nonce to the agent of every peer.
func (c *Client) Probe(ctx context.Context, nonce uint64) error {
	return c.call(ctx, server.Probe, nonce, nil)
}

// Probed returns the sorted names of the peers from which a datagram with the nonce arrived. The agent remembers the
// last 64 nonces of each peer.
func (c *Client) Probed(ctx context.Context, nonce uint64) ([]string, error) {
	var peers []string
	return peers, c.call(ctx, server.Probed, nonce, &peers)
}

// ResetConnections resets the established TCP connections between this node and the peers, and returns their number.
// It spares the connections of clients.
func (c *Client) ResetConnections(ctx context.Context, peers []string) (int, error) {
	var n int
	return n, c.call(ctx, server.Reset, peers, &n)
}

// Disconnect begins to end connections that peers have opened to this node, while the node responds on them.
func (c *Client) Disconnect(ctx context.Context, plan disconnect.Plan) error {
	return c.call(ctx, server.Disconnect, plan, nil)
}

// StopDisconnecting heals Disconnect, and returns how many connections have ended.
func (c *Client) StopDisconnecting(ctx context.Context) (counts disconnect.Counts, err error) {
	err = c.call(ctx, server.StopDisconnecting, nil, &counts)
	return counts, err
}

// FillDisk fills the folder's disk to the last byte with the file ".capsize-filler".
func (c *Client) FillDisk(ctx context.Context, folder string) error {
	return c.call(ctx, server.FillDisk, folder, nil)
}

// FreeDisk removes the file of FillDisk.
func (c *Client) FreeDisk(ctx context.Context, folder string) error {
	return c.call(ctx, server.FreeDisk, folder, nil)
}

// DiskSpace returns how many bytes an unprivileged process can still write to the folder's disk.
func (c *Client) DiskSpace(ctx context.Context, folder string) (int64, error) {
	var free int64
	return free, c.call(ctx, server.DiskSpace, folder, &free)
}

// AwaitFullDisk waits until one of the directories has no space left without FillDisk having filled it, and returns that
// directory. It returns "" if none did for some minutes.
func (c *Client) AwaitFullDisk(ctx context.Context, dirs []string) (full string, err error) {
	err = c.call(ctx, server.AwaitFullDisk, dirs, &full)
	return full, err
}

// ShiftClock shifts the wall clock of the programs in the agent's pid namespace; the zero value sets it right.
func (c *Client) ShiftClock(ctx context.Context, by clock.Shift) error {
	return c.call(ctx, server.ShiftClock, by, nil)
}

// WaitsByClock returns the name of one of their threads that waits until a moment of the wall clock, or "".
func (c *Client) WaitsByClock(ctx context.Context) (thread string, err error) {
	err = c.call(ctx, server.WaitsByClock, nil, &thread)
	return thread, err
}
