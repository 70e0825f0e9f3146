//go:build unix

package indocker

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/projectdir"
)

func TestTheContainerGetsTheProjectAndTheNamedPaths(t *testing.T) {
	home := projectdir.Resolve(t.TempDir())
	t.Setenv("HOME", home)
	files := fstest.MapFS{
		".git/HEAD": {}, "app/.git/HEAD": {}, "app/kv/main.go": {}, "lib/go.mod": {}, "logs/a.jsonl": {}, "disk/file": {},
		"app/go.mod": {Data: []byte("module app\nreplace lib => ../lib\nreplace gone => ../gone\n")},
	}
	if err := errors.Join(os.CopyFS(home, files), os.Symlink(home+"/disk", home+"/app/kv/linked")); err != nil {
		t.Fatal(err)
	}

	for path, want := range map[string]string{
		"results/runs":          "app lib",
		"/dev/stdout":           "app lib",
		"../../logs/a.jsonl":    "app lib logs",
		home + "/disk/new/runs": "app disk lib",
		"linked/runs":           "app disk lib",
	} {
		shared, err := sharedPaths(home+"/app/kv", []string{path})
		if got := strings.ReplaceAll(strings.Join(shared, " "), home+"/", ""); got != want || err != nil {
			t.Errorf("with %s, the container gets %q (%v), want %q", path, got, err, want)
		}
	}
	if _, err := sharedPaths(home+"/app", []string{"/no-such-directory/runs"}); !errors.Is(err, harness.ErrRefused) {
		t.Errorf("sharing the root directory gives %v", err)
	}
}

func TestTheContainerGetsTheUsersVariablesButNotTheHosts(t *testing.T) {
	w := workspace{variables: map[string]string{"HOME": homeDir}}
	got := w.environ([]string{"PATH=/opt/bin", "DB_PATH=/data", "HOME=/Users/a", "DOCKER_HOST=unix:///a", "GOROOT=/go", "CAPSIZE_SEED=1"})
	if want := []string{"DB_PATH=/data", "CAPSIZE_SEED=1", "HOME=" + homeDir}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
