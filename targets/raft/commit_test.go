package raft

import (
	"io"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"
)

func TestARequestCommitsOnlyWhatItCompares(t *testing.T) {
	for _, asPublished := range []bool{false, true} {
		follower := loopbackTransport(t)
		leader := &transport{
			NetworkTransport: loopbackTransport(t), asPublished: asPublished, pipelines: map[hraft.ServerID]hraft.AppendPipeline{},
		}
		pipeline, err := leader.AppendEntriesPipeline("follower", follower.LocalAddr())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(leader.closePipelines)

		senders := map[string]func(*hraft.AppendEntriesRequest) error{
			"single request": func(req *hraft.AppendEntriesRequest) error {
				return leader.AppendEntries("follower", follower.LocalAddr(), req, new(hraft.AppendEntriesResponse))
			},
			"pipeline": func(req *hraft.AppendEntriesRequest) error {
				if _, err := pipeline.AppendEntries(req, new(hraft.AppendEntriesResponse)); err != nil {
					return err
				}
				return (<-pipeline.Consumer()).Error()
			},
		}
		for name, send := range senders {
			for _, c := range []struct{ previous, entries, commit, limited uint64 }{
				{previous: 73, entries: 0, commit: 78, limited: 73},
				{previous: 73, entries: 4, commit: 78, limited: 77},
				{previous: 73, entries: 9, commit: 78, limited: 78},
				{previous: 0, entries: 2, commit: 78, limited: 2},
				{}, // a heartbeat
			} {
				req := &hraft.AppendEntriesRequest{Term: 3, PrevLogEntry: c.previous, LeaderCommitIndex: c.commit}
				for i := range c.entries {
					req.Entries = append(req.Entries, &hraft.Log{Index: c.previous + 1 + i})
				}
				want := c.limited
				if asPublished {
					want = c.commit
				}

				sent := make(chan error, 1)
				go func() { sent <- send(req) }()
				select {
				case err := <-sent:
					t.Fatalf("%s was not delivered: %v", name, err)
				case rpc := <-follower.Consumer():
					if got := rpc.Command.(*hraft.AppendEntriesRequest).LeaderCommitIndex; got != want {
						t.Errorf("%s %+v, as published %t: commit index %d, want %d", name, c, asPublished, got, want)
					}
					rpc.Respond(new(hraft.AppendEntriesResponse), nil)
				}
				if err := <-sent; err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

func loopbackTransport(t *testing.T) *hraft.NetworkTransport {
	t.Helper()
	transport, err := hraft.NewTCPTransport("127.0.0.1:0", nil, 1, time.Minute, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = transport.Close() })
	return transport
}
