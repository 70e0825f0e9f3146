package scaffold

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
	"github.com/capsize-dev/capsize/internal/series/trust"
)

// projectWith makes a directory with one file the current one. It also returns what the project prints.
func projectWith(t *testing.T, name, text string) (Project, *strings.Builder) {
	t.Helper()
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	t.Chdir(t.TempDir())
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	printed := new(strings.Builder)
	return Project{Console: &console.Console{Stdout: printed, Stderr: printed}, Runner: runnertest.New(t), Gate: new(trust.Gate)}, printed
}

func TestATypedCommandIsAddedToThePlanAndTrusted(t *testing.T) {
	const own = "# a comment\ntime_limit: 7s\n"
	project, printed := projectWith(t, plans.DefaultFile, own)
	if err := project.FromCommand(t.Context(), plans.Plan{Run: plans.Command{"./missing"}}); err != nil {
		t.Fatal(err)
	}

	if text, _ := os.ReadFile(plans.DefaultFile); string(text) != own+"run: ./missing\n" {
		t.Errorf("the plan is:\n%s\n%s", text, printed)
	}
	if _, err := new(trust.Gate).ReadPlan(plans.DefaultFile); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(workflowFile); err != nil {
		t.Error(err)
	}
}

func TestAnUntrustedPlanIsNeitherRunNorChanged(t *testing.T) {
	const untrusted = "build: echo > built\nrun: ./server\n"
	project, printed := projectWith(t, plans.DefaultFile, untrusted)
	if err := project.FromCommand(t.Context(), plans.Plan{Port: 81}); err != nil {
		t.Fatal(err)
	}

	text, _ := os.ReadFile(plans.DefaultFile)
	if _, err := os.Stat("built"); err == nil || string(text) != untrusted || !strings.Contains(printed.String(), "--allow-command") {
		t.Errorf("the plan is:\n%s\n%s", text, printed)
	}
}

func TestThePlanOfAComposeFileIsNotTrusted(t *testing.T) {
	project, _ := projectWith(t, "compose.yaml", "services: {store: {image: 'redis:8', command: redis-server}}")
	if err := project.FromCompose(t.Context(), "compose.yaml", "", plans.Plan{}); err != nil {
		t.Fatal(err)
	}

	p, err := new(trust.Gate).ReadPlan(plans.DefaultFile)
	if !errors.Is(err, harness.ErrRefused) || !slices.Equal(p.Compose, []string{"compose.yaml"}) {
		t.Errorf("got %v for:\n%s", err, p.Text())
	}
}
