package compose

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/secret"
)

// inRepository changes to a new repository, and writes files there. Those whose names begin with "../" are outside it.
func inRepository(t *testing.T, files map[string]string) {
	t.Helper()
	root := filepath.Join(t.TempDir(), "shop")
	files[".git/HEAD"] = ""
	for name, content := range files {
		name = filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(content), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(root)
}

func load(t *testing.T, o Options) *Loaded {
	t.Helper()
	if o.Files == nil {
		o.Files = []string{"compose.yaml"}
	}
	loaded, err := new(Snapshot).Load(o)
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

func nodesOf(l *Loaded) (names []string) {
	for _, c := range l.Containers {
		names = append(names, c.Node)
	}
	return names
}

func TestLoadMergesAllFilesAndVariables(t *testing.T) {
	inRepository(t, map[string]string{
		"compose.yaml": `
version: "3"
include: [cache/compose.yaml]
services:
  db:
    extends: {file: base.yaml, service: server}
    environment: {FROM_DOTENV: $A, GIVEN: $B, INHERITED: $C, MISSING: $D, DEFAULT: "${E:-e}"}
    env_file: db.env
  web.app: {image: web, deploy: {replicas: 2}}
  debug: {image: debug, profiles: [debug]}
  admin: {image: admin, profiles: [admin]}
`,
		"compose.override.yaml": "services: {db: {user: other}}",
		"base.yaml":             "services: {server: {image: base, user: first}}",
		"cache/compose.yaml":    "services: {cache: {image: cache}}",
		".env":                  "A=a\nB=wrong\nCOMPOSE_PROFILES=debug",
		"db.env":                "FROM_FILE=f",
	})
	t.Setenv("C", "c")
	l := load(t, Options{Variables: []string{"B=b", "UNUSED=u"}})

	if got, want := nodesOf(l), []string{"cache", "db", "debug", "web-app-1", "web-app-2"}; !slices.Equal(got, want) {
		t.Fatalf("the nodes are %q, want %q", got, want)
	}
	db := l.Container("db")
	if db.Image != "base" || db.User != "other" {
		t.Errorf("db has the image %s and the user %s", db.Image, db.User)
	}
	want := map[string]string{"FROM_DOTENV": "a", "GIVEN": "b", "INHERITED": "c", "MISSING": "", "DEFAULT": "e", "FROM_FILE": "f", "UNUSED": "u", "B": ""}
	for name, value := range want {
		if db.Env[name] != value {
			t.Errorf("%s is %q, want %q", name, db.Env[name], value)
		}
	}
	if !slices.Equal(l.Inherited, []string{"C=c"}) || len(l.Notes) != 1 || !strings.HasSuffix(l.Notes[0], ": D") {
		t.Errorf("inherited %q, with the notes %q", l.Inherited, l.Notes)
	}
	for _, name := range []string{"web.app", "shop-web.app-2", "web-app-2"} {
		if !l.Container("web-app-2").HasName(name) {
			t.Errorf("the second replica is not called %s", name)
		}
	}
}

func TestLoadIncludesNoFileOutsideTheRepository(t *testing.T) {
	for _, text := range []string{
		"include: [../outside.yaml]",
		"include: [sub/nested.yaml]",
		"include: [{path: sub/plain.yaml, env_file: ../outside.yaml}]",
		"include: ['https://example.invalid/compose.yaml']",
		"services: {a: {extends: {file: ../outside.yaml, service: b}}}",
	} {
		inRepository(t, map[string]string{
			"compose.yaml":    text,
			"../outside.yaml": "services: {b: {image: b}}",
			"sub/nested.yaml": "include: [../../outside.yaml]",
			"sub/plain.yaml":  "services: {c: {image: c}}",
		})
		if _, err := new(Snapshot).Load(Options{Files: []string{"compose.yaml"}}); err == nil || !strings.Contains(err.Error(), "the repository") {
			t.Errorf("%s: got %v", text, err)
		}
	}
}

func TestTheDotEnvOfAnIncludeStaysInTheRepository(t *testing.T) {
	linkDotEnv := func(target string) {
		inRepository(t, map[string]string{
			"compose.yaml":     "include: [sub/compose.yaml]",
			"sub/compose.yaml": "services: {a: {image: $INCLUDED_IMAGE}}",
			"inside.env":       "INCLUDED_IMAGE=inside",
			"../outside.env":   "INCLUDED_IMAGE=outside",
		})
		if err := os.Symlink(target, "sub/.env"); err != nil {
			t.Fatal(err)
		}
	}

	linkDotEnv("../inside.env")
	if image := load(t, Options{}).Containers[0].Image; image != "inside" {
		t.Errorf("with a link inside the repository, the image is %q", image)
	}

	linkDotEnv("../../outside.env")
	_, err := new(Snapshot).Load(Options{Files: []string{"compose.yaml"}})
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "sub/.env is outside the repository") {
		t.Errorf("with a link out of the repository, got %v", err)
	}
}

func TestLoadNamesTheKeysThatItIgnores(t *testing.T) {
	inRepository(t, map[string]string{"compose.yaml": `
services:
  a:
    build: {context: ., cache_from: [b]}
    ports: ["80:80"]
    dns: 192.0.2.1
    user: someone
    sysctls: {net.core.somaxconn: 1, kernel.msgmax: 1}
    deploy: {resources: {limits: {memory: 1g}, reservations: {memory: 1g}}}
    x-mine: 1
`})
	want := []string{"build.cache_from", "deploy.resources.reservations", "dns", "ports"}
	if got := load(t, Options{}).IgnoredKeys(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAStoreIsOnTheDiskOfItsOnlyWritingMember(t *testing.T) {
	inRepository(t, map[string]string{"db.conf": "port 1", "data/db1/old": "", "compose.yaml": `
services:
  db1: {image: a, volumes: [./data/db1:/data, "./db.conf:/db.conf:ro", certs:/certs, own:/own, /anonymous]}
  db2: {image: a, volumes: [./data/db2:/data, "./db.conf:/db.conf:ro", certs:/certs]}
  job: {image: a, volumes: [./data:/all, own:/own]}
volumes: {certs: {}, own: {}}
`})
	l := load(t, Options{})
	db1, db2, job := l.Container("db1"), l.Container("db2"), l.Container("job")
	db1.IsMember = true
	db2.IsMember = true

	for c, want := range map[*project.Container][]string{db1: {"/anonymous", "/data", "/own"}, db2: {"/data"}, job: nil} {
		if got := l.OnDisk(c); !slices.Equal(got, want) {
			t.Errorf("the disk of %s has %q, want %q", c.Node, got, want)
		}
	}
	seenByJob, _ := job.MountOf("/all/db2/file")
	if own, _ := db2.MountOf("/data/file"); own.Store != seenByJob.Store {
		t.Error("the job does not see the directory of db2")
	}
	if got := db2.ReadFile("/db.conf"); got != "port 1" {
		t.Errorf("the mounted file has %q", got)
	}
}

func TestVolumesFromSharesTheStoresOfAnotherService(t *testing.T) {
	inRepository(t, map[string]string{"compose.yaml": `
services:
  db: {image: a, volumes: [data:/data, /logs, "certs:/certs:ro"]}
  writer: {image: a, volumes_from: [db], volumes: [/logs]}
  backup: {image: a, volumes_from: ["db:ro"]}
  other: {image: a}
volumes: {data: {}, certs: {}}
`})
	l := load(t, Options{})

	for _, c := range []struct {
		node, dir            string
		isShared, isReadOnly bool
	}{
		{node: "writer", dir: "/data", isShared: true},
		{node: "writer", dir: "/certs", isShared: true, isReadOnly: true},
		{node: "writer", dir: "/logs"}, // its own volume takes precedence
		{node: "backup", dir: "/data", isShared: true, isReadOnly: true},
		{node: "backup", dir: "/logs", isShared: true, isReadOnly: true},
		{node: "other", dir: "/data"},
		{node: "db", dir: "/data", isShared: true},
	} {
		original, _ := l.Container("db").MountOf(c.dir)
		got, _ := l.Container(c.node).MountOf(c.dir)
		if isShared := got.Store == original.Store; isShared != c.isShared || got.ReadOnly != c.isReadOnly {
			t.Errorf("shared is %t and read-only is %t, want %+v", isShared, got.ReadOnly, c)
		}
	}
}

func TestAValueInTheFileIsNotInherited(t *testing.T) {
	inRepository(t, map[string]string{"compose.yaml": "services: {db: {image: a, environment: [SPELLED=same, COPIED]}}"})
	t.Setenv("SPELLED", "same")
	t.Setenv("COPIED", "same")

	if got, want := load(t, Options{}).Inherited, []string{"COPIED=same"}; !slices.Equal(got, want) {
		t.Errorf("recorded %q, want %q", got, want)
	}
}

func TestSecretsAreNeitherRecordedNorShown(t *testing.T) {
	inRepository(t, map[string]string{"key.txt": "from-a-secret-file\n", "compose.yaml": `
services:
  db:
    image: a
    command: server --requirepass $ONE --mode $MODE
    environment: {POSTGRES_PASSWORD: $TWO, OTHER_PASSWORD: postgres, URL: "postgres://me:inside-a-url@db/shop"}
    secrets: [key]
secrets: {key: {file: key.txt}}
`})
	t.Setenv("ONE", "hunter")
	t.Setenv("TWO", "swordfish")
	t.Setenv("MODE", "fast")

	if got, want := load(t, Options{}).Inherited, []string{"MODE=fast", "ONE", "TWO"}; !slices.Equal(got, want) {
		t.Errorf("recorded %q, want %q", got, want)
	}
	got := secret.New().Redact("postgres swordfish inside-a-url from-a-secret-file")
	if want := "postgres {env:POSTGRES_PASSWORD} {password} {secret:key}"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLoadExplainsBadInput(t *testing.T) {
	for text, want := range map[string]string{
		"services:\n  a: [":                                                        "compose.yaml",
		"services: {a: {image: a, restrat: always}}":                               "services.a.restrat is not a key",
		"services: {a: {image: a, restart: sometimes}}":                            "expected no, always",
		"services: {a: {image: '${TAG:?set the tag}'}}":                            "set the tag",
		"services: {a: {image: '${UNSET_IMAGE}'}}":                                 "--env UNSET_IMAGE=VALUE",
		"services: {a: {image: a, privileged: true}}":                              "compose.capsize.yaml",
		"services: {a: {image: a, profiles: [x]}}":                                 "COMPOSE_PROFILES",
		"services: {a: {image: a, depends_on: [b]}}":                               `"b"`,
		"services: {a.b: {image: a}, a-b: {image: a}}":                             "two containers would be named a-b",
		"services: {a: {image: a, deploy: {replicas: 0}}}":                         "0 replicas",
		"services: {a: {image: a, networks: {default: {ipv4_address: 10.0.0.2}}}}": "in no subnet",
	} {
		inRepository(t, map[string]string{"compose.yaml": text})
		if _, err := new(Snapshot).Load(Options{Files: []string{"compose.yaml"}}); !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}
