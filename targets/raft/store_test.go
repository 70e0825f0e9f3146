package raft

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	hraft "github.com/hashicorp/raft"
)

// What a node has stored is there after a restart, without a line that a crash has cut short.
func TestStoreKeepsEverything(t *testing.T) {
	disk := folder(t.TempDir())
	path := filepath.Join(string(disk), storeName)
	open := func() *store {
		s, err := openStore(disk, func(err error) { t.Fatal(err) })
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.close() })
		return s
	}
	ok := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s := open()
	if exists, err := hraft.HasExistingState(s, s, s); exists || err != nil {
		t.Errorf("a new store: %v, %v", exists, err)
	}
	if _, err := s.Get([]byte("vote")); err == nil || err.Error() != "not found" {
		t.Errorf("nothing is stored: %v, and the library wants another text", err)
	}
	for i := range uint64(9) {
		ok(s.StoreLogs([]*hraft.Log{{Index: 2*i + 1, Term: 2, Data: []byte("x")}, {Index: 2*i + 2, Term: 2}}))
	}
	ok(s.SetUint64([]byte("term"), 4))
	ok(s.SetUint64([]byte("term"), 5))
	ok(s.Set([]byte("vote"), []byte("n3")))
	for _, index := range []uint64{7, 6} { // one that took longer than the next
		writing, err := s.Create(1, index, 2, hraft.Configuration{}, 1, nil)
		ok(err)
		_, err = writing.Write([]byte{byte(index)})
		ok(err)
		if err := writing.Close(); index == 7 {
			ok(err)
		} else if !errors.Is(err, errSuperseded) {
			t.Fatalf("closing the older snapshot: %v", err)
		}
	}
	check := func(when string, s *store, from, to uint64) {
		t.Helper()
		first, _ := s.FirstIndex()
		last, _ := s.LastIndex()
		var entry hraft.Log
		if first != from || last != to || s.GetLog(from, &entry) != nil || string(entry.Data) != "x" {
			t.Errorf("%s: entries %d to %d, the first is %+v", when, first, last, entry)
		}
		term, _ := s.GetUint64([]byte("term"))
		vote, _ := s.Get([]byte("vote"))
		if term != 5 || string(vote) != "n3" {
			t.Errorf("%s: term %d, vote %s", when, term, vote)
		}
		all, _ := s.List()
		if len(all) != 1 || all[0].Index != 7 {
			t.Fatalf("%s: snapshots %+v", when, all)
		}
		_, from7, err := s.Open(all[0].ID)
		ok(err)
		if data, _ := io.ReadAll(from7); len(data) != 1 || data[0] != 7 {
			t.Errorf("%s: the snapshot holds %v", when, data)
		}
	}
	check("at once", s, 1, 18)
	check("after a restart", open(), 1, 18)
	s = open()
	ok(s.DeleteRange(1, 4))
	ok(s.DeleteRange(17, 18))
	ok(s.StoreLog(&hraft.Log{Index: 17}))
	check("without some entries", s, 5, 17)
	whole, err := os.ReadFile(path)
	ok(err)
	ok(os.WriteFile(path, append(whole, `{"Entry":{"Ind`...), 0o600))
	s = open()
	check("with half a line", s, 5, 17)
	ok(s.StoreLog(&hraft.Log{Index: 18}))
	check("and gone on", open(), 5, 18)
	ok(os.WriteFile(path, []byte("{\n"), 0o600))
	if _, err := openStore(disk, nil); err == nil {
		t.Error("a store that cannot be read was taken for a new one")
	}
}

// A snapshot of another node can empty the log while an own one is made, which then removes entries that are gone.
func TestStoreForgetsEntriesOnce(t *testing.T) {
	s, err := openStore(folder(t.TempDir()), func(err error) { t.Fatal(err) })
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.close() }()
	step := func(err error, from, to uint64) {
		t.Helper()
		first, _ := s.FirstIndex()
		last, _ := s.LastIndex()
		if err != nil || first != from || last != to {
			t.Fatalf("entries %d to %d, expected %d to %d; error %v", first, last, from, to, err)
		}
	}
	step(s.StoreLogs([]*hraft.Log{{Index: 5}, {Index: 6}, {Index: 7}}), 5, 7)
	step(s.DeleteRange(5, 7), 0, 0)
	step(s.DeleteRange(5, 6), 0, 0)
	step(s.StoreLogs([]*hraft.Log{{Index: 9}, {Index: 10}}), 9, 10)
	step(s.DeleteRange(5, 6), 9, 10)
	step(s.DeleteRange(0, 9), 10, 10)
}

// What a node wrote as a leader that nobody followed is no part of the log that a snapshot continues.
func TestSnapshotOfAnotherLogReplacesEntries(t *testing.T) {
	for name, c := range map[string]struct {
		term, first uint64 // of the entries that are left
		asPublished bool
	}{
		"the same log":            {2, 5, false},
		"another one":             {3, 7, false},
		"another, as the library": {3, 5, true},
	} {
		s, err := openStore(folder(t.TempDir()), func(err error) { t.Fatal(err) })
		if err != nil {
			t.Fatal(err)
		}
		s.asPublished = c.asPublished
		err = s.StoreLogs([]*hraft.Log{{Index: 5, Term: 2}, {Index: 6, Term: 2}, {Index: 7, Term: 2}, {Index: 8, Term: 2}})
		if err != nil {
			t.Fatal(err)
		}
		writing, err := s.Create(1, 7, c.term, hraft.Configuration{}, 1, nil)
		if err == nil {
			err = writing.Close()
		}
		var last hraft.Log
		if first, _ := s.FirstIndex(); err != nil || first != c.first || s.GetLog(7, &last) != nil || !c.asPublished && last.Term != c.term {
			t.Errorf("%s: the log begins at %d, expected %d; the snapshot ends with %+v; error %v", name, first, c.first, last, err)
		}
		_ = s.close()
	}
}
