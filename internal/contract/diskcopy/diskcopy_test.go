package diskcopy

import (
	"archive/tar"
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
)

func TestACopyRestoresEveryByte(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	files := fstest.MapFS{"disk/empty": {}}
	for _, name := range strings.Fields("a b c d/e d/f d/g/h i j k l") {
		content := make([]byte, rng.IntN(200_000))
		for range min(len(content), rng.IntN(4)) { // so it has long runs of zeros, also at its end
			content[rng.IntN(len(content))] = 1
		}
		files["disk/"+name] = &fstest.MapFile{Data: content}
	}
	dir, archive := t.TempDir(), new(bytes.Buffer)
	w := tar.NewWriter(archive)
	link := func() error { return os.Symlink(dir, filepath.Join(dir, "disk", "link")) }
	if err := errors.Join(os.CopyFS(dir, files), link(), w.AddFS(files), w.Close()); err != nil {
		t.Fatal(err)
	}

	disk := FromDir("disk", filepath.Join(dir, "disk"), 1<<30)
	if !reflect.DeepEqual(disk, FromTar("disk", archive, 1<<30)) {
		t.Error("the copies of a directory and of its archive differ")
	}
	var encoded bytes.Buffer
	written := Write(&encoded, Cluster{Disks: []Disk{disk}})
	decoded, err := Read[Cluster](&encoded)
	restored := t.TempDir()
	if err := errors.Join(written, err, decoded.Extract(restored)); err != nil {
		t.Fatal(err)
	}
	for name, file := range files {
		if got, err := os.ReadFile(filepath.Join(restored, name)); err != nil || !bytes.Equal(got, file.Data) {
			t.Errorf("%s has %d bytes (%v), want the same %d", name, len(got), err, len(file.Data))
		}
	}
}

func TestTheLargestFilesAreOmittedButCanStillBeCompared(t *testing.T) {
	copyOf := func(limit int64) []File {
		c := Collector{Limit: limit}
		for _, content := range []string{"aaaaaa", "bb", "cccccccccccc", "ddd\x00\x00\x00\x00\x00\x00\x00\x00\x00"} {
			_ = c.Add(content[:1], strings.NewReader(content))
		}
		return c.Disk("n1", nil).Files
	}
	whole := copyOf(100)
	for i, f := range copyOf(10) {
		if want := f.Path == "a" || f.Path == "c"; f.IsOmitted() != want || f.Sum != whole[i].Sum {
			t.Errorf("%s: omitted: %t, want %t, with the same checksum", f.Path, f.IsOmitted(), want)
		}
	}
}

func TestNothingIsExtractedOutsideTheDirectory(t *testing.T) {
	parent := t.TempDir()
	dir := filepath.Join(parent, "disks")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	err := Cluster{Disks: []Disk{{Node: "n1", Files: []File{{Path: "../../outside"}}}}}.Extract(dir)
	if entries, _ := os.ReadDir(parent); err == nil || len(entries) != 1 {
		t.Errorf("the error is %v, and the parent has %v", err, entries)
	}
}
