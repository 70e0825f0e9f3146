package compose

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/shell"
)

// inProject makes a directory named shop with the files the current one.
func inProject(t *testing.T, files map[string]string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "shop")
	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(path, 0o644); err != nil { // whatever the umask is
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
}

func translated(t *testing.T) Translation {
	t.Helper()
	translation, err := Translate(Find())
	if err != nil {
		t.Fatal(err)
	}
	return translation
}

func wantRoles(t *testing.T, got Translation, want plans.Roles) {
	t.Helper()
	var roles plans.Roles
	for _, r := range got.Roles {
		roles = append(roles, r.Role)
	}
	if diff := cmp.Diff(want, roles); diff != "" {
		t.Errorf("roles (-want +got):\n%s", diff)
	}
}

func wantNotes(t *testing.T, got Translation, want ...string) {
	t.Helper()
	notes := slices.Clone(got.Notes)
	for _, r := range got.Roles {
		for _, note := range r.Notes {
			notes = append(notes, r.Name+": "+note)
		}
	}
	for _, part := range want {
		i := slices.IndexFunc(notes, func(note string) bool { return strings.Contains(note, part) })
		if i < 0 {
			t.Errorf("no note contains %q", part)
			continue
		}
		notes = slices.Delete(notes, i, i+1)
	}
	if len(notes) > 0 {
		t.Errorf("unexpected notes:\n%s", strings.Join(notes, "\n"))
	}
}

func TestServicesBecomeRoles(t *testing.T) {
	inProject(t, map[string]string{"conf/db.conf": "appendonly yes\n", "init/a.sql": "select 1;", "docker-compose.yml": `
x-base: &base {stop_signal: SIGINT, image: overridden}
services:
  api:
    build: .
    entrypoint: [/bin/sh, -c]
    command: ['exec api "$$HOME"']
    ports: ["127.0.0.1:${HOST_PORT}:8080/tcp"]
    environment: [DB=db:6379, EMPTY=]
    depends_on: {db: {condition: service_healthy}}
    deploy: {replicas: 2}
    healthcheck: {test: [CMD, api, check, a b]}
    configs: [{source: inline, target: /etc/api.toml}]
  db:
    <<: *base
    image: redis:${TAG:-8}
    command: redis-server "/etc/my redis.conf"
    ports: [{target: 6379, published: 1}]
    environment: {LEVEL: 3, DEBUG: true}
    volumes: ["./conf/db.conf:/etc/my redis.conf:ro", "${PWD}/init:/init", store:/data]
    healthcheck: {test: redis-cli ping | grep PONG}
  replica:
    extends: db
    environment: {LEVEL: 4}
    healthcheck: {disable: true}
configs:
  inline: {content: "price = $$5\n"}
`})
	got := translated(t)
	db := plans.Plan{
		Image: "redis:8", Run: plans.Command{"redis-server", "/etc/my redis.conf"}, Port: 6379, StopSignal: "SIGINT",
		Env: []string{"LEVEL=3", "DEBUG=true"}, Ready: "redis-cli ping | grep PONG",
		Files: []string{"/etc/my redis.conf=appendonly yes\n", "/init/a.sql=select 1;"},
	}
	replica := db
	replica.Env = []string{"LEVEL=4", "DEBUG=true"}
	replica.Ready = ""
	wantRoles(t, got, plans.Roles{{Name: "db", Plan: db}, {Name: "api", Plan: plans.Plan{
		Image: "shop-api", Entrypoint: plans.Command{"/bin/sh", "-c"}, Run: plans.Command{`exec api "$HOME"`}, Port: 8080, Nodes: 2,
		Env: []string{"DB=db:6379", "EMPTY="}, Ready: "api check 'a b'", Files: []string{"/etc/api.toml=price = $5\n"},
	}}, {Name: "replica", Plan: replica}})
	wantNotes(t, got, "api: build: capsize does not build images", "remove it if the image has no /bin/sh")
	if want := []string{"docker compose build"}; !slices.Equal(got.Setup, want) {
		t.Errorf("the setup is %q, want %q", got.Setup, want)
	}

	for service, want := range map[string]string{"": "api http", "db": "db redis"} {
		if speaker, err := got.Speaker(service); err != nil || speaker.Name+" "+speaker.Protocol() != want {
			t.Errorf("the speaker for %q is %+v, %v; want %s", service, speaker, err, want)
		}
	}
	if _, err := got.Speaker("apj"); err == nil || !strings.Contains(err.Error(), `did you mean "api"?`) {
		t.Errorf("got %v", err)
	}
}

func TestInterpolation(t *testing.T) {
	t.Setenv("SET", "hunter2")
	t.Setenv("UNSET", "") // restores it afterwards
	_ = os.Unsetenv("UNSET")
	for text, want := range map[string]string{
		"$SET/${SET}x":            "{env:SET}/{env:SET}x",
		"${SET:-a} ${UNSET-a}":    "{env:SET} a",
		"${UNSET:-${SET:-b}}":     "{env:SET}",
		"${UNSET:?is required}":   "{env:UNSET}",
		"${SET:+on}${UNSET:+off}": "on",
		`${UNSET:-{"a": 1}}`:      `{"a": 1}`,
		"$$SET $${SET} $1 ${ a$":  "$SET ${SET} $1 ${ a$",
		"${SET ${SET%x}":          "${SET ${SET%x}",
	} {
		if got := new(project).expand(text); got != want {
			t.Errorf("%s is %s, want %s", text, got, want)
		}
	}
}

func TestNoSecretIsCopied(t *testing.T) {
	t.Setenv("EXPORTED", "hunter2")
	inProject(t, map[string]string{
		".env": "# comment\nexport FROM_FILE=hunter2\n", "app.env": "KEY=\"a\nhunter2=b\"\nOWN=hunter2\n", "db.txt": "hunter2",
		"tls.key": "hunter2", "redis.conf": "requirepass hunter2\n", "url.conf": "redis://:hunter2@db\n", "../outside.conf": "hunter2",
		"compose.yaml": `
services:
  app:
    image: app:${EXPORTED}
    command: app ${EXPORTED}
    environment: {A: "${FROM_FILE:-x}", EXPORTED: null, OWN: mine}
    env_file: app.env
    secrets: [db, {source: token, target: /t}]
    volumes: [./tls.key:/k, ./redis.conf:/r, ./url.conf:/u, ../outside.conf:/o, ./link:/l]
secrets:
  db: {file: ./db.txt}
  token: {environment: EXPORTED}
`,
	})
	if err := os.Symlink("../outside.conf", "link"); err != nil {
		t.Skip(err)
	}

	got := translated(t)
	if text := fmt.Sprint(got); strings.Contains(text, "hunter2") {
		t.Errorf("the translation contains a secret: %s", text)
	}
	wantRoles(t, got, plans.Roles{{Name: "app", Plan: plans.Plan{
		Image: "app", Run: plans.Command{"app", "{env:EXPORTED}"},
		Env: []string{"A={env:FROM_FILE}", "EXPORTED={env:EXPORTED}", "OWN=mine", "KEY={env:KEY}"},
		Files: []string{
			"/run/secrets/db={env:FILE_DB_TXT}", "/t={env:EXPORTED}", "/k={env:FILE_TLS_KEY}", "/r={env:FILE_REDIS_CONF}", "/u={env:FILE_URL_CONF}",
		},
	}}})
	wantNotes(t, got, "add the tag", "tls.key may contain", "redis.conf may contain", "url.conf may contain", "outside of the project",
		"./link was not copied")
	for _, command := range []string{"export CAPSIZE_ENV_FILE=" + shell.Quote(".env"+string(filepath.ListSeparator)+"app.env"), `export FILE_DB_TXT="$(cat db.txt)"`} {
		if !slices.Contains(got.Setup, command) {
			t.Errorf("the setup %q lacks %s", got.Setup, command)
		}
	}
}

func TestWhatIsNotTranslatedIsNamed(t *testing.T) {
	inProject(t, map[string]string{"logo.png": "\x00", "compose.override.yaml": "", "compose.yaml": `
include: [other.yaml]
networks: {back: {}}
models: {}
services:
  leader: {image: a, container_name: primary, volumes: [pg:/var/lib/pg, ./logo.png:/logo, ./gone:/gone]}
  Web.UI: {image: a, scale: 2, ports: ["53:53/udp", "80", "443"], restart: always, deploy: {resources: {}}, x-mine: 1}
  pool: {image: a, scale: 2}
  pool1: {image: a}
  client:
    image: a
    environment: {A: "http://primary/x", B_HOST: pool, C: /pool, FORMAT: "{time}"}
    depends_on: {migrate: {condition: service_completed_successfully}}
    configs: [elsewhere]
  migrate: {image: a}
  debug: {image: a, profiles: [debug]}
  remote: {extends: {file: base.yaml, service: x}}
configs: {elsewhere: {external: true}}
`})
	wantNotes(t, translated(t),
		"include: other files", "networks: all nodes", "not translated: models", "compose.override.yaml was not read",
		"migrate was left out", "debug was left out", "the keys of x were not read",
		"svc-leader: the service leader was renamed", "svc-leader: not translated: container_name", "/var/lib/pg starts empty",
		"logo.png is not a text file", "./gone was not copied to /gone, because it does not exist",
		"web-ui: the service Web.UI was renamed", `"53:53/udp" is not a single TCP port`, "80 was chosen, not 443",
		"web-ui: not translated: restart, deploy.resources", "svc-pool1: the service pool1 was renamed",
		"client: the host primary cannot be reached under that name; write svc-leader", "write pool1, or {pool}",
		"takes {time} for a placeholder", "elsewhere was not copied")
}

func TestBadFilesAreRefused(t *testing.T) {
	for content, want := range map[string]string{
		"":                            "is not a Compose file",
		"target: raft":                "is not a Compose file",
		"services: [a]":               "is not a Compose file",
		"services: {a: b":             "compose.yaml:",
		"services: {a: b}":            `compose.yaml:1:15: the service "a" must have keys`,
		"services: {a: &a {<<: *a}}":  "neither an image nor a build",
		"services: {a: {extends: a}}": "neither an image nor a build",
		`services: {a: {image: a, command: "x '"}}`:                               "unclosed quote",
		"services: {a: {image: a, depends_on: [b]}, b: {image: b, links: [a:x]}}": "cycle in depends_on, among the services a, b",
	} {
		inProject(t, map[string]string{"compose.yaml": content})
		if _, err := Translate("compose.yaml"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", content, err, want)
		}
	}
}

func TestAnEmptyVariableIsSet(t *testing.T) {
	t.Setenv("EMPTY", "")
	inProject(t, map[string]string{".env": "BLANK=\n", "compose.yaml": `
services:
  app: {image: app, environment: {A: "${EMPTY-fallback}", B: "${BLANK:-fallback}", C: "${BLANK+set}", D: "${BLANK:+set}"}}
`})
	want := []string{"A={env:EMPTY}", "B=fallback", "C=set", "D="}
	if got := translated(t).Roles[0].Plan.Env; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFilesThatExpandTooMuchAreRefused(t *testing.T) {
	aliases := "x-s: &s " + strings.Repeat("a", 100_000) + "\nservices: {a: {image: x, command: [" + strings.Repeat("*s,", 20_000) + "]}}"
	chain := "services:\n  s0: {image: x, environment: {A: " + strings.Repeat("a", 20_000) + "}}\n"
	for i := range 150 {
		chain += fmt.Sprintf("  s%d: {extends: s%d}\n", i+1, i)
	}
	for _, content := range []string{aliases, chain} {
		inProject(t, map[string]string{"compose.yaml": content})
		if _, err := Translate("compose.yaml"); err == nil || !strings.Contains(err.Error(), "larger than the limit") {
			t.Errorf("got %v", err)
		}
	}
}
