package compose

import (
	"errors"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// printedOverride matches the file in a refusal, once its lines have lost their common indentation.
var printedOverride = regexp.MustCompile(`(?m)^services:\n(?:  .*\n)+`)

func TestARefusalPrintsAnOverrideFileThatWorks(t *testing.T) {
	for keys, want := range map[string]string{
		"privileged: true":                                      "privileged",
		"cap_add: [NET_ADMIN, IPC_LOCK]":                        "cap_add: NET_ADMIN",
		"security_opt: [seccomp=unconfined, no-new-privileges]": "security_opt",
		"network_mode: host":                                    "network_mode: host",
		"network_mode: 'container:production'":                  "network_mode: container:production",
		"network_mode: 'service:db'":                            "a node of its own",
		"pid: host":                                             "pid: host",
		"ipc: host":                                             "ipc: host",
		"devices: [/dev/null]":                                  "devices",
		"gpus: all":                                             "gpus",
		"deploy: {resources: {reservations: {devices: [{capabilities: [gpu]}]}}}": "reservations.devices",
		"use_api_socket: true":                                   "use_api_socket",
		"volumes_from: ['container:production', db]":             "volumes_from",
		"volumes: ['./listening:/s']":                            "is a socket",
		"volumes: ['/var/run/docker.sock:/var/run/docker.sock']": "is a socket",
		"volumes: ['/var/run:/var/run']":                         "outside the repository",
		"volumes: ['../outside.env:/x']":                         "outside the repository",
		"volumes: ['../certs:/x:ro']":                            "outside the repository",
		"volumes: ['./link:/x']":                                 "outside the repository",
		"env_file: [../outside.env, inside.env]":                 "env_file",
		"secrets: [outside, inside]":                             "secrets",
		"configs: [existing, {source: inside, target: /c}]":      "existing is external",
		"build: ..":                          "build.context",
		"build: {context: ., network: host}": "build.network",
	} {
		t.Run(keys, func(t *testing.T) {
			inRepository(t, map[string]string{"../outside.env": "A=b", "../certs/key": "", "inside.env": "", "compose.yaml": `
services:
  db: {image: a, cap_add: [IPC_LOCK]}
  app: {image: b, depends_on: [db], ` + keys + `}
secrets: {outside: {file: ../outside.env}, inside: {file: inside.env}}
configs: {existing: {external: true}, inside: {file: inside.env}}
`})
			listener, err := net.Listen("unix", "listening")
			if err := errors.Join(err, os.Symlink("..", "link")); err != nil {
				t.Fatal(err)
			}
			defer func() { _ = listener.Close() }()

			_, err = new(Snapshot).Load(Options{Files: []string{"compose.yaml"}})
			if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "omit") {
				t.Fatalf("got %v, want %s", err, want)
			}
			if l := loadWithOverride(t, err); !slices.Equal(nodesOf(l), []string{"app", "db"}) {
				t.Errorf("with the override file, the nodes are %q", nodesOf(l))
			}
		})
	}
}

func loadWithOverride(t *testing.T, refusal error) *Loaded {
	t.Helper()
	file := printedOverride.FindString(strings.ReplaceAll(refusal.Error(), remedy.NextLine, "\n"))
	if err := os.WriteFile(overrideFile, []byte(file), 0o644); err != nil {
		t.Fatal(err)
	}
	return load(t, Options{Files: []string{"compose.yaml", overrideFile}})
}

func TestTheOverrideFileKeepsTheOtherMounts(t *testing.T) {
	inRepository(t, map[string]string{"app.conf": "port 1", "compose.yaml": `
services:
  app:
    image: a
    ports: ["80:80"]
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
      - ./app.conf:/etc/$$app.conf:ro
      - .:/src
      - data:/data
      - /cache
      - {type: volume, source: data, target: /part, volume: {subpath: part}}
      - {type: tmpfs, target: /run, tmpfs: {size: 1m}}
volumes: {data: {}}
`})
	_, refusal := new(Snapshot).Load(Options{Files: []string{"compose.yaml"}})
	app := loadWithOverride(t, refusal).Container("app")

	var targets []string
	for _, m := range app.Mounts {
		targets = append(targets, m.Target)
	}
	want := []string{"/cache", "/data", "/data/part", "/etc/$app.conf", "/part", "/src"}
	if slices.Sort(targets); !slices.Equal(targets, want) || app.ReadFile("/etc/$app.conf") != "port 1" || app.Tmpfs["/run"] == "" {
		t.Errorf("the mounts are %q and %q, want %q and a tmpfs", targets, app.Tmpfs, want)
	}
}

func TestDataOfTheHostIsReplacedWithEmptyVolumes(t *testing.T) {
	inRepository(t, map[string]string{"../data/private": "secret", "compose.yaml": `
services:
  db: {image: a, volumes: [../data:/data, existing:/existing, disguised:/disguised, "/etc/localtime:/etc/localtime:ro"]}
  backup: {image: b, volumes: [../data:/backup, "../absent:/absent:ro", existing:/old, "/etc/localtime:/etc/localtime:ro"]}
volumes: {existing: {external: true}, disguised: {driver_opts: {o: bind, device: /}}}
`})
	l := load(t, Options{})

	for _, c := range l.Containers {
		for _, m := range c.Mounts {
			if m.Store.Source != "" || m.Store.Kind != project.Volume || m.Target == "/etc/localtime" {
				t.Errorf("%s has %+v at %s", c.Node, *m.Store, m.Target)
			}
		}
	}
	own, _ := l.Container("db").MountOf("/data")
	if seen, isMounted := l.Container("backup").MountOf("/backup"); !isMounted || seen.Store != own.Store {
		t.Error("the services no longer share their directory")
	}

	listed := strings.Join(slices.Concat(l.Substitutions, l.Notes), "\n")
	for _, subject := range []string{"/data", "/absent", "existing", "disguised", "/etc/localtime"} {
		if strings.Count(listed, subject) != 1 {
			t.Errorf("%s is not listed once in:\n%s", subject, listed)
		}
	}
}

func TestOnlyAProxyOrAToolIsLeftOutForNeedingTheHost(t *testing.T) {
	const socket = "volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro']"
	for service, isLeftOut := range map[string]bool{
		"{image: 'traefik:3', ports: ['80:80'], " + socket + "}": true,
		"{image: tecnativa/docker-socket-proxy, " + socket + "}": true,
		"{image: somebody/backup, " + socket + "}":               true,
		"{image: prom/node-exporter, pid: host}":                 true,
		"{image: somebody/ci, ports: ['80:80'], " + socket + "}": false,
		"{image: somebody/ci, depends_on: [db], " + socket + "}": false,
		"{image: shop, " + socket + "}":                          false,
		"{build: ., " + socket + "}":                             false,
		"{image: nginx, network_mode: host}":                     false,
	} {
		inRepository(t, map[string]string{"compose.yaml": "services: {app: {image: shop}, db: {image: db}, other: " + service + "}"})
		l, err := new(Snapshot).Load(Options{Files: []string{"compose.yaml"}})
		switch {
		case !isLeftOut && !errors.Is(err, harness.ErrRefused):
			t.Errorf("%s: got %v, want a refusal", service, err)
		case isLeftOut && (err != nil || !slices.Equal(nodesOf(l), []string{"app", "db"}) || !strings.HasPrefix(l.Substitutions[0], "other: left out")):
			t.Errorf("%s: it was not left out; error %v", service, err)
		}
	}

	inRepository(t, map[string]string{"compose.yaml": "services: {portainer: {image: portainer, " + socket + "}}"})
	if _, err := new(Snapshot).Load(Options{Files: []string{"compose.yaml"}}); !strings.Contains(err.Error(), overrideFile) {
		t.Errorf("a project of only a tool gets %v", err)
	}
}

func TestTheNamesUnderWhichAServiceIsOffered(t *testing.T) {
	inRepository(t, map[string]string{"compose.yaml": `
services:
  app:
    image: a
    ports: ["127.0.0.1:8000:80", "9000", "53:53/udp"]
    environment: {VIRTUAL_HOST: "third.test,fourth.test"}
    labels:
      caddy: https://first.test
      traefik.http.routers.app.rule: PathPrefix(` + "`/api`) && Host(`second.test`)"})
	app := load(t, Options{}).Container("app")
	if want := []string{"first.test", "second.test", "third.test"}; !slices.Equal(app.Sites, want) {
		t.Errorf("the sites are %q, want %q", app.Sites, want)
	}
	if _, isPublished := app.Published[9000]; app.Published[80] != 8000 || !isPublished || len(app.Published) != 2 {
		t.Errorf("the published ports are %v", app.Published)
	}
}
