package gobuild

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/git"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestRevisions(t *testing.T) {
	isolate(t)
	if _, err := exec.LookPath("git"); err != nil {
		testtier.System(t).Skip("this test requires git")
	}
	repository := files{
		"go.mod": goMod, "cmd/db/main.go": printing(`"committed"`), ".gitattributes": "cmd export-ignore\n",
	}.writeTo(t, t.TempDir())
	run := func(args ...string) string {
		t.Helper()
		output, err := git.Run(t.Context(), repository, []string{"GIT_CONFIG_GLOBAL=/dev/null"}, args...)
		if err != nil {
			t.Fatal(err)
		}
		return output
	}
	run("init")
	run("add", ".")
	run("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", "first")
	files{"cmd/db/main.go": printing(`"edited"`), "cmd/new/main.go": printing("1")}.writeTo(t, repository)
	run("add", "cmd/new")
	before := run("status", "--porcelain")

	build := func(line, revision string) (harness.Executable, error) {
		r := request(t, harness.NativeRuntime, line)
		r.Revision = revision
		return Build(t.Context(), r, func(string) {})
	}
	t.Chdir(filepath.Join(repository, "cmd"))
	hashes := map[string]bool{}
	for _, line := range []string{"go run ./db", "go run " + repository + "/cmd/db"} {
		server, err := build(line, "HEAD")
		if err != nil {
			t.Fatal(err)
		}
		hashes[server.SHA256] = true
		if said, _ := exec.Command(server.Path).CombinedOutput(); string(said) != "committed" || server.Revision != run("rev-parse", "HEAD") {
			t.Errorf("%s: the server of the commit %q says %q", line, server.Revision, said)
		}
	}
	if after := run("status", "--porcelain"); after != before || len(hashes) != 1 {
		t.Errorf("two builds have %d hashes, and the status changed from\n%s\nto\n%s", len(hashes), before, after)
	}

	for _, c := range [][3]string{
		{"go run ./db", "v9", `unknown git revision "v9"`},
		{"go run ./db", "--all", "unknown git revision"},
		{"go run ./new", "HEAD", "the revision HEAD does not have cmd/new"},
		{"go run ../../other", "HEAD", "is outside the repository"},
	} {
		if _, err := build(c[0], c[1]); !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%s at %s: got %v, want %s", c[0], c[1], err, c[2])
		}
	}
}
