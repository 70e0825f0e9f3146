package compose

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// everyKindOfFile is a project with each kind of file that can decide what runs.
func everyKindOfFile() map[string]string {
	return map[string]string{
		"compose.yaml": `
include: [cache/compose.yaml, {path: queue/compose.yaml, env_file: queue.env}]
services:
  db:
    extends: {file: base.yaml, service: server}
    command: serve $MODE ${LEVEL:-low}
    env_file: [db.env, {path: optional.env, required: false}]
    volumes: [./bin:/bin]
  api: {image: api}
`,
		"base.yaml":          "services: {server: {image: base}}",
		"cache/compose.yaml": "services: {cache: {image: 'cache:$CACHE_TAG'}}",
		"cache/.env":         "CACHE_TAG=1",
		"queue/compose.yaml": "services: {queue: {image: 'queue:$QUEUE_TAG'}}",
		"queue.env":          "QUEUE_TAG=1",
		".env":               "MODE=safe",
		"db.env":             "DB_PASSWORD=swordfish",
	}
}

// edits has, for each file of everyKindOfFile and for two that it lacks, a text that changes the project.
var edits = map[string]string{
	"compose.yaml":          "services: {db: {image: other}, api: {image: api}}",
	"compose.override.yaml": "services: {db: {image: other}}",
	"base.yaml":             "services: {server: {image: other}}",
	"cache/compose.yaml":    "services: {cache: {image: other}}",
	"cache/.env":            "CACHE_TAG=2",
	"queue.env":             "QUEUE_TAG=2",
	".env":                  "MODE=fast",
	"db.env":                "DB_PASSWORD=other",
	"optional.env":          "EXTRA=1",
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// testPlan is a [Plan] for compose.yaml.
type testPlan struct {
	snapshot        *Snapshot
	omit, variables []string
}

func newTestPlan() testPlan { return testPlan{snapshot: new(Snapshot)} }

func (testPlan) IsCompose() bool { return true }

func (p testPlan) LoadCompose() (*Loaded, error) {
	return p.snapshot.Load(Options{Files: []string{"compose.yaml"}, Omit: p.omit, Variables: p.variables})
}

func (p testPlan) mustLoad(t *testing.T) *Loaded {
	t.Helper()
	loaded, err := p.LoadCompose()
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

func TestASnapshotIgnoresEdits(t *testing.T) {
	for name, text := range edits {
		t.Run(name, func(t *testing.T) {
			inRepository(t, everyKindOfFile())
			t.Setenv("LEVEL", "high")
			p := newTestPlan()
			trusted := p.mustLoad(t)
			withoutAPI := load(t, Options{Omit: []string{"api"}}).Commands()
			write(t, name, text)

			if slices.Equal(newTestPlan().mustLoad(t).Commands(), trusted.Commands()) {
				t.Error("a new snapshot does not see the edit")
			}
			p.variables = trusted.Inherited // as in a complete plan
			if got := p.mustLoad(t).Commands(); !slices.Equal(got, trusted.Commands()) {
				t.Errorf("got %q, want %q", got, trusted.Commands())
			}
			p.omit = []string{"api"}
			if got := p.mustLoad(t).Commands(); !slices.Equal(got, withoutAPI) {
				t.Errorf("without a service, got %q, want %q", got, withoutAPI)
			}
		})
	}
}

// Other variables need another parse, for which compose-go reads some files from the disk.
func TestOtherVariablesNeverApplyToAnEditedText(t *testing.T) {
	for name, text := range edits {
		t.Run(name, func(t *testing.T) {
			inRepository(t, everyKindOfFile())
			p := newTestPlan()
			p.mustLoad(t)
			p.variables = []string{"LEVEL=high"}
			want := load(t, Options{Variables: p.variables}).Commands()
			write(t, name, text)

			loaded, err := p.LoadCompose()
			if err == nil && !slices.Equal(loaded.Commands(), want) {
				t.Errorf("got %q, want %q", loaded.Commands(), want)
			}
			if err != nil && !strings.Contains(err.Error(), "has changed since this command loaded it") {
				t.Error(err)
			}
		})
	}
}

func TestEachLoadHasItsOwnStoresAndSeesNewMounts(t *testing.T) {
	inRepository(t, everyKindOfFile())
	p := newTestPlan()
	before := p.mustLoad(t).Container("db")
	before.Env["DB_PASSWORD"] = "changed by the caller"
	if err := os.Mkdir("bin", 0o755); err != nil { // as a build script would
		t.Fatal(err)
	}

	after := p.mustLoad(t).Container("db")
	if before.Mounts[0].Store.Source != "" || after.Mounts[0].Store.Source == "" || after.Env["DB_PASSWORD"] != "swordfish" {
		t.Errorf("the mount was %+v and is %+v, with the variables %v", before.Mounts[0].Store, after.Mounts[0].Store, after.Env)
	}
}

func TestVerifyNamesTheFileThatHasChanged(t *testing.T) {
	for name, text := range edits {
		t.Run(name, func(t *testing.T) {
			inRepository(t, everyKindOfFile())
			digest := newTestPlan().mustLoad(t).digest
			if err := digest.Verify(newTestPlan()); err != nil {
				t.Fatalf("before the edit: %v", err)
			}

			write(t, name, text)
			err := digest.Verify(newTestPlan())
			if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), ": "+name+" is different") {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestVerifyRefusesOtherVariablesAndABrokenProject(t *testing.T) {
	inRepository(t, everyKindOfFile())
	digest := newTestPlan().mustLoad(t).digest

	other := newTestPlan()
	other.variables = []string{"MODE=hunter"}
	if err := digest.Verify(other); !errors.Is(err, harness.ErrRefused) || strings.Contains(err.Error(), "hunter") {
		t.Errorf("with another variable, got %v", err)
	}
	write(t, "compose.yaml", "services: [")
	if err := digest.Verify(newTestPlan()); !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "but is not now") {
		t.Errorf("with a syntax error, got %v", err)
	}
}

func TestADigestHasNeitherTheDirectoryNorSecrets(t *testing.T) {
	encoded := map[string]bool{}
	for range 2 {
		inRepository(t, everyKindOfFile())
		p := newTestPlan()
		p.variables = []string{"TOKEN=hunter"}
		text, err := json.Marshal(p.mustLoad(t).digest)
		if err != nil || strings.Contains(string(text), "swordfish") || strings.Contains(string(text), "hunter") {
			t.Errorf("got %s, %v", text, err)
		}
		encoded[string(text)] = true
	}
	if len(encoded) != 1 {
		t.Errorf("two copies of a project have the digests %s", slices.Sorted(maps.Keys(encoded)))
	}
}

func TestEnvFilesFollowTheRulesOfCompose(t *testing.T) {
	inRepository(t, map[string]string{
		"compose.yaml": `
services:
  db:
    image: a
    environment: {DECLARED: service, COPIED: null}
    env_file: [first.env, second.env]
`,
		".env":       "SHARED=dotenv\nEXPORTED=dotenv\nCOPIED=${SHARED}-${EXPORTED}\nCOMPOSE_PROJECT_NAME=named",
		"first.env":  "DECLARED=file\nREPLACED=first\nEARLY=first",
		"second.env": "REPLACED=second\nDERIVED=${EARLY}-${DECLARED}-${SHARED}",
	})
	t.Setenv("EXPORTED", "shell")

	l := load(t, Options{})
	want := map[string]string{
		"DECLARED": "service", "COPIED": "dotenv-shell", "REPLACED": "second", "EARLY": "first", "DERIVED": "first-service-dotenv",
	}
	if got := l.Container("db").Env; !maps.Equal(got, want) || l.Name != "named" {
		t.Errorf("the project %s has %v, want %v", l.Name, got, want)
	}

	if err := os.Remove("first.env"); err != nil {
		t.Fatal(err)
	}
	if _, err := newTestPlan().LoadCompose(); err == nil || !strings.Contains(err.Error(), "env file first.env not found") {
		t.Errorf("without an env file, got %v", err)
	}
}
