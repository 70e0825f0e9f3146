package store

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestARunIsPackedAndUnpacked(t *testing.T) {
	run := Folder{filepath.Join(t.TempDir(), "20261219T180000Z-raft-k3f9")}
	files := map[string]string{RunFile: "{}", HistoryFile: "a\nb\n", "nodes/n1/node.log": "hello"}
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(run.Path(name)), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(run.Path(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	_ = os.Symlink(secret, run.Path(FaultsFile)) // where there are symbolic links
	if err := os.WriteFile(run.Path("notes.txt"), []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := run.Pack(&out); err != nil {
		t.Fatal(err)
	}
	got, dir, err := unpacked(t, out.Bytes())
	if err != nil || got.ID() != run.ID() {
		t.Fatalf("%+v, %v", got, err)
	}
	found := 0
	err = fs.WalkDir(os.DirFS(dir), run.ID(), func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			text, _ := os.ReadFile(filepath.Join(dir, name))
			found++
			if want := files[strings.TrimPrefix(name, run.ID()+"/")]; want == "" || string(text) != want {
				t.Errorf("%s is %q", name, text)
			}
		}
		return err
	})
	if err != nil || found != len(files) {
		t.Errorf("%d files, %v", found, err)
	}
}

func unpacked(t *testing.T, data []byte) (Folder, string, error) {
	t.Helper()
	file, dir := filepath.Join(t.TempDir(), "run.zip"), filepath.Join(t.TempDir(), "into")
	if err := os.WriteFile(file, data, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	f, err := Unpack(file, dir)
	if beside, _ := os.ReadDir(filepath.Dir(dir)); len(beside) != 1 {
		t.Errorf("something was written outside: %v", beside)
	}
	return f, dir, err
}

func TestHostileZipsAreRefused(t *testing.T) {
	type entry struct {
		name string
		mode fs.FileMode
	}
	run := entry{"r/run.json", 0}
	for want, entries := range map[string][]entry{
		`unexpected file "../run.json"`:                              {{"../run.json", 0}},
		`unexpected file "/etc/run.json"`:                            {{"/etc/run.json", 0}},
		`unexpected file "r/../../run.json"`:                         {run, {"r/../../run.json", 0}},
		`unexpected file "r/nodes/../x.log"`:                         {run, {"r/nodes/../x.log", 0}},
		`unexpected file "r/.bashrc"`:                                {run, {"r/.bashrc", 0}},
		`unexpected file "q/run.json"`:                               {run, {"q/run.json", 0}},
		`unexpected file "r/history.jsonl"`:                          {run, {"r/history.jsonl", fs.ModeSymlink}},
		`"r/run.json": openat r/run.json: file exists`:               {run, run},
		"is not a run archive: it does not contain run.json":         {{"r/history.jsonl", 0}},
		"run.zip is not a run archive: it does not contain run.json": nil,
		`unexpected file ".\\run.json"`:                              {{`.\run.json`, 0}},
		`unexpected file "r/nodes/n1/a/b.log"`:                       {run, {"r/nodes/n1/a/b.log", 0}},
	} {
		var out bytes.Buffer
		w := zip.NewWriter(&out)
		for _, e := range entries {
			header := &zip.FileHeader{Name: e.name}
			header.SetMode(e.mode)
			part, err := w.CreateHeader(header)
			if err != nil {
				t.Fatal(err)
			}
			_, _ = part.Write([]byte("{}"))
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		if _, _, err := unpacked(t, out.Bytes()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, expected %s", err, want)
		}
	}
	if _, _, err := unpacked(t, []byte("PK no")); err == nil || !strings.Contains(err.Error(), "not a valid zip") {
		t.Errorf("no zip: %v", err)
	}
}

// A zip of a few kB can have terabytes of zeros.
func TestTooMuchIsNotUnpacked(t *testing.T) {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	part, err := w.Create("r/run.json")
	if err != nil {
		t.Fatal(err)
	}
	_, _ = part.Write(make([]byte, 1<<20))
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	in, err := zip.NewReader(bytes.NewReader(out.Bytes()), int64(out.Len()))
	if err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = root.Close() }()
	if n, err := unpack(in.File[0], root, 1000); err == nil || n > 1001 {
		t.Errorf("%d bytes were written, %v", n, err)
	}
}
