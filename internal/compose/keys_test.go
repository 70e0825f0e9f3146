package compose

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func refusalOf(t *testing.T, text string) string {
	t.Helper()
	inRepository(t, map[string]string{"compose.yaml": text})
	_, err := new(Snapshot).Load(Options{Files: []string{"compose.yaml"}})
	if !errors.Is(err, harness.ErrRefused) {
		t.Fatalf("%s: got %v, want a refusal", text, err)
	}
	return err.Error()
}

func expectAll(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, want := range parts {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in:\n%s", want, got)
		}
	}
}

// notesOf loads a project, and returns it with its notes.
func notesOf(t *testing.T, text string) (*Loaded, string) {
	t.Helper()
	inRepository(t, map[string]string{"compose.yaml": text})
	l := load(t, Options{})
	return l, strings.Join(l.Notes, "\n")
}

func TestAKeyThatIsNeitherHonouredNorHarmlessIsNoted(t *testing.T) {
	_, got := notesOf(t, `
services:
  a:
    build: {context: ., secrets: [key]}
    runtime: other
    blkio_config: {weight: 10}
    sysctls: {vm.overcommit_memory: 1}
    networks: {default: {interface_name: eth7}}
    volumes: [{type: bind, source: ./absent, target: /a, bind: {create_host_path: false}}]
    configs: [templated]
  b: {image: b, scale: 2, pre_start: [{command: x, per_replica: true, oom_kill_disable: true}]}
jobs: {backup: {image: b, triggers: {schedule: ["* * * * *"]}}}
networks: {default: {enable_ipv4: false, ipam: {config: [{subnet: 10.8.0.0/24, ip_range: 10.9.0.0/24}]}}}
configs: {templated: {content: x, template_driver: golang}}
secrets: {key: {file: compose.yaml}}
`)
	expectAll(t, got, "build.secrets (a)", "runtime (a)", "blkio_config (a)", "sysctls.vm.overcommit_memory", "networks.interface_name",
		"./absent does not exist", "configs.template_driver", "pre_start.per_replica (b)", "oom_kill_disable (b-pre-start-1)",
		"jobs.triggers.schedule (backup)", "networks.enable_ipv4", "can change how the system behaves", `ip_range "10.9.0.0/24"`)
}

func TestUsualSpellingsGetNoNote(t *testing.T) {
	inRepository(t, map[string]string{"compose.yaml": `
services:
  a:
    image: a
    runtime: runc
    privileged: false
    platform: linux/x86_64
    healthcheck: {test: x, x-note: 1}
    volumes: ["./absent:/a:z", "./other:/b:ro,cached", "data:/c", {type: bind, source: ./long, target: /d}]
  b: {image: b, network_mode: bridge}
volumes: {data: {driver: local, external: false}}
networks: {default: {driver: bridge, ipam: {driver: default}}}
`})
	l := load(t, Options{})
	if len(l.Unhonoured) > 0 {
		t.Errorf("these keys are not honoured: %s", l.Unhonoured)
	}
	if got := l.Container("a").Platform.String(); got != "linux/amd64" {
		t.Errorf("the platform is %s", got)
	}
	if l.Container("a").SharesNetwork(l.Container("b")) {
		t.Error("the engine's bridge is the project's default network")
	}
}

func TestBasesGetNoMoreAccessThanServices(t *testing.T) {
	got := refusalOf(t, `
services:
  c: {build: {context: ., additional_contexts: {base: "service:base"}}}
  base: {build: .., profiles: [build]}
`)
	expectAll(t, got, "c: build.context: ")
}

func TestAHookThatAsksForMoreAccessDoesNotRun(t *testing.T) {
	l, notes := notesOf(t, `
services:
  a: {image: a, pre_start: [{command: x, volumes: ["..:/outside"]}, {command: y}]}
  b: {image: b, post_start: [{command: x, privileged: true}], pre_stop: [{command: x}]}
  c: {image: c, pre_start: [{command: x, network_mode: host}], pre_stop: [{command: x, privileged: true}]}
`)
	expectAll(t, notes, "pre_start with volumes: ", "post_start with privileged (b)", "pre_start with network_mode: host (c)", "pre_stop with privileged (c)")
	if len(l.Containers) != 3 {
		t.Errorf("the project has %d containers, so a hook of pre_start would run", len(l.Containers))
	}
	for node, want := range map[string]int{"a": 0, "b": 1, "c": 0} {
		c := l.Container(node)
		if got := len(c.PreStart) + len(c.PostStart) + len(c.PreStop); got != want || len(c.Mounts) > 0 {
			t.Errorf("%s has %d hooks and the mounts %v, want %d and none", node, got, c.Mounts, want)
		}
	}

	expectAll(t, refusalOf(t, "services: {a: {image: a, privileged: true, pre_start: [{command: x}]}}"), "a: privileged")
}

func TestAServiceFindsTheBuildOfAnother(t *testing.T) {
	inRepository(t, map[string]string{"compose.yaml": `
services:
  base: {build: {context: ., target: shared, tags: [shop/base]}, scale: 0}
  tagged: {image: "shop/base:latest"}
  implied: {image: shop-base}
  public: {image: "shop/base:1"}
  derived: {build: {context: ., additional_contexts: {parent: "service:base"}}}
`})
	l := load(t, Options{})
	for node, want := range map[string]bool{"tagged": true, "implied": true, "public": false} {
		if b := l.Container(node).Build; (b != nil && b.Target == "shared") != want {
			t.Errorf("%s has the build %+v", node, b)
		}
	}
	if b := l.Container("derived").Build; len(b.Contexts) > 0 || b.Bases["parent"].Target != "shared" {
		t.Errorf("derived has the build %+v", b)
	}

	expectAll(t, refusalOf(t, `services: {a: {build: {context: ., additional_contexts: {self: "service:a"}}}}`), "cycle")
}

func TestVariablesAreAdvisedOnlyIfTheyAreTheCause(t *testing.T) {
	const text = "services: {a: {image: a, command: $UNSET_FLAGS, volumes: ['${UNSET_DIR}/data:/data'], networks: [absent]}}"
	if got := refusalOf(t, text); !strings.Contains(got, "undefined network absent") || strings.Contains(got, "UNSET") {
		t.Errorf("got %s", got)
	}
}

func TestAHookEndsTheTrustInAProject(t *testing.T) {
	inRepository(t, map[string]string{})
	commands := func(keys string) []string {
		if err := os.WriteFile("compose.yaml", fmt.Appendf(nil, "services: {a: {image: a, %s}}", keys), 0o644); err != nil {
			t.Fatal(err)
		}
		return load(t, Options{}).Commands()
	}
	for _, key := range []string{"pre_start", "post_start", "pre_stop"} {
		if slices.Equal(commands(key+": [{command: one}]"), commands(key+": [{command: other}]")) {
			t.Errorf("the trust does not cover %s", key)
		}
	}
}
