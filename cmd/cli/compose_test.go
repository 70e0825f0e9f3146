package cli

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/store"
)

const composeFile = `
services:
  db-1: &db {image: "redis:8", command: "redis-server --appendfsync ${FSYNC:-no} --requirepass ${DB_PASSWORD:-x}", ports: [6379]}
  db-2: *db
  api: {image: api}
`

// inComposeProject changes to a directory with composeFile, in which nothing is trusted.
func inComposeProject(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	writeFile(t, "compose.yaml", composeFile)
}

func TestInitRefersToTheComposeFile(t *testing.T) {
	inComposeProject(t)
	said, p := runInit(t, "--service", "db-1", "--promises", "durable")
	text, _ := os.ReadFile(plans.DefaultFile)
	if !slices.Equal(p.Compose, []string{"compose.yaml"}) || !slices.Equal(p.Connect, []string{"db-1", "db-2"}) || p.Promises != "durable" {
		t.Errorf("init wrote:\n%s", text)
	}
	if strings.Contains(string(text), "redis") || !strings.Contains(string(text), "\ncompose: compose.yaml\n") ||
		!strings.Contains(said, "these keys of compose.yaml are ignored: ports") {
		t.Errorf("init said:\n%s\nand wrote:\n%s", said, text)
	}

	if _, again := runInit(t, "--omit", "api"); again.Promises != "durable" || !slices.Equal(again.Omit, []string{"api"}) {
		t.Errorf("a second init left:\n%s", again.Text())
	}
}

func TestTrustCoversTheResolvedComposeProject(t *testing.T) {
	changes := map[string]func(*testing.T){
		"a variable":       func(t *testing.T) { t.Setenv("FSYNC", "always") },
		"the file .env":    func(t *testing.T) { writeFile(t, ".env", "FSYNC=always") },
		"an override file": func(t *testing.T) { writeFile(t, "compose.override.yaml", "services: {api: {command: other}}") },
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			inComposeProject(t)
			admit := func() error { _, err := advisedApp().gate.ReadPlan("compose.yaml"); return err }
			if admit() == nil {
				t.Fatal("an unknown file was admitted")
			}
			a := advisedApp()
			a.Stdout = io.Discard
			if err := a.trustPlan("compose.yaml"); err != nil || admit() != nil {
				t.Fatalf("trust returned %v, and then the file gave %v", err, admit())
			}
			change(t)
			if err := admit(); err == nil || !strings.Contains(err.Error(), "changed since you trusted") {
				t.Errorf("after the change, got %v", err)
			}
		})
	}
}

// inspected returns the plan of composeFile as an inspection leaves it.
func inspected(t *testing.T) plans.Plan {
	t.Helper()
	p, err := plans.Read("compose.yaml")
	if err != nil {
		t.Fatal(err)
	}
	p.Seed = new(uint64(7))
	found := plans.Plan{Speaks: "redis", Connect: []string{"db-1:6379", "db-2:6380"}, Members: []string{"api", "db-1", "db-2"}}
	return plans.Inspection{Found: found}.ApplyTo(p)
}

func TestTheStoredPlanOfAComposeProjectGivesTheSameProject(t *testing.T) {
	inComposeProject(t)
	t.Setenv("FSYNC", "always")
	t.Setenv("DB_PASSWORD", "hunter")
	run, err := advisedApp().runner.Resolve(inspected(t))
	if err != nil {
		t.Fatal(err)
	}
	const want = "capsize run compose.yaml --allow-command --env 'DB_PASSWORD={env:DB_PASSWORD}' --env FSYNC=always --seed 7"
	if text := string(run.Plan.Text()); run.Test.Repro != want || strings.Contains(text, "hunter") {
		t.Errorf("the run is repeated with %s, or with:\n%s", run.Test.Repro, text)
	}
	if roles := harness.AboutOf(run.Test.Target).Roles.String(); roles != "2 db, 1 api" {
		t.Errorf("the roles are %s", roles)
	}

	commands := run.Plan.Commands()
	t.Setenv("FSYNC", "no")
	stored, err := plans.Parse(run.Plan.Text(), "repro.yaml")
	if err != nil || !slices.Equal(stored.Commands(), commands) {
		t.Errorf("in another environment, the stored plan has %q, want %q; %v", stored.Commands(), commands, err)
	}
}

func TestTheStoredPlanOfAComposeProjectRunsTheEditedFile(t *testing.T) {
	inComposeProject(t)
	run, err := advisedApp().runner.Resolve(inspected(t))
	if err != nil {
		t.Fatal(err)
	}
	if err := run.Plan.Save(store.Folder{Dir: "."}, "a run"); err != nil {
		t.Fatal(err)
	}
	writeFile(t, "compose.yaml", strings.Replace(composeFile, "redis:8", "redis:fixed", 1))

	a := trustingApp()
	stored, err := a.gate.ReadPlan(store.ReproFile)
	if err == nil {
		_, stored, err = resolve(a, stored)
	}
	if err != nil || !slices.Contains(stored.Commands(), "  db-1: redis:fixed") {
		t.Errorf("the stored plan runs %q: %v", stored.Commands(), err)
	}
}

func TestMistakesInThePlanOfAComposeProjectAreRefused(t *testing.T) {
	inComposeProject(t)
	for keys, want := range map[string]string{
		"connect: db-3":     `unknown service "db-3"`,
		"connect: db-1:x":   `invalid port "x"`,
		"members: [apj]":    `did you mean "api"`,
		"omit: cache":       `unknown service "cache"`,
		"data: var/lib":     "must be an absolute path",
		"image: redis":      `"image" cannot be used with a Compose project`,
		"runtime: local":    "does not support the local runtime",
		"roles: {a: {}}\n ": `"roles" cannot be used`,
	} {
		p, err := plans.Parse([]byte("compose: compose.yaml\n"+keys), "plan")
		if err == nil {
			_, err = advisedApp().runner.Parts.Inspect(t.Context(), p, func(step string) { t.Errorf("%s: not refused before %s", keys, step) })
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", keys, err, want)
		}
	}
}
