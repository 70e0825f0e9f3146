package simnet

import (
	"context"
	"fmt"
	"slices"
	"syscall"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// disconnection ends connections while a server responds over a link.
type disconnection struct {
	chooser *disconnect.Chooser
	counts  disconnect.Counts // shared by the links of the server
}

// CanDisconnect returns nil.
func (n *Network) CanDisconnect() error { return nil }

// Disconnect implements disconnect.Network. Each write of the node is a segment.
func (n *Network) Disconnect(_ context.Context, node string, plan disconnect.Plan) (func(context.Context) (disconnect.Counts, error), error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !slices.Contains(n.names, node) {
		return nil, fmt.Errorf("unknown node %q", node)
	}

	var links []*link
	for _, peer := range n.names {
		if peer != node {
			links = append(links, n.linkByName[harness.Link{From: node, To: peer}])
		}
	}
	if slices.ContainsFunc(links, func(l *link) bool { return l.disconnection != nil }) {
		return nil, disconnect.ErrBusy
	}

	counts := disconnect.Counts{}
	for i, l := range links {
		l.disconnection = &disconnection{disconnect.NewChooser(plan.Endings, replay.Rand(plan.Seed, uint64(i))), counts}
	}
	return func(context.Context) (disconnect.Counts, error) {
		n.mu.Lock()
		defer n.mu.Unlock()
		for _, l := range links {
			l.disconnection = nil
		}
		return counts, nil
	}, nil
}

// disconnects ends the connection instead of sending data, if a fault has chosen that. The server's end is reset, as by a proxy that has
// lost the client.
func (c *Conn) disconnects(data []byte) bool {
	fault := c.out.link.disconnection
	if fault == nil || !c.accepting {
		return false
	}
	ending, delivered, ends := fault.chooser.Next(data)
	if !ends {
		return false
	}

	fault.counts[ending]++
	if delivered > 0 {
		c.out.send(dataSegment, data[:delivered])
	}
	if ending == disconnect.Close {
		c.out.send(finishSegment, nil)
	} else {
		c.out.send(resetSegment, nil)
	}
	c.fail(syscall.ECONNRESET)
	return true
}
