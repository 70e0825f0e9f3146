package damage

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		path := filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o755))
		must(t, os.WriteFile(path, []byte(content), 0o644))
	}
}

func read(t *testing.T, dir, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(dir, name))
	must(t, err)
	return content
}

func TestDamageHitsExactlyTheReportedNonZeroByte(t *testing.T) {
	padding := strings.Repeat("\x00", blockSize-1)
	files := map[string]string{"wal/1.wal": padding + "ab" + padding + "c" + padding, "meta": "m", "zeros": padding, "empty": ""}
	type place struct {
		file   string
		offset int64
	}
	hit := map[place]bool{}
	dir := t.TempDir()

	for seed := range uint64(40) {
		request := Request{Seed: seed, Truncate: seed%2 == 1}
		write(t, dir, files)
		first, err := Apply(dir, request)
		must(t, err)
		write(t, dir, files)
		got, err := Apply(dir, request)
		must(t, err)
		if got != first {
			t.Fatalf("seed %d chose %+v and then %+v", seed, first, got)
		}
		hit[place{got.File, got.Offset}] = true

		for name, content := range files {
			want := []byte(content)
			switch {
			case name == got.File && request.Truncate:
				want = want[:got.Offset]
			case name == got.File:
				want[got.Offset] ^= 1 << got.Bit
			}
			if !bytes.Equal(read(t, dir, name), want) {
				t.Fatalf("seed %d reported %+v, which does not describe %s", seed, got, name)
			}
		}
	}

	want := map[place]bool{
		{"meta", 0}: true, {"wal/1.wal", blockSize - 1}: true, {"wal/1.wal", blockSize}: true, {"wal/1.wal", 2 * blockSize}: true,
	}
	if !maps.Equal(hit, want) {
		t.Errorf("damaged %v, want every non-zero byte: %v", hit, want)
	}
}

func TestConfigurationAndOtherDirectoriesAreSpared(t *testing.T) {
	dir, outside := t.TempDir(), t.TempDir()
	write(t, outside, map[string]string{"file": "outside"})
	write(t, dir, map[string]string{"server.conf": "port 1"})
	must(t, os.Link(filepath.Join(dir, "server.conf"), filepath.Join(dir, "hard")))
	for name, target := range map[string]string{"soft": "server.conf", "dir": outside, "file": filepath.Join(outside, "file"), "loop": "."} {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Skip("this system has no symbolic links:", err)
		}
	}

	for _, pattern := range []string{"", "file", "dir/*", "../*/file"} {
		if got, err := Apply(dir, Request{Pattern: pattern, Spare: []string{"server.conf", "missing"}}); err != nil || got.File != "" {
			t.Errorf("pattern %q: damaged %+v, error %v", pattern, got, err)
		}
	}
	if got, err := Apply(dir, Request{}); err != nil || !slices.Contains([]string{"server.conf", "hard"}, got.File) {
		t.Errorf("without spared files: damaged %+v, error %v", got, err)
	}
	if content := read(t, outside, "file"); string(content) != "outside" {
		t.Errorf("a file outside the directory now has %q", content)
	}
}

func TestPatternsMatchTheEndOfAPath(t *testing.T) {
	const name = "streams/orders/msgs/1.blk"
	for pattern, want := range map[string]bool{
		"": true, "*": true, ".blk": true, "*.blk": true, "msgs/*.blk": true, "*/msgs/?.blk": true, name: true,
		"msgs": false, "*.wal": false, "orders/*.blk": false, "more/" + name: false,
	} {
		if got := matches(pattern, name); got != want {
			t.Errorf("pattern %q: got %t, want %t", pattern, got, want)
		}
	}
}
