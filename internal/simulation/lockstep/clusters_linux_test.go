package lockstep_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// runTwice runs a plan, and requires a run of its repro.yaml to record the same files.
func (p plan) runTwice(t *testing.T) outcome {
	t.Helper()
	p.out = t.TempDir()
	first := p.run(t)
	want := recordedFiles(t, p.out)

	out := t.TempDir()
	invoke(t, "run %s --allow-command --out %s", first.folder.Path(store.ReproFile), out)
	for name, got := range recordedFiles(t, out) {
		if a, b := firstDifference(want[name], got); a != b {
			t.Errorf("%s differs between the run and its replay:\n%s\n%s", name, a, b)
		}
	}
	return first
}

// wantFaults requires that the faults of a run took effect, and returns the nodes that each one hit.
func (o outcome) wantFaults(t *testing.T, count int) (hit [][]string) {
	t.Helper()
	for _, s := range o.History.Strikes {
		if s.State != history.Healed || !s.TookEffect {
			t.Errorf("a fault did not take effect, or was not healed: %+v", s)
		}
		hit = append(hit, s.Nodes)
	}
	if len(hit) != count {
		t.Fatalf("the run has %d faults, want %d\n%s", len(hit), count, o.output)
	}
	return hit
}

const joiningCluster = `
run: go run ./testdata/member {joiners:-join n1:8080}
nodes: 3
files:
  member.json: '{"Name": "{name}", "Address": "{ip}:8080"}'
speaks: http
calls:
  read: GET /get?key={key} -> .value
  write: POST /set?key={key}&value={value}
leader: GET /status -> .founder
`

func TestATemplatedClusterFormsByJoining(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	const length = 200 * time.Millisecond
	o := plan{file: joiningCluster, flags: "--time-limit 4s", schedule: []string{
		fault("pause:leader", 500*time.Millisecond, length), fault("unplug:n2", time.Second, length), fault("wipe:n3", 2*time.Second, length),
	}}.runTwice(t)
	o.wantVerdict(t, harness.Valid)

	if hit := o.wantFaults(t, 3); !slices.Equal(hit[0], []string{"n1"}) {
		t.Errorf("pause:leader hit %s, want n1", hit[0])
	}
	// A member joins only after it has read its file, so the file has survived the power loss and the wipe.
	var joined []string
	for line := range strings.Lines(o.log(t, "n1")) {
		if words := strings.Fields(line); len(words) == 4 && words[3] == "joined" {
			joined = append(joined, words[2])
		}
	}
	if want := []string{"n2", "n3", "n2", "n3"}; !slices.Equal(joined, want) {
		t.Errorf("the members joined in the order %s, want %s", joined, want)
	}
	if crashes := o.events(harness.NodeCrashed); len(crashes) > 0 {
		t.Errorf("a member crashed: %+v", crashes)
	}
}

// The roles have different executables and ports. The long name shows whether a host name is cut short.
const twoRoles = `
roles:
  db: {run: go run ./testdata/store, port: 8080}
  front-of-the-store: {run: "go run ./testdata/front {db}:8080", nodes: 2, speaks: http, port: 9090}
workload: set
`

func TestEachRoleRunsItsOwnServer(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	const app = "front-of-the-store"
	o := plan{file: twoRoles, flags: "--time-limit 5s --op-timeout 200ms", schedule: []string{
		fault("unplug:db", 500*time.Millisecond, 200*time.Millisecond),
		fault("kill:"+app, 1500*time.Millisecond, 200*time.Millisecond),
		fault("partition:db|"+app, 2500*time.Millisecond, time.Second),
	}}.runTwice(t)
	o.wantVerdict(t, harness.Valid)

	hit := o.wantFaults(t, 3)
	if !slices.Equal(hit[0], []string{"db"}) || len(hit[1]) != 1 || !strings.HasPrefix(hit[1][0], app) {
		t.Fatalf("the faults hit %s", hit)
	}
	if log := o.log(t, "db"); strings.Count(log, "started with") != 2 {
		t.Errorf("the store did not restart once:\n%s", log)
	}
	killed := hit[1][0]
	if log := o.log(t, killed); strings.Count(log, killed+" forwards to db") != 2 {
		t.Errorf("%s did not restart once:\n%s", killed, log)
	}

	partition := o.History.Strikes[2]
	during := 0
	for _, p := range o.History.Pairs {
		if p.Node == "db" {
			t.Fatalf("a client used the store directly: %+v", p)
		}
		if partition.Start < p.Call && p.Return < partition.Heal {
			during++
			if p.Outcome == history.OK {
				t.Errorf("an operation succeeded during the partition: %+v", p)
			}
		}
	}
	if during == 0 {
		t.Error("no operation ran during the partition")
	}

	servers := o.Info.Servers()
	if roles := slices.Sorted(maps.Keys(servers)); !slices.Equal(roles, []string{"db", app}) || servers[app].SHA256 == servers["db"].SHA256 {
		t.Errorf("the run records the servers %v", servers)
	}
	saved, err := plans.Read(o.folder.Path(store.ReproFile))
	if err != nil || !containsAll(saved.Program, servers[app].SHA256, servers["db"].SHA256) {
		t.Errorf("the saved plan has the program %q (%v), want the hashes of both servers", saved.Program, err)
	}
}
