package raft

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"

	hraft "github.com/hashicorp/raft"
)

// store keeps what the library must not lose: its log, its term and vote, and the last snapshot. All of it is in memory,
// and in a file to which every change adds a line of JSON. Deleting entries of the log writes the file anew.
type store struct {
	*hraft.InmemStore
	disk        disk
	fail        func(error) // ends the node, which cannot go on without its term
	asPublished bool
	// busy holds one token, which a writer takes. It is no mutex, because simulated time would stand still if one were
	// held during a sync.
	busy  chan struct{}
	file  file
	size  int64                 // of the file, without a write that failed
	votes map[string]diskRecord // the last of each key
	last  *snapshotRecord       // nil if there is no snapshot
	// snapshotIndex is the last index of that snapshot. Reading it does not wait for the disk.
	snapshotIndex atomic.Uint64
	// stores is told the last of the entries before they are added, and removes the first index that the leader has another entry for.
	stores  func(last *hraft.Log)
	removes func(from uint64)
}

// diskRecord is a line of the file: an entry of the log, a value of the library's under a key, or a snapshot.
type diskRecord struct {
	Entry    *hraft.Log      `json:",omitempty"`
	Key      string          `json:",omitempty"`
	Value    []byte          `json:",omitempty"`
	Number   uint64          `json:",omitempty"`
	Snapshot *snapshotRecord `json:",omitempty"`
}

type snapshotRecord struct {
	Meta hraft.SnapshotMeta
	Data []byte
}

const storeName = "raft"

// openStore reads the file. It drops a last line that a crash has cut short.
func openStore(d disk, fail func(error)) (*store, error) {
	s := &store{
		InmemStore: hraft.NewInmemStore(), disk: d, fail: fail, busy: make(chan struct{}, 1), votes: map[string]diskRecord{},
	}
	var err error
	if s.file, err = d.Open(storeName); err != nil {
		return nil, err
	}
	data, err := io.ReadAll(s.file)
	for err == nil {
		line, _, whole := bytes.Cut(data[s.size:], []byte("\n"))
		if !whole {
			err = s.file.Truncate(s.size)
			break
		}
		var r diskRecord
		if err = json.Unmarshal(line, &r); err == nil {
			s.remember(r)
			s.size += int64(len(line)) + 1
		}
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read the record at byte %d: %w", s.size, err), s.file.Close())
	}
	return s, nil
}

// remember keeps a record in memory.
func (s *store) remember(r diskRecord) {
	switch {
	case r.Entry != nil:
		_ = s.InmemStore.StoreLog(r.Entry) // this store cannot fail
	case r.Snapshot != nil:
		if s.last == nil || r.Snapshot.Meta.Index >= s.last.Meta.Index { // the leader may have sent a newer one meanwhile
			s.last = r.Snapshot
			s.snapshotIndex.Store(r.Snapshot.Meta.Index)
		}
	case r.Value != nil:
		s.votes[r.Key] = r
		_ = s.InmemStore.Set([]byte(r.Key), r.Value)
	default:
		s.votes[r.Key] = r
		_ = s.InmemStore.SetUint64([]byte(r.Key), r.Number)
	}
}

func encode(records []diskRecord) ([]byte, error) {
	var lines bytes.Buffer
	to := json.NewEncoder(&lines)
	for _, r := range records {
		if err := to.Encode(r); err != nil {
			return nil, err
		}
	}
	return lines.Bytes(), nil
}

// add returns when the records are safe.
func (s *store) add(records ...diskRecord) error {
	lines, err := encode(records)
	if err != nil {
		return err
	}
	s.busy <- struct{}{}
	defer func() { <-s.busy }()
	if _, err = s.file.Write(lines); err == nil {
		err = s.file.Sync()
	}
	if err != nil {
		return errors.Join(err, s.file.Truncate(s.size))
	}
	s.size += int64(len(lines))
	for _, r := range records {
		s.remember(r)
	}
	return nil
}

// StoreLog stores one entry.
func (s *store) StoreLog(entry *hraft.Log) error { return s.add(diskRecord{Entry: entry}) }

// StoreLogs returns when the entries are safe.
func (s *store) StoreLogs(entries []*hraft.Log) error {
	if s.stores != nil && len(entries) > 0 {
		s.stores(entries[len(entries)-1])
	}
	records := make([]diskRecord, len(entries))
	for i, entry := range entries {
		records[i].Entry = entry
	}
	return s.add(records...)
}

// Set returns when the value is safe.
func (s *store) Set(key, value []byte) error {
	return s.vote(diskRecord{Key: string(key), Value: value})
}

// SetUint64 returns when the number is safe.
func (s *store) SetUint64(key []byte, n uint64) error {
	return s.vote(diskRecord{Key: string(key), Number: n})
}

func (s *store) vote(r diskRecord) error {
	if err := s.add(r); err != nil {
		s.fail(fmt.Errorf("persist the term or vote: %w", err))
	}
	return nil
}

// DeleteRange deletes entries, and writes the file anew without them. Some may be gone: the library makes snapshots and installs those of
// other nodes at the same time.
func (s *store) DeleteRange(from, to uint64) error {
	s.busy <- struct{}{}
	defer func() { <-s.busy }()
	first, _ := s.FirstIndex() // these cannot fail
	end, _ := s.LastIndex()
	if from, to = max(from, first), min(to, end); first == 0 || from > to {
		return nil
	}
	if s.removes != nil && from > first { // else the log begins behind a snapshot
		s.removes(from)
	}
	var left []diskRecord
	for _, r := range s.votes {
		left = append(left, r)
	}
	if s.last != nil {
		left = append(left, diskRecord{Snapshot: s.last})
	}
	for i := first; i <= end; i++ {
		var entry hraft.Log
		if (i < from || i > to) && s.GetLog(i, &entry) == nil {
			left = append(left, diskRecord{Entry: &entry})
		}
	}
	if err := s.rewrite(left); err != nil {
		return err
	}
	return s.InmemStore.DeleteRange(from, to)
}

// rewrite replaces the file, so that a crash leaves either the old one or the new one.
func (s *store) rewrite(records []diskRecord) error {
	lines, err := encode(records)
	if err != nil {
		return err
	}
	const fresh = storeName + ".new"
	if err := s.disk.Remove(fresh); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	f, err := s.disk.Open(fresh)
	if err != nil {
		return err
	}
	_, err = f.Write(lines)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	_ = s.file.Close() // not every system can replace a file that is open
	err = s.disk.Rename(fresh, storeName)
	if err == nil {
		s.size = int64(len(lines))
	}
	var opening error
	s.file, opening = s.disk.Open(storeName)
	return errors.Join(err, opening)
}

func (s *store) close() error { return s.file.Close() }

// errSuperseded means that a newer snapshot was stored while this one was being written.
var errSuperseded = errors.New("superseded by the snapshot")

// sink is a snapshot that is being written.
type sink struct {
	bytes.Buffer
	store *store
	meta  hraft.SnapshotMeta
}

// Create begins a snapshot.
func (s *store) Create(version hraft.SnapshotVersion, index, term uint64, members hraft.Configuration,
	membersIndex uint64, _ hraft.Transport,
) (hraft.SnapshotSink, error) {
	return &sink{store: s, meta: hraft.SnapshotMeta{
		Version: version, ID: fmt.Sprintf("%d-%d", term, index), Index: index, Term: term,
		Configuration: members, ConfigurationIndex: membersIndex,
	}}, nil
}

// ID identifies the snapshot.
func (s *sink) ID() string { return s.meta.ID }

// Cancel drops what was written.
func (s *sink) Cancel() error { return nil }

// Close returns when the snapshot is safe. If it is from another node, and the log here is another one, that goes, up to the end of the
// snapshot. The library keeps it: then it would send these entries to others when it leads, and refuse the ones that follow the snapshot
// (hashicorp/raft issue 697).
func (s *sink) Close() error {
	s.meta.Size = int64(s.Len())
	err := s.store.add(diskRecord{Snapshot: &snapshotRecord{s.meta, s.Bytes()}})
	if err != nil || s.store.asPublished {
		return err
	}

	// The library takes the snapshot that was closed last for the newest, so its last index would go back (hashicorp/raft issue 248).
	if newest := s.store.snapshotIndex.Load(); newest > s.meta.Index {
		return fmt.Errorf("%w at index %d", errSuperseded, newest)
	}

	var last hraft.Log
	if s.store.GetLog(s.meta.Index, &last) == nil && last.Term == s.meta.Term {
		return nil
	}
	if err := s.store.DeleteRange(0, s.meta.Index-1); err != nil {
		return err
	}
	// The library looks for the term of the last entry in the log, and not in the snapshot.
	return s.store.add(diskRecord{Entry: &hraft.Log{Index: s.meta.Index, Term: s.meta.Term, Type: hraft.LogNoop}})
}

// List returns the last snapshot.
func (s *store) List() (all []*hraft.SnapshotMeta, err error) {
	s.busy <- struct{}{}
	defer func() { <-s.busy }()
	if s.last != nil {
		all = append(all, &s.last.Meta)
	}
	return all, nil
}

// Open returns the data of the last snapshot.
func (s *store) Open(id string) (*hraft.SnapshotMeta, io.ReadCloser, error) {
	s.busy <- struct{}{}
	defer func() { <-s.busy }()
	if s.last == nil || s.last.Meta.ID != id {
		return nil, nil, fmt.Errorf("snapshot %q not found", id)
	}
	return &s.last.Meta, io.NopCloser(bytes.NewReader(s.last.Data)), nil
}
