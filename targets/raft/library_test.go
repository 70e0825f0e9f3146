package raft_test

// This file uses hashicorp/raft and nothing of capsize, so that it can be copied into a bug report.

import (
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// TestLibraryCommitsStaleEntry shows that a follower applies an entry that was never committed, if the disk of a new leader stalls.
// It fails once the library is fixed. Then limitCommit is no longer needed.
func TestLibraryCommitsStaleEntry(t *testing.T) {
	for _, c := range []struct {
		name  string
		stall time.Duration
		want  []string // what the old leader applies
	}{
		{"fast disk", 0, []string{"first", "last"}},
		// The backoff doubles from 10 ms, so the new leader sleeps from about 1.3 s to 2.6 s after its election.
		{"stalled disk", 2 * time.Second, []string{"first", "stale", "last"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				servers := startServers(t)
				old := awaitLeader(servers, nil)
				old.commit(t, "first")
				time.Sleep(time.Second) // every server has applied it

				// The old leader is partitioned, and appends an entry that no other server receives.
				for _, s := range servers {
					s.transport.Disconnect(old.transport.LocalAddr())
					s.stall.Store(int64(c.stall))
				}
				old.stall.Store(0)
				old.transport.DisconnectAll()
				old.raft.Apply([]byte("stale"), 0)

				// The new leader's first write stalls, while its requests to the old leader fail.
				next := awaitLeader(servers, old)
				for _, s := range servers {
					s.stall.Store(0)
				}
				next.commit(t, "last")

				connectServers(servers)
				time.Sleep(2 * time.Second)

				for _, s := range servers {
					want := []string{"first", "last"}
					if s == old {
						want = c.want
					}
					if got := s.commands(); !slices.Equal(got, want) {
						t.Errorf("%s applied %q, want %q", s.transport.LocalAddr(), got, want)
					}
				}
			})
		})
	}
}

// server is a member of the cluster, with its log store and its state machine.
type server struct {
	*raft.InmemStore
	raft      *raft.Raft
	transport *raft.InmemTransport
	stall     atomic.Int64 // how long StoreLogs takes, in nanoseconds

	mu      sync.Mutex
	applied []string
}

func startServers(t *testing.T) []*server {
	t.Helper()
	var servers []*server
	var members raft.Configuration
	for _, name := range []string{"a", "b", "c"} {
		address, transport := raft.NewInmemTransport(raft.ServerAddress(name))
		servers = append(servers, &server{InmemStore: raft.NewInmemStore(), transport: transport})
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: address})
	}
	connectServers(servers)

	for i, s := range servers {
		config := raft.DefaultConfig()
		config.LocalID = members.Servers[i].ID
		config.LogOutput = io.Discard
		config.CommitTimeout = time.Millisecond // it adds a random delay to each backoff
		snapshots := raft.NewInmemSnapshotStore()
		err := raft.BootstrapCluster(config, s, s, snapshots, s.transport, members)
		if err != nil {
			t.Fatal(err)
		}
		if s.raft, err = raft.NewRaft(config, s, s, s, snapshots, s.transport); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.raft.Shutdown().Error() })
	}
	return servers
}

func connectServers(servers []*server) {
	for _, from := range servers {
		for _, to := range servers {
			from.transport.Connect(to.transport.LocalAddr(), to.transport)
		}
	}
}

// awaitLeader returns within a few milliseconds of an election, once the leader has started to write its first entry.
func awaitLeader(servers []*server, except *server) *server {
	for {
		time.Sleep(5 * time.Millisecond)
		for _, s := range servers {
			if s != except && s.raft.State() == raft.Leader {
				synctest.Wait()
				return s
			}
		}
	}
}

func (s *server) commit(t *testing.T, command string) {
	t.Helper()
	if err := s.raft.Apply([]byte(command), 0).Error(); err != nil {
		t.Fatalf("apply %q: %v", command, err)
	}
}

func (s *server) commands() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.applied)
}

func (s *server) StoreLogs(entries []*raft.Log) error {
	time.Sleep(time.Duration(s.stall.Load()))
	return s.InmemStore.StoreLogs(entries)
}

func (s *server) Apply(entry *raft.Log) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.applied = append(s.applied, string(entry.Data))
	return nil
}

func (*server) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (*server) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }
