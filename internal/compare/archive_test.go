package compare

import (
	"archive/tar"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// pack replaces the directory of a run with its archive, as tar does.
func pack(t *testing.T, dir string) {
	t.Helper()
	parent := t.TempDir()
	if err := os.Rename(dir, filepath.Join(parent, filepath.Base(dir))); err != nil {
		t.Fatal(err)
	}
	file, err := os.Create(dir + store.ArchiveSuffix)
	if err != nil {
		t.Fatal(err)
	}
	compressed, _ := zstd.NewWriter(file) // it fails only for invalid options
	archive := tar.NewWriter(compressed)
	if err := errors.Join(archive.AddFS(os.DirFS(parent)), archive.Close(), compressed.Close(), file.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestARunIsReadFromItsArchive(t *testing.T) {
	testtier.Checkout(t, "../..")
	const released = "../../cmd/cli/testdata/released/dc3d278/comparison/20261230T112936Z-raft-register-yaus"
	want, err := gatherRun(released)
	if err != nil {
		t.Fatal(err)
	}
	copyOf := func() string {
		dir := filepath.Join(t.TempDir(), "run")
		if err := os.CopyFS(dir, os.DirFS(released)); err != nil {
			t.Fatal(err)
		}
		return dir
	}

	dir := copyOf()
	pack(t, dir)
	got, err := gatherRun(dir)
	if err != nil || got.Folder != dir+store.ArchiveSuffix || len(got.History.Pairs) != len(want.History.Pairs) || len(got.History.Strikes) == 0 {
		t.Errorf("%s has %d of %d operations: %v", got.Folder, len(got.History.Pairs), len(want.History.Pairs), err)
	}

	if err := os.Truncate(dir+store.ArchiveSuffix, 2000); err != nil {
		t.Fatal(err)
	}
	if _, err := gatherRun(dir); err == nil || !strings.Contains(err.Error(), "cannot unpack") {
		t.Errorf("a truncated archive: %v", err)
	}

	dir = copyOf()
	histories, _ := fs.Glob(os.DirFS(dir), store.HistoryFile+"*")
	if err := os.Remove(filepath.Join(dir, histories[0])); err != nil {
		t.Fatal(err)
	}
	pack(t, dir)
	if _, err := gatherRun(dir); err == nil || !strings.Contains(err.Error(), "is incomplete") {
		t.Errorf("an archive without a history: %v", err)
	}
}
