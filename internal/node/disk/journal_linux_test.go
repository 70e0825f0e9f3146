package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// TestARemovedDirectoryComesBackWithItsOwner matters in containers, where the disk's process is root and the server is not.
func TestARemovedDirectoryComesBackWithItsOwner(t *testing.T) {
	const user, group = 999, 998
	dir := filepath.Join(t.TempDir(), "dir")
	if err := errors.Join(os.Mkdir(dir, 0o700), os.Chown(dir, user, group)); err != nil {
		t.Skip("needs root:", err)
	}

	undo, err := newJournal(0).beforeRemoval(dir)
	if err != nil {
		t.Fatal(err)
	}
	var now unix.Stat_t
	if err := errors.Join(os.Remove(dir), undo(), unix.Stat(dir, &now)); err != nil || now.Uid != user || now.Gid != group {
		t.Errorf("it belongs to %d:%d, error %v", now.Uid, now.Gid, err)
	}
}

func TestALossOfOnlyMetadataIsNotNothing(t *testing.T) {
	j := newJournal(0)
	j.names = append(j.names, func() error { return nil })
	for _, want := range []int64{1, 0} {
		if lost, err := j.forget(); lost != want || err != nil {
			t.Errorf("lost %d bytes, want %d; error %v", lost, want, err)
		}
	}
}

func TestManyUnsyncedFilesDoNotUseUpTheDescriptors(t *testing.T) {
	j := newJournal(1 << 30)
	j.fileLimit = 3
	dir := t.TempDir()
	for inode := range uint64(10) {
		path := filepath.Join(dir, fmt.Sprint(inode))
		j.Lock()
		err := os.WriteFile(path, nil, 0o600)
		if err == nil {
			_, err = j.track(path, inode)
		}
		j.unlock()
		if err != nil || len(j.files) != int(inode+1)%4 {
			t.Fatalf("after %d files, %d are open; error %v", inode+1, len(j.files), err)
		}
	}
	j.syncAll()
}
