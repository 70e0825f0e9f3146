package compose

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// example is a project that Docker Compose and capsize both start. Each of its containers must either listen or exit.
//
// The program in testdata/probe runs in every server once the project is up. A service can also run /probe/probe as it starts.
type example struct {
	dir      string
	flags    string // of capsize
	prepare  string // a script, for the owners and modes that git does not keep
	command  string // whose output in each server is compared
	volatile string // matches the files that differ from run to run
	names    string // to look up, besides those that Docker gives to the containers

	// restartsUntil is set if the start after a stop is compared too. It is a node whose post_start prints a line when that is complete.
	restartsUntil string

	needsEngine bool // the native runtime refuses it
	isSystem    bool // it is not left to the nightly tier
}

const (
	redisFiles = `appendonlydir/|\.rdb$`
	redisSync  = "redis-cli config get appendfsync"
	onStore    = "--connect store:6379 --speaks redis"
)

var examples = []example{
	{dir: "testdata/keys", flags: onStore, prepare: "chmod 604 conf/*; ln -s gone conf/link", names: "legacy pool", isSystem: true},
	{dir: "testdata/engine-keys", flags: onStore, needsEngine: true, isSystem: true},
	{dir: "testdata/lifecycle", flags: onStore, restartsUntil: "last", isSystem: true},
	{dir: "testdata/post-start", command: redisSync, volatile: redisFiles},
	{dir: "testdata/restart-order", volatile: redisFiles},
	{dir: "testdata/network-name", volatile: redisFiles},
	{dir: "testdata/build-tags", command: redisSync, volatile: redisFiles},
	{dir: "testdata/seeded-subdirs", command: redisSync, volatile: redisFiles},
	{dir: "testdata/slow-job", command: redisSync, volatile: redisFiles + `|redis\.conf`},
	{dir: "testdata/bounding-set", volatile: redisFiles},
	{dir: "testdata/inherited-volume"},
	{dir: etcdProject, volatile: `/member/`},
	{dir: root + "/targets/postgres/testdata/compose/postgres", volatile: `/data/`},
}

// difference is a way in which capsize departs from Compose on purpose.
type difference struct {
	topic    string // its row in the manual
	fact     string // matches the beginning of "KEY = VALUE UNDER COMPOSE"
	instead  string // capsize's value; "" means any
	isNative bool   // only the native runtime has it
}

var intended = []difference{
	{topic: "isolation", fact: `kernel default route|kernel Cap\w+ (13|27) = set`}, // NET_RAW and MKNOD
	{topic: "privileges", fact: `kernel NoNewPrivs = 0$`, instead: "1"},            // the filter for sync(2) requires it
	{topic: "default limits", fact: `kernel (memory|cpu|pids)\.\S+ = (max|-1|\d{19})`},
	{topic: "retransmissions", fact: `kernel tcp_retries2`},
	{topic: "default host name", fact: `(hostname|env HOSTNAME) = [0-9a-f]{12}$`},
	{topic: "stopped containers", fact: `name of an exited container \S+ = \(none\)$`},
	{topic: "reverse lookups", fact: `reverse `},
	{topic: "assertions", fact: `env ANTITHESIS_(OUTPUT_DIR|SDK_LOCAL_OUTPUT) = \(none\)$`},
	{topic: "users", fact: `(user|owner) |env HOME = /(root)?$`, isNative: true},
	{topic: "new volumes", fact: `mode \S+ = drwxr-xr-x`, instead: "drwx------", isNative: true},
	{topic: "tmpfs", fact: `mode /scratch `, instead: "dtrwxrwxrwx", isNative: true},
	{topic: "kernel settings", fact: `kernel |size /scratch|size /dev/shm = 67108864$`, isNative: true},
}

func TestTheManualHasTheIntendedDifferences(t *testing.T) {
	testtier.Checkout(t, root)
	manual := capsizetest.ReadFile(t, root+"/docs/projects.md")
	for _, d := range intended {
		if !strings.Contains(manual, "\n| "+d.topic+" |") {
			t.Errorf("the manual has no row for %q", d.topic)
		}
	}
}

func TestProjectsConformToDockerCompose(t *testing.T) {
	tools := newWorkspace(t, "testdata/probe", "redis")
	t.Parallel()
	tools.expect("CGO_ENABLED=0 go build -ldflags=-s -o probe main.go", 0)

	for _, e := range examples {
		t.Run(filepath.Base(e.dir), func(t *testing.T) {
			if !e.isSystem {
				testtier.Nightly(t)
			}
			t.Parallel()
			want := e.underCompose(t, filepath.Join(tools.dir, "probe"))
			for _, runtime := range []string{harness.ContainerRuntime, harness.NativeRuntime} {
				if runtime == harness.ContainerRuntime || !e.needsEngine {
					t.Run(runtime, func(t *testing.T) { e.compare(t, want, runtime) })
				}
			}
		})
	}
}

// newWorkspace returns a new copy of the project, because Compose lets containers change it.
func (e example) newWorkspace(t *testing.T) workspace {
	w := newWorkspace(t, e.dir)
	w.expect(e.prepare, 0)
	return w
}

// compare runs the project with capsize. A hook runs the probe in each server when a fault stops it, at the very beginning of the load.
func (e example) compare(t *testing.T, want reference, runtime string) {
	w := e.newWorkspace(t)
	w.expect("cp -r '"+want.probeDir+"' probe", 0)
	e.override(w, want.services, `pre_stop: [{command: [/probe/probe, all]}]`)
	output := e.runUntilProbed(w, slices.Sorted(maps.Keys(want.servers)), runtime)

	for log, byNode := range map[string]map[string][]report{"server.log": want.starts, "pre_stop.log": want.servers} {
		for node, reports := range byNode {
			got := reportsIn(w.logOf(node, log))
			if len(got) < len(reports) {
				t.Fatalf("%s\n%s of %s has %d reports, want %d", output, log, node, len(got), len(reports))
			}
			for i := range reports {
				for _, problem := range want.differences(reports[i], got[i], runtime) {
					t.Errorf("%s, report %d of %s: %s", node, i+1, log, problem)
				}
			}
		}
	}
}

// runUntilProbed returns capsize's output. It interrupts a long load, because the end of a short one could cancel the hooks.
func (e example) runUntilProbed(w workspace, servers []string, runtime string) string {
	// The power loss is never due, but it puts the volumes on the disks that a default run has.
	w.write("schedule.yaml", "[{at: 10ms, for: 100ms, fault: 'stop:all'}, {at: 110s, for: 1s, fault: unplug, optional: true}]")
	run := w.command("exec capsize run compose.yaml --allow-command --schedule schedule.yaml --time-limit 2m --rate 5 --seed 1 " +
		e.flags + " --runtime " + runtime + " --members " + strings.Join(servers, ","))
	var output strings.Builder
	run.Stdout = &output
	run.Stderr = &output
	if err := run.Start(); err != nil {
		w.t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- run.Wait() }()

	isUnprobed := func(node string) bool { return len(reportsIn(w.logOf(node, "pre_stop.log"))) == 0 }
	isRestarting := func() bool {
		return e.restartsUntil != "" && strings.Count(w.logOf(e.restartsUntil, "post_start.log"), "\n") < 2
	}
	for slices.ContainsFunc(servers, isUnprobed) || isRestarting() {
		select {
		case err := <-exited:
			w.t.Fatalf("%s\ncapsize has exited before all probes had run: %v", output.String(), err)
		case <-time.After(100 * time.Millisecond):
		}
	}
	if err := run.Process.Signal(os.Interrupt); err != nil {
		w.t.Fatal(err)
	}
	<-exited
	return output.String()
}

// logOf returns a log of a node in the only run, or "".
func (w workspace) logOf(node, name string) string {
	files, _ := filepath.Glob(filepath.Join(w.dir, "results/runs/*/nodes", node, name))
	if len(files) == 0 {
		return ""
	}
	return capsizetest.ReadFile(w.t, files[0])
}

// differences describes the facts that differ without intention.
func (r reference) differences(want, got report, runtime string) (problems []string) {
	both := maps.Clone(want)
	maps.Copy(both, got)
	for _, key := range slices.Sorted(maps.Keys(both)) {
		fact := key + " = " + want.valueOf(key)
		if name, isName := strings.CutPrefix(key, "name "); isName && slices.Contains(r.exited, got[key]) {
			fact = "name of an exited container " + name + " = " + want.valueOf(key)
		}
		covers := func(d difference) bool {
			applies := (!d.isNative || runtime == harness.NativeRuntime) && (d.instead == "" || d.instead == got[key])
			return applies && regexp.MustCompile("^(?:"+d.fact+")").MatchString(fact)
		}
		if want.valueOf(key) != got.valueOf(key) && !slices.ContainsFunc(intended, covers) {
			problems = append(problems, fmt.Sprintf("%s is %q, but %q under Compose", key, got.valueOf(key), want.valueOf(key)))
		}
	}
	return problems
}

// report has the facts of one run of the probe.
type report map[string]string

func (r report) valueOf(key string) string {
	if value, exists := r[key]; exists {
		return value
	}
	return "(none)"
}

func reportsIn(log string) (all []report) {
	for _, text := range strings.Split(log, "probe begins")[1:] {
		facts := report{}
		for line := range strings.Lines(text) {
			var fact string
			if _, err := fmt.Sscanf(line, "probe: %x", &fact); err == nil {
				key, value, _ := strings.Cut(fact, "\x00")
				facts[key] = value
			}
		}
		all = append(all, facts)
	}
	return all
}
