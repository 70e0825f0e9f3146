// Package disconnect has what the fault "disconnect" and the networks that inject it share. The fault ends connections while a server
// responds on them, so the server has received the request, and both ends keep running.
package disconnect

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
)

// Ending is what the client of a connection sees.
type Ending string

const (
	// Reset is a TCP reset in place of the next part of the response.
	Reset Ending = "reset"
	// Close is an orderly close after half of that part, which only the protocol's framing can tell from a complete response.
	Close Ending = "close"
)

// Plan says how the connections of a server end.
type Plan struct {
	Endings []Ending `json:"endings"` // at least one; they take turns
	Seed    uint64   `json:"seed"`
}

// Counts are the numbers of connections that have ended in each way.
type Counts map[Ending]int

// ErrBusy means that another fault is ending the connections of the node.
var ErrBusy = errors.New("another fault is already ending its connections")

// Network is implemented by clusters that can end the connections that other nodes have opened to a node. Those of clients are spared.
type Network interface {
	// CanDisconnect returns an error that says why, if this host cannot.
	CanDisconnect() error
	// Disconnect follows a plan until the returned function is called. If the node already has a plan, the error wraps [ErrBusy].
	Disconnect(ctx context.Context, node string, plan Plan) (stop func(context.Context) (Counts, error), err error)
}

// maxSpared is the largest number of segments that pass between two that end a connection. Some must pass, or else no new connection would
// get beyond its handshake, and no response beyond its header.
const maxSpared = 8

// Chooser decides the fate of the segments that a server sends to one peer. The first ends its connection, so that even a quiet peer is hit.
type Chooser struct {
	endings []Ending
	rng     *rand.Rand
	spared  int // how many more segments pass
	ended   int
}

// NewChooser returns a chooser that takes its random numbers from rng.
func NewChooser(endings []Ending, rng *rand.Rand) *Chooser {
	return &Chooser{endings: endings, rng: rng, ended: rng.IntN(len(endings))}
}

// Next is called for each segment that has data. If the connection ends there, it returns how, and how many of the bytes arrive first.
func (c *Chooser) Next(data []byte) (ending Ending, delivered int, ends bool) {
	if c.spared > 0 {
		c.spared--
		return "", len(data), false
	}

	ending = c.endings[c.ended%len(c.endings)]
	c.ended++
	c.spared = c.rng.IntN(maxSpared + 1)
	if ending == Close {
		delivered = middleOf(data)
	}
	return ending, delivered, true
}

// middleOf spares the head of an HTTP response, which no failure of a server can split if it is sent at once. Python's standard library,
// for one, takes half of a head for a complete response.
func middleOf(data []byte) int {
	body := data
	if _, rest, hasHead := bytes.Cut(data, []byte("\r\n\r\n")); hasHead && bytes.HasPrefix(data, []byte("HTTP/1.")) {
		body = rest
	}
	return len(data) - len(body) + len(body)/2
}
