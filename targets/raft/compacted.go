package raft

import (
	"io"
	"slices"

	hraft "github.com/hashicorp/raft"
)

// The library's follower looks for the leader's entries only in its log, and installs any snapshot that it is sent. So it can reject
// requests forever about entries that its own snapshot covers. Those are committed, and therefore match the log of every current leader.
// See docs/evidence/hashicorp-raft.md.

// Consumer returns the requests of other nodes.
func (t *transport) Consumer() <-chan hraft.RPC {
	if t.asPublished {
		return t.NetworkTransport.Consumer()
	}
	return t.requests
}

// relayRequests passes the requests of other nodes to the library, without what the node's snapshot covers, until the node closes.
func (n *node) relayRequests(library *hraft.Raft) {
	for {
		var call hraft.RPC
		select {
		case call = <-n.transport.NetworkTransport.Consumer():
		case <-n.over:
			return
		}

		covered := n.disk.snapshotIndex.Load()
		isRestored := library.AppliedIndex() >= covered
		if isRestored && skipCovered(call, covered, library.CurrentTerm()) {
			continue
		}
		select {
		case n.transport.requests <- call:
		case <-n.over:
			return
		}
	}
}

// skipCovered removes the entries up to an index from a request. If nothing is left for the library to do, it responds and returns true.
func skipCovered(call hraft.RPC, covered, term uint64) (responded bool) {
	switch req := call.Command.(type) {
	case *hraft.AppendEntriesRequest:
		if req.PrevLogEntry <= covered {
			req.PrevLogEntry = 0 // which the library does not look up
			req.PrevLogTerm = 0
			req.Entries = slices.DeleteFunc(req.Entries, func(entry *hraft.Log) bool { return entry.Index <= covered })
		}
	case *hraft.InstallSnapshotRequest:
		if req.LastLogIndex < covered && req.Term == term {
			_, err := io.Copy(io.Discard, call.Reader)
			call.Respond(&hraft.InstallSnapshotResponse{Term: term, Success: err == nil}, err)
			return true
		}
	}
	return false
}
