package raft

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
)

// stream carries the library's messages over the node's one port. The address of a node is its identity. Only Dial resolves
// it, so the log never holds an address that can change.
type stream struct{ *node }

// Dial connects to another node.
func (s stream) Dial(to hraft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return s.connect(ctx, identity(to).name(), kindRaft, s.Cluster+" "+string(to))
}

// Accept returns a connection that another node's Dial made.
func (s stream) Accept() (net.Conn, error) {
	select {
	case conn := <-s.dialled:
		return conn, nil
	case <-s.over:
		return nil, net.ErrClosed
	}
}

// Close does nothing: the port is the node's.
func (stream) Close() error { return nil }

// Addr is the node's own identity.
func (s stream) Addr() net.Addr { return nodeAddr(s.identity()) }

type nodeAddr string

func (nodeAddr) Network() string  { return "capsize" }
func (a nodeAddr) String() string { return string(a) }

// transport is the library's. It ends a pipeline when the next one to the same node begins, or when it is closed: the
// library's goroutine for a follower waits for ever in a pipeline whose answers nobody reads any more.
type transport struct {
	*hraft.NetworkTransport
	asPublished bool
	requests    chan hraft.RPC // see relayRequests
	mu          sync.Mutex
	pipelines   map[hraft.ServerID]hraft.AppendPipeline // the last one to each node; nil once it closes
}

func newTransport(n *node) *transport {
	return &transport{
		NetworkTransport: hraft.NewNetworkTransportWithConfig(&hraft.NetworkTransportConfig{
			Stream: stream{n}, MaxPool: 3, Timeout: n.scaled(rpcTimeout), Logger: n.log.Named("net"),
		}),
		asPublished: n.asPublished,
		requests:    make(chan hraft.RPC),
		pipelines:   map[hraft.ServerID]hraft.AppendPipeline{},
	}
}

// SetHeartbeatHandler leaves heartbeats to the library's main loop. Beside it, where the library itself handles them, they can change
// the term of a candidate that does not notice (hashicorp/raft issue 695).
func (t *transport) SetHeartbeatHandler(handle func(hraft.RPC)) {
	if t.asPublished {
		t.NetworkTransport.SetHeartbeatHandler(handle)
	}
}

// AppendEntriesPipeline opens a pipeline to a node.
func (t *transport) AppendEntriesPipeline(id hraft.ServerID, to hraft.ServerAddress) (hraft.AppendPipeline, error) {
	p, err := t.NetworkTransport.AppendEntriesPipeline(id, to)
	if err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.pipelines == nil {
		return nil, errors.Join(hraft.ErrTransportShutdown, p.Close())
	}
	if last := t.pipelines[id]; last != nil {
		_ = last.Close()
	}
	t.pipelines[id] = p
	if t.asPublished {
		return p, nil
	}
	return limitedPipeline{p}, nil
}

func (t *transport) closePipelines() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.pipelines {
		_ = p.Close()
	}
	t.pipelines = nil
}
