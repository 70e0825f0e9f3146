package raft

import (
	"strings"
	"testing"

	hraft "github.com/hashicorp/raft"
)

func TestAFollowerSkipsTheEntriesOfItsSnapshot(t *testing.T) {
	const covered = 10
	for _, c := range []struct{ previous, wantPrevious, wantEntries uint64 }{{2, 0, 0}, {8, 0, 1}, {10, 0, 3}, {11, 11, 3}} {
		req := &hraft.AppendEntriesRequest{PrevLogEntry: c.previous}
		for i := range uint64(3) {
			req.Entries = append(req.Entries, &hraft.Log{Index: c.previous + 1 + i})
		}
		if skipCovered(hraft.RPC{Command: req}, covered, 1) || req.PrevLogEntry != c.wantPrevious || uint64(len(req.Entries)) != c.wantEntries {
			t.Errorf("after index %d, the request follows %d and has %d entries", c.previous, req.PrevLogEntry, len(req.Entries))
		}
	}
}

func TestAFollowerAcknowledgesAnOlderSnapshotOfItsLeader(t *testing.T) {
	const covered, term = 10, 3
	for _, c := range []struct {
		index, term  uint64
		acknowledges bool
	}{{9, term, true}, {11, term, false}, {9, term - 1, false}} {
		responses := make(chan hraft.RPCResponse, 1)
		data := strings.NewReader("state")
		call := hraft.RPC{Command: &hraft.InstallSnapshotRequest{LastLogIndex: c.index, Term: c.term}, Reader: data, RespChan: responses}
		if responded := skipCovered(call, covered, term); responded != c.acknowledges {
			t.Errorf("%+v: responded %t", c, responded)
		} else if responded && (data.Len() > 0 || !(<-responses).Response.(*hraft.InstallSnapshotResponse).Success) {
			t.Errorf("%+v: the snapshot was not consumed and acknowledged", c)
		}
	}
}
