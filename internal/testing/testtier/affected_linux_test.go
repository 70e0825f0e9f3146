package testtier

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The packages of a miniature of this module, grouped by the changes that select them.
const (
	alwaysSelected  = "cmd/capsize "
	basicDatastores = alwaysSelected + "targets/etcd targets/redis "
	verdictSuites   = alwaysSelected + "workloads harness targets/lww targets/raft cmd/capsize/internal/brokensystems "
	faultTests      = "TestAFault TestAQuirk "
	judgePackages   = "internal/judge internal/judge/rules "
	reportPackages  = "internal/report internal/report/runreport "
	corePackages    = verdictSuites + judgePackages + reportPackages + "checkers harness/record harness/plans nemesis " +
		"internal/host/store internal/simulation/lockstep internal/nightly internal/compare " +
		"internal/datastore/sqlclient targets/program targets/etcd targets/redis cmd/capsize/internal/quirks "
	allPackages = corePackages + "targets/nats targets/postgres"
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
echo 'import _ "example.com/miniature/internal/datastore/sqlclient"' >>targets/postgres/p.go
edit() { for file; do mkdir -p "$(dirname $file)" && echo >>$file; done; }
for test in night fault quirk; do
  printf 'package p\nimport "testing"\nfunc TestA%s(*testing.T) {}\n' ${test^} >cmd/capsize/internal/quirks/${test}s_test.go
done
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

		{"a checker", "edit checkers/p.go", "release", verdictSuites + "checkers"},
		{"a workload", "edit workloads/p.go", "release", verdictSuites + "targets/etcd targets/redis"},
		{"a record", "edit harness/record/p.go", "release", verdictSuites + "harness/record targets/etcd"},
		{"a fault", "edit nemesis/p.go", "release", verdictSuites + faultTests + "nemesis"},
		{"a rule", "edit internal/judge/rules/p.go docs/reference/rules.md .ci/same-changes", "release", verdictSuites + judgePackages},
		{"a script", "edit cmd/cli/testdata/script/a.txtar", "release", alwaysSelected + "scripts"},
		{"a plan key", "edit harness/plans/p.go", "release", alwaysSelected + "harness/plans targets/program scripts manual"},
		{"a comparison", "edit internal/compare/p.go", "release", alwaysSelected + "internal/compare scripts"},
		{"a night", "edit internal/nightly/p.go", "release", alwaysSelected + "internal/nightly TestANight scripts"},
		{"a suite", "edit cmd/capsize/internal/quirks/a.yaml", "release", alwaysSelected + "cmd/capsize/internal/quirks"},
		{"a report", "edit internal/report/runreport/p.go", "release", alwaysSelected + reportPackages + allGroups},
		{"the gallery's pages", "edit results/gallery/a/b/compare.html", "release", alwaysSelected + reportPackages + allGroups},
		{"a page", "edit docs/tutorial.md", "release", alwaysSelected + manualGroups},
		{"a removed page", "git rm docs/tutorial.md", "release", alwaysSelected + manualGroups},
		{"the README", "edit README.md", "release", alwaysSelected + manualGroups},
		{"the guide for contributors", "edit CONTRIBUTING.md", "release", alwaysSelected + manualGroups},
		{"two products", "edit checkers/p.go internal/report/p.go", "release", verdictSuites + "checkers " + reportPackages + allGroups},
		{"a move between two", "git mv nemesis/p.go checkers/q.go; echo 'package p' >nemesis/q.go", "release", verdictSuites + faultTests + "checkers nemesis"},
		{"the simulator", "edit internal/simulation/lockstep/p.go", "release", corePackages},
		{"the ground floor", "edit internal/host/store/p.go", "release", corePackages},
		{"a name that begins like a product's", "edit internal/reporter.txt", "release", corePackages},
		{"a plan of the gallery", "edit results/gallery/a/repro.yaml", "release", corePackages},
		{"a basic datastore", "edit targets/redis/p.go", "release", basicDatastores},
		{
			"a dependency of one datastore", "edit internal/datastore/sqlclient/p.go",
			"release", basicDatastores + "internal/datastore/sqlclient targets/postgres",
		},
		{"nothing has passed yet", "", "", allPackages},
		{"the build of the stand-ins", "edit .ci/images", "release", allPackages},
		{"an unknown base", "", "unknown", allPackages},
		{"the nightly tier", "export " + nightlyVariable + "=1", "release", allPackages},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			got := printedBy(t, c.change, ".ci/affected "+c.base)
			if want := slices.Sorted(strings.FieldsSeq(c.want)); !slices.Equal(got, want) {
				t.Errorf("selected %q, want %q", got, want)
			}
		})
	}
}

// printedBy runs a script in a new miniature, and returns the words that a command of CI then prints, in order.
func printedBy(t *testing.T, change, command string) []string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, ".ci"), os.DirFS(filepath.Join(ModuleRoot(), ".ci"))); err != nil {
		t.Fatal(err)
	}

	var messages strings.Builder
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", "{"+createMiniature+change+"\n} >&2; bash "+command)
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

// A directory that has been renamed would otherwise select nothing, and CI would pass without its tests.
func TestCISelectsOnlyDirectoriesThatExist(t *testing.T) {
	script, err := os.ReadFile(filepath.Join(ModuleRoot(), ".ci", "selects"))
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(script), "\nbasic=")
	table, _, _ = strings.Cut(strings.ReplaceAll(table, "$suites", "cmd/capsize/internal"), "\n)\n")

	paths := regexp.MustCompile(`\b(cmd|harness|internal|targets)(/[a-z]+)+\*?`).FindAllString(table, -1)
	if len(paths) == 0 {
		t.Fatal("found no directory, so this test looks in the wrong place")
	}
	for _, path := range paths {
		if found, err := filepath.Glob(filepath.Join(ModuleRoot(), path)); len(found) == 0 {
			t.Errorf("%s does not exist (%v)", path, err)
		}
	}
}

func TestCIRunsThePackagesThatAChangeReaches(t *testing.T) {
	System(t)
	const setup = `
mkdir -p internal/testing/tidy && echo 'package p' | tee p.go >internal/testing/tidy/p.go
for dir in targets/postgres checkers nemesis; do echo 'package p' >$dir/p_test.go; done
echo '// func TestChosen(' >>nemesis/p_test.go
git add . && git commit -m tests
`
	const always = ". cmd/capsize internal/testing/tidy "
	for _, c := range []struct{ name, change, selected, want string }{
		{"nothing", "edit CHANGELOG.md", "", always},
		{"an import", "edit internal/datastore/sqlclient/p.go", "", always + "targets/postgres"},
		{"a test's file", "edit checkers/testdata/a", "", always + "checkers"},
		{"the selection", "", "workloads TestChosen", always + "workloads nemesis"},
		{"the manual", "edit docs/tutorial.md", "", ". internal/testing/tidy " + allPackages},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			got := printedBy(t, setup+c.change, ".ci/reached HEAD "+c.selected+" | sed 's|^[^/]*/[^/]*|.|; s|^\\./||'")
			if want := slices.Sorted(strings.FieldsSeq(c.want)); !slices.Equal(got, want) {
				t.Errorf("reached %q, want %q", got, want)
			}
		})
	}
}
