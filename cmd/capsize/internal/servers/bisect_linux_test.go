package servers

import (
	"html"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const relayDir = root + "/targets/program/examples/relay"

// generatedPlan tests a server whose source the build command generates. It is simulated, so the host's load cannot change a verdict.
const generatedPlan = `target: relay
build: cp main.go.in main.go
run: go run . {name}
runtime: simulation
speaks: http
calls: {read: "GET /{key}", write: "PUT /{key} {value}"}
empty_if: 404
nemesis: partition:n2
interval: 2s
fault_duration: 1500ms
time_limit: 6s
seed: 1
`

func TestAPublishedNightlyRunLeadsToTheGuiltyCommit(t *testing.T) {
	t.Parallel()
	nativetest.Need(testtier.System(t), "bash", "go", "git")
	home := project{t, t.TempDir()}
	home.typed("git init -q --bare -b main origin && git init -q -b main ci && git -C ci remote add origin ../origin && mkdir ci/server", 0)
	ci := project{t, filepath.Join(home.dir, "ci", "server")}
	commit := func(subject, source string) (description string) {
		ci.write("main.go.in", source)
		return strings.TrimSpace(ci.typed("git add . && git commit -q --allow-empty -m '"+subject+"' && git log -1 --abbrev=10 --format='%h (%s)'", 0))
	}
	const nightly = "capsize nightly --allow-command --runs 3 --published-on origin/nights"

	buggy := capsizetest.ReadFile(t, relayDir+"/main.go")
	correct := strings.Replace(buggy, "found &&", "false && found &&", 1)
	ci.write("go.mod", "module relay\n\ngo 1.27\n")
	ci.write(".gitignore", "main.go\n")
	ci.write("capsize.yaml", generatedPlan)
	good := commit("add a server", correct)
	ci.typed(nightly, 0, "No failures")
	if status := ci.typed("git status --porcelain", 0); status != "" {
		t.Errorf("git does not ignore the results:\n%s", status)
	}

	commit("harmless", correct)
	commit("does not compile", "package main\n\nfunc")
	commit("compiles again", correct)
	commit("serve from the cache", buggy)
	bad := commit("unrelated", buggy)
	between := "between commits " + good + " and " + bad
	ci.typed(nightly, 1, between)

	// The next nightly run replaces the page, which must still lead to the commit.
	commit("later", buggy)
	ci.typed(nightly, 0)
	ci.typed("cat results/nights/junit.xml", 0, `failures="1"`)
	ci.typed("cat results/nights/nightly.html", 0, between, "git bisect start")
	var night nights.Night
	out := store.Folder{Dir: filepath.Join(ci.dir, "results", "nights")}
	if err := out.ReadJSON("nightly.json", &night); err != nil || len(night.Known) == 0 {
		t.Fatalf("no known failure: %v", err)
	}
	failure := night.Known[0]
	rerun := regexp.MustCompile(`<dt>Rerun</dt><dd><code>(.*?)</code>`).FindStringSubmatch(capsizetest.ReadFile(t, out.Path(failure.Folder, store.ReportFile)))
	if rerun == nil {
		t.Fatal("the run's page has no command that reruns it")
	}

	// The clone is older than the branch, and nothing remains of the machine that made the runs.
	home.typed("git -C ci push -q origin main && git clone -q origin laptop", 0)
	ci.typed("cd results/nights && git init -q && git add -f . && git commit -qm nightly && git push -q ../../../../origin HEAD:nights", 0)
	home.typed("rm -rf ci", 0)
	home.typed("cd laptop/server && "+failure.Repro, 1, "reproduced exactly")
	home.typed("cd laptop/server && "+html.UnescapeString(rerun[1]), 1, "reproduced exactly")
	home.typed("cd laptop && "+failure.Bisect, 0, "the violation recurred in 0 of")
	home.typed("git -C laptop log -1 --format=%s refs/bisect/bad", 0, "serve from the cache")

	home.typed("cd laptop && capsize show origin/nights:runs/gone", 2, "does not contain runs/gone")
	home.typed("cd laptop && capsize show upstream/nights:runs/gone", 2, "no remote named upstream")
}

func TestTheBuildCommand(t *testing.T) {
	t.Parallel()
	p := newProject(t, "git")
	p.write("capsize.yaml", "build: echo built >>builds; cp kv server\nrun: ./server\nspeaks: http\nnemesis: none\ntime_limit: 2s\n")
	p.typed("git init -q && git add capsize.yaml && git commit -qm first", 0)

	p.typed("capsize run", 2, "build: echo built", "--allow-command")
	p.typed("test ! -e builds", 0)
	p.typed("capsize run --allow-command --runs 2 --jobs 1", 0)
	if builds := p.typed("cat builds", 0); builds != "built\n" {
		t.Errorf("two runs need one build, but made %q", builds)
	}
	p.typed("cat results/runs/latest/run.json", 0, `"subject": "first", "built": true`)

	const failing = "capsize run --allow-command --build 'echo $((6*7)) errors; false; true'"
	p.typed(failing, 4, "42 errors", "the build command failed")
	p.typed(failing+" --bisect 'stale read'", 125)
	p.typed("capsize run --allow-command --build 'make -C {here}'", 2, `"$PWD"`)
}
