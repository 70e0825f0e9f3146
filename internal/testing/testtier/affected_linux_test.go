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
	alwaysSelected  = "cmd/capsize "
	basicDatastores = alwaysSelected + "targets/etcd targets/redis "
	verdictPackages = "checkers harness/consistency harness/record internal/judge internal/judge/rules "
	verdictSuites   = basicDatastores + verdictPackages +
		"workloads harness targets/lww targets/raft cmd/capsize/internal/brokensystems cmd/capsize/internal/quirks "
	reportPackages = "internal/report internal/report/runreport "
	corePackages   = verdictSuites + reportPackages + "internal/host/store nemesis internal/datastore/sqlclient "
	allPackages    = corePackages + "targets/nats targets/postgres"
)

const (
	manualGroups = string(Browser + " " + Manual + " ")
	allGroups    = manualGroups + string(Scripts)
)

// createMiniature is a script that commits the miniature. Only its PostgreSQL uses sqlclient.
const createMiniature = `
go mod init example.com/miniature
for dir in ` + allPackages + `; do mkdir -p $dir && echo 'package p' >$dir/p.go; done
for dir in targets/{etcd,redis,nats,postgres}/testdata; do mkdir $dir && touch $dir/suite.yaml; done
echo 'import _ "example.com/miniature/targets/sqlclient"' >>targets/postgres/p.go
edit() { for file; do mkdir -p "$(dirname $file)" && echo >>$file; done; }
edit README.md docs/tutorial.md
git init
git add .
git commit -m release
git tag release
`

func TestCISelectsWhatAChangeCanAffect(t *testing.T) {
	System(t)
	for _, c := range []struct{ name, change, base, want string }{
		{"nothing", "", "release", alwaysSelected},
		{"the changelog", "edit CHANGELOG.md", "release", alwaysSelected},
		{"evidence", "edit docs/evidence/nats.md docs/reference/datastores/nats.md", "release", alwaysSelected},
		{"an untracked file", "edit targets/nats/testdata/new", "release", basicDatastores + "targets/nats"},
		{"a commit", "edit targets/nats/p.go; git commit -am change", "release", basicDatastores + "targets/nats"},

		{"a checker", "edit checkers/p.go", "release", verdictSuites},
		{"a guarantee", "edit harness/consistency/p.go", "release", verdictSuites},
		{"a record", "edit harness/record/p.go", "release", verdictSuites},
		{"the judge", "edit internal/judge/p.go", "release", verdictSuites},
		{"a rule", "edit internal/judge/rules/p.go docs/reference/rules.md CHANGELOG.md .ci/same-changes", "release", verdictSuites},
		{"a rule and a script", "edit internal/judge/rules/p.go cmd/cli/testdata/script/a.txtar", "release", verdictSuites + "scripts"},

		{"a report", "edit internal/report/runreport/p.go", "release", alwaysSelected + reportPackages + allGroups},
		{"the style of pages", "edit internal/report/layout/page.css", "release", alwaysSelected + reportPackages + allGroups},
		{
			"expected reports", "edit internal/report/testdata/a.txt results/gallery/index.html results/gallery/a/b/{compare.html,comparison.json}",
			"release", alwaysSelected + reportPackages + allGroups,
		},

		{"a page", "edit docs/tutorial.md", "release", alwaysSelected + manualGroups},
		{"a removed page", "git rm docs/tutorial.md", "release", alwaysSelected + manualGroups},
		{"the README", "edit README.md", "release", alwaysSelected + manualGroups},
		{"the guide for contributors", "edit CONTRIBUTING.md", "release", alwaysSelected + manualGroups},
		{"all three", "edit harness/record/p.go internal/report/p.go README.md", "release", verdictSuites + reportPackages + allGroups},

		{"the core", "edit nemesis/p.go", "release", corePackages},
		{"the core and a report", "edit harness/p.go internal/report/p.go", "release", corePackages},
		{"a name that begins like a report's", "edit harness/reporter.txt", "release", corePackages},
		{"the harness beside the verdict", "edit internal/host/store/p.go", "release", corePackages},
		{"an example's README", "edit targets/program/examples/README.md", "release", corePackages},
		{"a plan of the gallery", "edit results/gallery/a/repro.yaml", "release", corePackages},
		{"a basic datastore", "edit targets/redis/p.go", "release", corePackages},
		{"a dependency of one datastore", "edit internal/datastore/sqlclient/p.go", "release", corePackages + "targets/postgres"},
		{"the build of the stand-ins", "edit .ci/images", "release", allPackages},
		{"an unknown base", "", "unknown", allPackages},
		{"the nightly tier", "export " + nightlyVariable + "=1", "release", allPackages},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			got := affectedBy(t, c.change, c.base)
			if want := slices.Sorted(strings.FieldsSeq(c.want)); !slices.Equal(got, want) {
				t.Errorf("selected %q, want %q", got, want)
			}
		})
	}
}

// affectedBy runs a script in a new miniature, and returns the directories and groups that .ci/affected then prints, in order.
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
