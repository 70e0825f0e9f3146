package testtier

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The packages of a miniature of this module, grouped by the changes that select them.
const (
	alwaysSelected = "cmd/capsize targets/etcd targets/redis "
	checkerSuites  = "checkers workloads harness targets/lww targets/raft cmd/capsize/internal/brokensystems cmd/capsize/internal/quirks "
	corePackages   = alwaysSelected + checkerSuites + "nemesis targets/sqlclient "
	allPackages    = corePackages + "targets/nats targets/postgres"
)

// createMiniature is a script that commits the miniature. Only its PostgreSQL uses sqlclient.
const createMiniature = `
go mod init example.com/miniature
for dir in ` + allPackages + `; do mkdir -p $dir && echo 'package p' >$dir/p.go; done
for dir in targets/{etcd,redis,nats,postgres}/testdata; do mkdir $dir && touch $dir/suite.yaml; done
echo 'import _ "example.com/miniature/targets/sqlclient"' >>targets/postgres/p.go
git init
git add .
git commit -m release
git tag release
`

func TestCISelectsWhatAChangeCanAffect(t *testing.T) {
	System(t)
	for _, c := range []struct{ name, change, base, want string }{
		{"nothing", "", "release", alwaysSelected},
		{"the changelog", "touch CHANGELOG.md", "release", alwaysSelected},
		{"an edit", "echo >>checkers/p.go", "release", alwaysSelected + checkerSuites},
		{"an untracked file", "touch targets/nats/testdata/new", "release", alwaysSelected + "targets/nats"},
		{"a commit", "echo >>targets/nats/p.go; git commit -am change", "release", alwaysSelected + "targets/nats"},
		{"the core", "echo >>nemesis/p.go", "release", corePackages},
		{"a dependency of one datastore", "echo >>targets/sqlclient/p.go", "release", corePackages + "targets/postgres"},
		{"the build of the stand-ins", "echo >>.ci/images", "release", allPackages},
		{"an unknown base", "", "unknown", allPackages},
		{"the nightly tier", "export " + nightlyVariable + "=1", "release", allPackages},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := affectedBy(t, c.change, c.base)
			if want := slices.Sorted(strings.FieldsSeq(c.want)); !slices.Equal(got, want) {
				t.Errorf("selected %q, want %q", got, want)
			}
		})
	}
}

// affectedBy runs a script in a new miniature, and returns the directories that .ci/affected then prints, in order.
func affectedBy(t *testing.T, change, base string) []string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, ".ci"), os.DirFS(filepath.Join(ModuleRoot(), ".ci"))); err != nil {
		t.Fatal(err)
	}

	var messages strings.Builder
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", "{"+createMiniature+change+"\n} >&2; bash .ci/affected "+base)
	cmd.Dir = dir
	cmd.Stderr = &messages
	cmd.Env = append(os.Environ(), nightlyVariable+"=", "GIT_CONFIG_GLOBAL="+os.DevNull,
		"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.com")
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, messages.String())
	}
	return slices.Sorted(strings.FieldsSeq(string(output)))
}
