//go:build unix

package cli_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestNightlyActionWithAProgram runs the script of the GitHub action in the repository of a team, with the team's
// program.
func TestNightlyActionWithAProgram(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for _, tool := range []string{"bash", "git"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Fatal("needs ", tool)
		}
	}
	action, err := filepath.Abs(filepath.Join("..", "..", ".github", "actions", "nightly"))
	if err != nil {
		t.Fatal(err)
	}
	team, origin := newModule(t, filepath.Join("testdata", "own", "main.go")), t.TempDir()
	plan := "targets: [scoreboard]\nworkloads: [high-score]\nfaults: [amnesia]\ntime_limit: 1s\ninterval: 500ms\nrate: 300\nseed: 1\n"
	if err := os.WriteFile(filepath.Join(team, "plan.yaml"), []byte(plan), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(name string, args ...string) (said string, code int) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), name, args...)
		cmd.Dir = team
		cmd.Env = append(os.Environ(), "ACTION="+action, "PROGRAM=.", "PLANS=plan.yaml", "BUDGET=1s", "BRANCH=nights",
			"GITHUB_STEP_SUMMARY="+os.DevNull, "GOPROXY=off", "GOWORK=off", "GIT_CONFIG_GLOBAL="+os.DevNull)
		text, err := cmd.CombinedOutput()
		if err != nil && !errors.As(err, new(*exec.ExitError)) {
			t.Fatal(err)
		}
		return string(text), cmd.ProcessState.ExitCode()
	}
	for _, args := range []string{"init -q --bare " + origin, "init -q", "remote add origin " + origin, "add .",
		"-c user.name=team -c user.email=team@localhost commit -qm first"} {
		if said, code := run("git", strings.Fields(args)...); code != 0 {
			t.Fatalf("git %s: %s", args, said)
		}
	}
	if said, code := run(filepath.Join(action, "run")); code != cli.ExitViolation {
		t.Fatalf("a night with a new failure ended with %d: %s", code, said)
	}
	page, code := run("git", "--git-dir", origin, "show", "nights:nightly.md")
	if code != 0 || !strings.Contains(page, "scoreboard") {
		t.Errorf("the branch has no page of the team's target: %s", page)
	}

	// The script has deleted the directory in which it made the runs.
	pages, _ := run("git", "--git-dir", origin, "grep", "-hoE", "capsize (repro|shrink|explain|check) [^ <]+", "nights", "--", "*.html", "*.md")
	if published := strings.Count(pages, " origin/nights:runs/"); published < 4 || published != strings.Count(pages, "\n") {
		t.Errorf("the published commands must refer to the branch:\n%s", pages)
	}
}
