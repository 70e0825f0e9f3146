package wire

import (
	"bytes"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/capsize-dev/capsize/internal/datastore/wire/wiretest"
)

// pipeLayer connects a transport to itself, and records the writes.
type pipeLayer struct {
	accepted chan net.Conn
	writes   chan wiretest.Write
}

type recordedConn struct {
	net.Conn
	isDialer bool
	writes   chan<- wiretest.Write
}

func (c recordedConn) Write(data []byte) (int, error) {
	c.writes <- wiretest.Write{FromDialer: c.isDialer, Data: string(data)}
	return c.Conn.Write(data)
}

func (l pipeLayer) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	near, far := net.Pipe()
	l.accepted <- recordedConn{far, false, l.writes}
	return recordedConn{near, true, l.writes}, nil
}

func (l pipeLayer) Accept() (net.Conn, error) {
	if conn, open := <-l.accepted; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeLayer) Close() error { close(l.accepted); return nil }
func (pipeLayer) Addr() net.Addr { return &net.UnixAddr{Name: "pipe"} }

// exchange returns what the library writes for a request and its response.
func exchange(t *testing.T, request, response any, failure error, wantRequest, wantResponse string) []wiretest.Write {
	t.Helper()
	layer := pipeLayer{accepted: make(chan net.Conn), writes: make(chan wiretest.Write, 3)}
	transport := raft.NewNetworkTransport(layer, 0, 10*time.Second, io.Discard)
	defer func() { _ = transport.Close() }()
	go func() {
		rpc := <-transport.Consumer()
		if rpc.Reader != nil {
			_, _ = io.Copy(io.Discard, rpc.Reader)
		}
		rpc.Respond(response, failure)
	}()

	var err error
	switch r := request.(type) {
	case *raft.AppendEntriesRequest:
		err = transport.AppendEntries("", "", r, new(raft.AppendEntriesResponse))
	case *raft.RequestVoteRequest:
		err = transport.RequestVote("", "", r, new(raft.RequestVoteResponse))
	case *raft.RequestPreVoteRequest:
		err = transport.RequestPreVote("", "", r, new(raft.RequestPreVoteResponse))
	case *raft.TimeoutNowRequest:
		err = transport.TimeoutNow("", "", r, new(raft.TimeoutNowResponse))
	case *raft.InstallSnapshotRequest:
		err = transport.InstallSnapshot("", "", r, new(raft.InstallSnapshotResponse), bytes.NewReader(make([]byte, r.Size)))
	}
	if (err != nil) != (failure != nil) {
		t.Fatal(err)
	}

	writes := []wiretest.Write{dialer((<-layer.writes).Data, wantRequest)}
	if _, isSnapshot := request.(*raft.InstallSnapshotRequest); isSnapshot {
		writes = append(writes, dialer((<-layer.writes).Data, "rest of "+wantRequest))
	}
	return append(writes, acceptor((<-layer.writes).Data, wantResponse))
}

func heartbeat(t *testing.T) []wiretest.Write {
	return exchange(t, &raft.AppendEntriesRequest{Term: 300}, &raft.AppendEntriesResponse{Term: 300, Success: true}, nil,
		"heartbeat, term 300 [leader]", "heartbeat accepted, term 300")
}

func entries(t *testing.T) []wiretest.Write {
	logs := slices.Repeat([]*raft.Log{{Data: make([]byte, 300), AppendedAt: time.Unix(1e9, 0)}}, 3)
	return exchange(t, &raft.AppendEntriesRequest{Term: 4, PrevLogEntry: 11, LeaderCommitIndex: 10, Entries: logs},
		&raft.AppendEntriesResponse{Term: 5, LastLog: 9}, nil,
		"append entries, term 4: entries 12 to 14, commit 10 [leader]", "entries rejected, term 5: entries 12 to 14, last entry 9")
}

func TestHashicorpRaftLabelsWhatTheLibraryWrites(t *testing.T) {
	wiretest.Check(t, NewHashicorpRaft, slices.Concat(
		exchange(t, &raft.RequestPreVoteRequest{Term: 4, LastLogIndex: 70000, LastLogTerm: 2}, &raft.RequestPreVoteResponse{Term: 3}, nil,
			"pre-vote request, term 4: last entry 70000 of term 2", "pre-vote refused, term 3"),
		exchange(t, &raft.RequestVoteRequest{Term: 4, LeadershipTransfer: true}, &raft.RequestVoteResponse{Term: 4, Granted: true}, nil,
			"vote request, term 4: last entry 0 of term 0, leadership transfer", "vote granted, term 4"),
		entries(t),
		exchange(t, &raft.AppendEntriesRequest{Term: 4, PrevLogEntry: 14, LeaderCommitIndex: 14},
			&raft.AppendEntriesResponse{Term: 4, Success: true}, nil,
			"commit update, term 4: commit 14 [leader]", "commit update accepted, term 4"),
		exchange(t, &raft.InstallSnapshotRequest{Term: 4, LastLogIndex: 20, Size: 500}, nil, io.ErrShortWrite,
			"install snapshot, term 4: up to entry 20 [leader]", "snapshot rejected: short write"),
		exchange(t, &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{}, nil, "timeout now", "timeout now response"),
		heartbeat(t),
	)...)
}

func TestHashicorpRaftFollowsSplitAndPipelinedRequests(t *testing.T) {
	beat := heartbeat(t)
	long := entries(t)
	wiretest.Check(t, NewHashicorpRaft,
		dialer("\x01", ""), // selects the protocol on a shared port
		dialer(beat[0].Data+long[0].Data, "append entries, term 4: entries 12 to 14, commit 10, and 1 more [leader]"),
		dialer(long[0].Data[:400], "append entries [leader]"),
		dialer(long[0].Data[400:], "rest of "+long[0].Want),
		beat[1], long[1],
	)
}

func TestHashicorpRaftLabelsNoOtherProtocol(t *testing.T) {
	for _, first := range []string{"GET / HTTP/1.1\r\n\r\n", "\x00\x81\xa4Term\x04", "\x00\x00\x00\x04data"} {
		wiretest.Check(t, NewHashicorpRaft, dialer(first, ""), dialer(heartbeat(t)[0].Data, ""))
	}
}

func TestHashicorpRaftKeepsLittle(t *testing.T) {
	wiretest.CheckMemory(t, NewHashicorpRaft, dialer("\x00\x81\xa1k\xc6\xff\xff\xff\xff", ""), dialer("x", ""))
	wiretest.CheckMemory(t, NewHashicorpRaft, dialer("\x00\x81\xa1k", ""), dialer("\x92\xbf"+strings.Repeat("x", 31), "")) // nested arrays
	wiretest.CheckMemory(t, NewHashicorpRaft, heartbeat(t)[0])
}
