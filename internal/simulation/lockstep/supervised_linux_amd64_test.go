package lockstep_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// wantSimulators requires that the run has recorded these simulators, by the key of each server.
func (o outcome) wantSimulators(t *testing.T, isSupervised map[string]bool) {
	t.Helper()
	servers := o.Info.Servers()
	for key, want := range isSupervised {
		if server, exists := servers[key]; !exists || (server.Supervision != nil) != want {
			t.Errorf("the run records %q as %+v, want supervised: %t", key, server, want)
		}
	}
}

// follow runs another command of capsize on the run, and returns what it has printed.
func (o outcome) follow(t *testing.T, command string, args ...string) string {
	t.Helper()
	capsize, _ := buildCapsize() // the run has used it
	args = slices.Concat([]string{command, o.folder.Dir, "--allow-command", "--out", t.TempDir()}, args)
	output, _ := exec.CommandContext(t.Context(), capsize, args...).CombinedOutput() // the exit code is the verdict
	return string(output)
}

func wantOutput(t *testing.T, output string, parts ...string) {
	t.Helper()
	if !containsAll(strings.Join(strings.Fields(output), " "), parts...) {
		t.Errorf("the output does not contain all of %q:\n%s", parts, output)
	}
}

// powerLosses returns a plan in which a supervised store loses power three times.
func powerLosses(storeFlags string) plan {
	p := plan{server: "store " + storeFlags, isSupervised: true, flags: "--failover 100ms"}
	for i := range 3 {
		p.schedule = append(p.schedule, fault("unplug:n1", time.Duration(i+1)*400*time.Millisecond, 20*time.Millisecond))
	}
	return p
}

func TestASupervisedServerLosesOnlyUnsyncedWrites(t *testing.T) {
	t.Parallel()
	for _, disk := range []string{"log", "mmap"} {
		t.Run(disk, func(t *testing.T) {
			if disk != "log" {
				testtier.System(t)
			}
			t.Parallel()
			correct := powerLosses("-disk " + disk).run(t)
			correct.wantVerdict(t, harness.Valid)
			correct.wantSimulators(t, map[string]bool{"": true})

			broken := powerLosses("-disk " + disk + " -omit sync").run(t)
			broken.wantFinding(t, "lost")
			if !broken.Info.Repeated || broken.Info.Divergence != "" {
				t.Errorf("the violation was repeated: %t, and has diverged: %q", broken.Info.Repeated, broken.Info.Divergence)
			}
		})
	}
}

func TestTheSeedDeterminesASupervisedRun(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	p := plan{
		server: "store -name {name} -noisy", isSupervised: true, before: executableOf(t, "cprobe") + " noise",
		flags:    "--nodes 2 --time-limit 1s --rate 50",
		schedule: []string{fault("kill:n2", 200*time.Millisecond, 100*time.Millisecond), fault("pause:n1", time.Second/2, time.Second/10)},
	}
	first := p.runTwice(t)
	p.flags += " --seed 2"
	other := p.run(t)

	noise := regexp.MustCompile(`(?m)^noise \w+ \w+ \w+`)
	seen := slices.Concat(noise.FindAllString(first.log(t, "n1")+first.log(t, "n2"), -1), noise.FindAllString(other.log(t, "n1"), -1))
	if distinct := slices.Compact(slices.Sorted(slices.Values(seen))); len(distinct) != 4 {
		t.Errorf("each node, start and seed must have random numbers of its own: %q", seen)
	}
}

func TestASupervisedServerNoticesEachFault(t *testing.T) {
	t.Parallel()
	for _, s := range symptoms {
		t.Run(s.fault+s.flags, func(t *testing.T) {
			// The coordinator handles the others in the same way for every node.
			if slices.Contains([]string{"pause:n2", "clock:n2:+30s", "stop:n1", "eio:n1:fsync"}, s.fault) {
				testtier.System(t)
			} else {
				testtier.Nightly(t)
			}
			t.Parallel()
			o := plan{
				server: monitoredStore, isSupervised: true, flags: "--nodes 3 --time-limit 4s --rate 30 " + s.flags,
				schedule: []string{fault(s.fault, time.Second, 2*time.Second)},
			}.run(t)
			o.wantVerdict(t, harness.Valid)
			if log := o.log(t, s.node); !regexp.MustCompile(s.logs).MatchString(log) {
				t.Errorf("the log of %s does not match %#q:\n%s", s.node, s.logs, log)
			}
		})
	}
}

// With an equal share of the calls, the loop would make 1000 rounds.
func TestAnEventLoopThatWakesItselfGivesWay(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	log := plan{server: "store", isSupervised: true, before: executableOf(t, "cprobe") + " wakeful"}.run(t).log(t, "n1")
	if !regexp.MustCompile(`(?m)^\d\d? rounds$`).MatchString(log) {
		t.Errorf("want fewer than 100 rounds:\n%s", log)
	}
}

func TestAnEventLoopThatNeverWaitsIsSlowedDown(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	log := plan{server: "store", isSupervised: true, before: executableOf(t, "cprobe") + " restless"}.run(t).log(t, "n1")
	if !regexp.MustCompile(`(?m)^\d{4} rounds$`).MatchString(log) {
		t.Errorf("want some thousand rounds, and not millions:\n%s", log)
	}
}

func TestALongBusyWaitEndsDeterministically(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for _, how := range []string{"spin-with-mutexes", "spin-with-exceptions"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			o := plan{
				server: "store -name {name}", isSupervised: true, before: executableOf(t, "cprobe") + " " + how,
				flags: "--nodes 3 --time-limit 1s",
			}.runTwice(t)
			o.wantVerdict(t, harness.Valid)
			wantOutput(t, o.log(t, "n1"), "the spin has ended")
		})
	}
}

func TestARepeatThatDiffersNamesTheCall(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	p := powerLosses("-omit sync")
	p.before = executableOf(t, "cprobe") + " generated"
	o := p.run(t)
	o.wantFinding(t, "lost")
	wantOutput(t, o.notes(), "not deterministic", "on n1 before the load: write = 21 in thread", "of cprobe had other arguments or data")
	if strings.Contains(o.output, "capsize why") {
		t.Errorf("the report promises a replay:\n%s", o.output)
	}
}

func TestASearchRepeatsItsFirstSeed(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	cmd, _ := plan{server: "store", isSupervised: true, before: executableOf(t, "cprobe") + " generated", flags: "--runs 2 --failover 100ms"}.command(t)
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("the runs are valid, but: %v", err)
	}
	wantOutput(t, string(output), "not deterministic", "of cprobe had other arguments or data")
}

func TestWhatTheSupervisorCannotSimulateIsReported(t *testing.T) {
	t.Parallel()
	for how, c := range map[string]struct {
		tier func(testing.TB) testing.TB
		want string
	}{
		"semaphore": {testtier.System, "system call semget"},
		"count":     {testtier.Nightly, "without a system call"}, // which takes 10 s
	} {
		t.Run(how, func(t *testing.T) {
			c.tier(t)
			t.Parallel()
			o := plan{server: "store", isSupervised: true, before: executableOf(t, "cprobe") + " " + how}.run(t)
			isIt := func(e harness.Event) bool { return containsAll(e.Text+e.Log, c.want, "cprobe:0x") }
			if events := o.events(harness.Unsimulated); !slices.ContainsFunc(events, isIt) || len(o.results.Findings) > 0 {
				t.Errorf("the run has the unsimulated events %+v, and must have no findings:\n%s", events, o.output)
			}
		})
	}
}

func TestASupervisedViolationCanBeInvestigated(t *testing.T) {
	nativetest.Need(testtier.System(t), "gdb")
	t.Parallel()
	settings := writeFile(t, "settings", []byte("true\n"))
	p := powerLosses("-omit sync")
	p.before = ". " + settings
	o := p.run(t)
	o.wantFinding(t, "lost")

	wantOutput(t, o.follow(t, "repro"), "reproduced exactly: lost write")
	wantOutput(t, o.follow(t, "debug", "--at", "300ms", "--node", "n1", "--", "--batch", "-ex", "thread apply all backtrace 1"),
		"Held at 0.30", "runtime.futex", "history stayed identical")

	// A changed file matters only if the history changes too.
	if err := os.WriteFile(settings, []byte("true # which is the same\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, o.follow(t, "repro", "--runs", "1"), "reproduced exactly: lost write")
	if err := os.WriteFile(settings, []byte("sleep 0.3\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, o.follow(t, "repro", "--runs", "1"), fmt.Sprintf("%q has changed since the run was recorded", settings), "gave another history")
}

func TestFaultsActAtTheCallSitesOfASupervisedServer(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	p := plan{server: "store", isSupervised: true, schedule: []string{fault("stall:n1:20ms", 200*time.Millisecond, time.Second)}}
	var site string
	for site = range p.run(t).results.Faults[0].Sites {
	}
	if !regexp.MustCompile(`^store:0x[0-9a-f]+$`).MatchString(site) {
		t.Fatalf("the stall has hit the site %q", site)
	}

	p.schedule = []string{fault("kill:n1:@"+site, 200*time.Millisecond, 500*time.Millisecond)}
	o := p.run(t)
	o.wantVerdict(t, harness.Valid)
	if f := o.results.Faults[0]; f.Sites[site] != 1 || strings.Count(o.log(t, "n1"), "started with") != 2 {
		t.Errorf("the server did not crash at %s: %+v", site, f)
	}
}

// The script's random number shows whether it has run with the seed of the run.
const initializedStore = `
run: go run ./testdata/store
speaks: http
workload: set
nodes: 1
empty: od -An -N8 -tx8 /dev/urandom | tee identity; touch nothing; seq 1000 >numbers; ln -s numbers to-numbers
ready: test -s identity -a -f nothing -a ! -s nothing && seq 1000 | cmp - to-numbers
`

func TestADiskIsInitializedOnceForAllSeedsButAgainAfterAWipe(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	identity := regexp.MustCompile(`(?m)^ [0-9a-f]{16}$`)
	p := plan{file: initializedStore, flags: "--time-limit 1s --failover 100ms", schedule: []string{fault("wipe:n1", time.Second/2, time.Second/10)}}
	first := p.run(t)
	first.wantSimulators(t, map[string]bool{"": true}) // because of the scripts
	p.flags += " --seed 2"
	a := identity.FindAllString(first.log(t, "n1"), -1)
	b := identity.FindAllString(p.run(t).log(t, "n1"), -1)
	if len(a) != 2 || len(b) != 2 || a[0] != b[0] || a[1] == a[0] || a[1] == b[1] {
		t.Errorf("two seeds have the identities %q and %q", a, b)
	}
}

func TestARunIsTheSameWhetherOrNotItsDiskComesFromTheCache(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	const broken = "run: go run ./testdata/store -omit sync"
	p := powerLosses("")
	p.file = strings.Replace(initializedStore, "run: go run ./testdata/store", broken, 1)
	if o := p.run(t); !o.Info.Repeated || o.Info.Divergence != "" { // only the repeat finds the cache filled
		t.Errorf("the run was repeated: %t, and has diverged: %q\n%s", o.Info.Repeated, o.Info.Divergence, o.output)
	}
}

func TestAClusterFormsFromItsInitializedDisks(t *testing.T) {
	testtier.Nightly(t)
	for target, slowPath := range map[string]string{
		"mariadb":               `State transfer required`,
		"postgres/patroni-sync": `(?s)Running custom bootstrap script.*The files belonging to this database system`, // from initdb
	} {
		t.Run(target, func(t *testing.T) {
			t.Parallel()
			out := t.TempDir()
			invoke(t, "run %s --runtime simulation --nemesis none --time-limit 1s --seed 1 --out %s", target, out)
			for name, content := range recordedFiles(t, out) {
				if regexp.MustCompile(slowPath).MatchString(content) {
					t.Errorf("%s matches %#q:\n%s", name, slowPath, content)
				}
			}
		})
	}
}

func TestRolesOfBothKindsShareOneSimulation(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	file := strings.Replace(twoRoles, "go run ./testdata/store", executableOf(t, "store"), 1)
	o := plan{file: file, schedule: []string{fault("unplug:db", time.Second/2, time.Second/5)}}.runTwice(t)
	o.wantVerdict(t, harness.Valid)
	o.wantSimulators(t, map[string]bool{"db": true, "front-of-the-store": false})
}

func TestAClientInPythonWorksBesideEitherKindOfServer(t *testing.T) {
	nativetest.Need(testtier.System(t), "/usr/bin/python3")
	examples, err := filepath.Abs("../../../targets/program/examples")
	if err != nil {
		t.Fatal(err)
	}

	inBothSimulators(t, func(t *testing.T, isSupervised bool) {
		file := fmt.Sprintf("run: go run %s/kv\nclient: /usr/bin/python3 %[1]s/kv/client.py\nport: 8080\nnodes: 1\n", examples)
		if isSupervised {
			file += "empty: ':'\n"
		}
		o := plan{file: file, flags: "--concurrency 2"}.run(t)
		o.wantVerdict(t, harness.Valid)
		o.wantSimulators(t, map[string]bool{"": isSupervised, record.BuiltClient(""): true})
	})
}

func TestAGoServerThatNeedsCgoIsSupervised(t *testing.T) {
	nativetest.Need(testtier.System(t), "gcc")
	t.Parallel()
	o := plan{server: "withcgo"}.run(t)
	o.wantVerdict(t, harness.Valid)
	o.wantSimulators(t, map[string]bool{"": true})
}

func TestInstalledDatastoresLoseOnlyWhatTheyHaveNotSynced(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ program, target, safe, unsafe string }{
		{"redis-server", "redis -w set --nodes 1 --option appendonly=yes", "appendfsync=always", "appendfsync=no"},
		{"initdb", "postgres -w set", "synchronous_commit=on", "synchronous_commit=off"},
	} {
		t.Run(c.program, func(t *testing.T) {
			nativetest.Need(testtier.Datastore(t, strings.Fields(c.target)[0]), c.program)
			t.Parallel()
			schedule := writeFile(t, "schedule.yaml", []byte(strings.Join(powerLosses("").schedule, "\n")))
			for option, want := range map[string]harness.Validity{c.safe: harness.Valid, c.unsafe: harness.Invalid} {
				out := t.TempDir()
				invoke(t, "run %s --option %s --runtime simulation --require durable --schedule %s --time-limit 2s --rate 100 --seed 1 --out %s",
					c.target, option, schedule, out)

				folder, err := store.Resolve(out, store.Latest)
				if err != nil {
					t.Fatal(err)
				}
				if results, err := harness.ReadResults(folder.Dir); err != nil || results.Verdict != want || len(results.Unsimulated) > 0 {
					t.Errorf("with %s, the verdict is %s (%v), want %s: %s %v", option, results.Verdict, err, want, results.Reason, results.Notes)
				}
			}
		})
	}
}
