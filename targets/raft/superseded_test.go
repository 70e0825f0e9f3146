package raft

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"

	hraft "github.com/hashicorp/raft"
)

// A follower finishes a snapshot of its own after it has installed a newer one from the leader.
const (
	ownSnapshotIndex    = 2
	leaderSnapshotIndex = 5
)

// This test fails once the library is fixed. Then errSuperseded is no longer needed.
func TestTheLibraryGoesBackToASupersededSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := hraft.NewInmemStore()
		follower := overtakeSnapshot(t, log, log, hraft.NewInmemSnapshotStore())
		if last := follower.LastIndex(); last != ownSnapshotIndex {
			t.Errorf("the last index is %d", last)
		}
	})
}

func TestASupersededSnapshotDoesNotSetAFollowerBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, err := openStore(folder(t.TempDir()), func(err error) { t.Error(err) })
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.close() })

		follower := overtakeSnapshot(t, s, s, s)
		if last, commit := follower.LastIndex(), follower.CommitIndex(); last != leaderSnapshotIndex || commit != leaderSnapshotIndex {
			t.Errorf("the last index is %d, and the commit index is %d", last, commit)
		}
		var entry hraft.Log
		if s.GetLog(ownSnapshotIndex, &entry) == nil {
			t.Errorf("the older snapshot left an entry in the log: %+v", entry)
		}
	})
}

// overtakeSnapshot acts as the leader of a follower. It installs a snapshot while the follower is writing an older one, and then sends
// its commit index.
func overtakeSnapshot(t *testing.T, log hraft.LogStore, votes hraft.StableStore, snapshots hraft.SnapshotStore) *hraft.Raft {
	t.Helper()
	ok := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const id = "follower"
	_, leader := hraft.NewInmemTransport("leader")
	address, transport := hraft.NewInmemTransport(id)
	leader.Connect(address, transport)
	members := hraft.Configuration{Servers: []hraft.Server{{ID: "leader", Address: "leader"}, {ID: id, Address: address}}}
	config := hraft.DefaultConfig()
	config.LocalID = id
	config.LogOutput = io.Discard
	ok(hraft.BootstrapCluster(config, log, votes, snapshots, transport, members))
	state := slowSnapshots{mayFinish: make(chan struct{})}
	follower, err := hraft.NewRaft(config, state, log, votes, snapshots, transport)
	ok(err)
	t.Cleanup(func() { _ = follower.Shutdown().Error() })

	header := hraft.RPCHeader{ProtocolVersion: hraft.ProtocolVersionMax}
	commit := func(previous uint64, entries ...*hraft.Log) {
		ok(leader.AppendEntries(id, address, &hraft.AppendEntriesRequest{
			RPCHeader: header, Term: 1, PrevLogEntry: previous, PrevLogTerm: 1,
			Entries: entries, LeaderCommitIndex: previous + uint64(len(entries)),
		}, new(hraft.AppendEntriesResponse)))
		synctest.Wait()
	}
	commit(ownSnapshotIndex-1, &hraft.Log{Index: ownSnapshotIndex, Term: 1})
	follower.Snapshot()
	synctest.Wait()

	ok(leader.InstallSnapshot(id, address, &hraft.InstallSnapshotRequest{
		RPCHeader: header, SnapshotVersion: hraft.SnapshotVersionMax, Term: 1, LastLogIndex: leaderSnapshotIndex, LastLogTerm: 1,
		Configuration: hraft.EncodeConfiguration(members), ConfigurationIndex: 1,
	}, new(hraft.InstallSnapshotResponse), strings.NewReader("")))
	if last := follower.LastIndex(); last != leaderSnapshotIndex {
		t.Errorf("after the installation, the last index is %d", last)
	}

	close(state.mayFinish)
	synctest.Wait()
	commit(leaderSnapshotIndex)
	return follower
}

// slowSnapshots is an empty state machine whose snapshots are written only once a channel is closed.
type slowSnapshots struct{ mayFinish chan struct{} }

func (slowSnapshots) Apply(*hraft.Log) any                   { return nil }
func (slowSnapshots) Restore(io.ReadCloser) error            { return nil }
func (s slowSnapshots) Snapshot() (hraft.FSMSnapshot, error) { return s, nil }
func (slowSnapshots) Release()                               {}

func (s slowSnapshots) Persist(sink hraft.SnapshotSink) error {
	<-s.mayFinish
	return sink.Close()
}
