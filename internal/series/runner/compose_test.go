package runner_test

import (
	"bytes"
	"errors"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
)

func writeProject(t *testing.T, image string) {
	t.Helper()
	text := "services: {db: {image: " + image + ", volumes: [./conf:/conf]}}"
	if err := os.WriteFile("compose.yaml", []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// inspectedProject changes to a new directory with a Compose project, and returns a plan for it that can be resolved.
func inspectedProject(t *testing.T, keys string) plans.Plan {
	t.Helper()
	t.Chdir(t.TempDir())
	writeProject(t, "trusted")
	p, err := plans.Parse([]byte("target: db\ncompose: compose.yaml\nspeaks: redis\nconnect: db:6379\nmembers: db\nseed: 1\n"+keys), "the plan")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// inputOfNewProject returns the input of the process that would simulate an inspectedProject.
func inputOfNewProject(t *testing.T) []byte {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("only Linux simulates a Compose project")
	}
	run, err := runnertest.New(t).Resolve(inspectedProject(t, "runtime: simulation"))
	if err != nil {
		t.Fatal(err)
	}
	child, err := run.VirtualChild()
	if err != nil {
		t.Fatal(err)
	}
	return child.Input
}

func TestASimulationRecordsOnlyTheProjectThatItsParentLoaded(t *testing.T) {
	input := inputOfNewProject(t)
	errAccepted := errors.New("the project was accepted")
	child := runner.Runner{Parts: plans.Parts{Program: func(plans.Plan) (harness.Target, error) { return nil, errAccepted }}}

	if err := child.RecordVirtual(bytes.NewReader(input)); !errors.Is(err, errAccepted) {
		t.Errorf("with the same project, got %v", err)
	}
	writeProject(t, "edited")
	err := child.RecordVirtual(bytes.NewReader(input))
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "compose.yaml is different") {
		t.Errorf("with an edited project, got %v", err)
	}
}

func TestTheInputOfASimulationDoesNotDependOnTheDirectory(t *testing.T) {
	if first, second := inputOfNewProject(t), inputOfNewProject(t); !bytes.Equal(first, second) {
		t.Errorf("the inputs differ:\n%s\n%s", first, second)
	}
}

func TestABuildScriptMayGenerateTheProjectsFiles(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the script needs a POSIX shell")
	}
	r := runnertest.New(t)
	r.Parts.Program = func(plans.Plan) (harness.Target, error) { return r.Parts.Target("raft") } // which needs no inspection
	p := inspectedProject(t, "build: echo TAG=built > .env")
	writeProject(t, "'db:${TAG:-old}'")
	wantImage := func(when, want string) {
		t.Helper()
		loaded, err := p.LoadCompose()
		if err != nil {
			t.Fatal(err)
		}
		if got := loaded.Containers[0].Image; got != want {
			t.Errorf("%s, the image is %s, want %s", when, got, want)
		}
	}

	wantImage("before the build", "db:old")
	if _, err := r.Prepare(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	wantImage("after the build", "db:built")
	writeProject(t, "edited")
	wantImage("after a later edit", "db:built")
}
