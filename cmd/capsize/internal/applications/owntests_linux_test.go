package applications

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// In this project, store keeps a set of words, and client mounts the directory cases/$CASE as a template.
const (
	ownTests    = "testdata/owntests"
	runOwnTests = "capsize run compose.yaml --allow-command --runtime simulation --seed 1 --time-limit 15s "
)

func (p project) write(name, text string) {
	p.t.Helper()
	if err := os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o755); err != nil {
		p.t.Fatal(err)
	}
}

// shows runs a command line, whose output must have some texts.
func (p project) shows(line string, exit int, texts ...string) {
	p.t.Helper()
	output := flatten(strings.ReplaceAll(p.run(line, exit), "\\\n", ""))
	for _, text := range texts {
		if !strings.Contains(output, text) {
			p.t.Errorf("the output lacks %q", text)
		}
	}
}

func TestOwnTestsGetTheRightVerdict(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	const addCrashes = "--nemesis partition+slow+pause+kill,unplug"
	for _, c := range []struct {
		flags string
		exit  int
		texts []string
	}{
		{"", exitcode.Valid, []string{"no failures in", "untested kills and power losses", addCrashes}},
		{"--nemesis unplug:all", exitcode.Valid, nil},
		{"--env BUG=buffer", exitcode.Valid, []string{"untested kills and power losses"}},
		{"--env BUG=buffer " + addCrashes, exitcode.Violation, []string{`"a word stays" failed`, `at tools.py:1 details: {"word":`, "finally_all_words"}},
		{"--env BUG=nosync --nemesis kill", exitcode.Valid, nil},
		{"--env BUG=nosync --nemesis unplug:all", exitcode.Violation, []string{"unplug:all (store lost power"}},
		{"--env BUG=assert --nemesis unplug:all", exitcode.Violation, []string{`"the store has fewer than five words" failed on store`}},
		{"--members store,client --nemesis kill:client", exitcode.Valid, []string{"No finally command ran"}},
		{"--env CASE=silent", exitcode.Unknown, []string{"nothing was checked"}},
		{"--env CASE=unreached", exitcode.Unknown, []string{`Never evaluated in this run: "a word stays"`}},
		{"--env CASE=rare", exitcode.Valid, []string{`Not met in this run: "a word begins with z"`}},
		{"--env CASE=rare --runs 2", exitcode.Valid, []string{`Not met in any run: "a word begins with z"`, "ills and power losses were not tested"}},
		{"--env CASE=naive", exitcode.Violation, []string{"TimeoutError", "partition:mixed (", "A driver must retry"}},
		{"--env CASE=overwrite", exitcode.Violation, []string{`"first" failed`}},
		{"--env CASE=truncate", exitcode.Violation, []string{`"first" failed`}},
		{"--env CASE=torn", exitcode.Unknown, []string{"an assertion of client may be missing"}},
		{"--env CASE=endless", exitcode.Unknown, []string{"eventually_never_ends was still running"}},
		{"--env CASE=broken", exitcode.Unknown, []string{"parallel_driver_no_interpreter could not run"}},
		{"--env CASE=short", exitcode.Unknown, []string{"let the faults come sooner"}},
		{"--env SETUP=never --start-timeout 3s", exitcode.Environment, []string{"no service reported setup_complete"}},
		{"--env CASE=none --workload tests", exitcode.Usage, []string{"no service has an executable test command"}},
	} {
		t.Run(c.flags, func(t *testing.T) {
			t.Parallel()
			newProject(t, ownTests).shows(runOwnTests+c.flags, c.exit, c.texts...)
		})
	}
}

func TestNoRuntimeLosesAnAssertion(t *testing.T) {
	testtier.System(t)
	for _, runtime := range []string{harness.NativeRuntime, harness.ContainerRuntime} {
		t.Run(runtime, func(t *testing.T) {
			// The first command makes the store fail an assertion, and fails one in each way of writing. Then both lose power.
			p := newProject(t, ownTests)
			p.run(`for c in library overwrite truncate; do sed 's/say first/say overwritten/; /sleep/d' cases/$c/* >cases/full/helper_$c; done
				chmod +x cases/full/*`, 0)
			p.write("cases/full/first_all", `#!/bin/sh -e
				python3 -c 'from tools import *; [insist("add " + new_word()) for _ in range(5)]'
				for helper in "$(dirname "$0")"/helper_[lot]*; do "$helper"; done`)
			p.run(runOwnTests+"--env BUG=assert --nemesis unplug:store+client --time-limit 6s --runtime "+runtime, exitcode.Violation)

			found := capsizetest.Anomalies(p.latestResults())
			for _, message := range []string{"the store has fewer than five words", "library", "overwritten", "first"} {
				if !slices.Contains(found, testcommand.AssertionFindingName(message)) {
					t.Errorf("the findings are %q, want the assertion %q among them", found, message)
				}
			}
		})
	}
}

// The commands assert the rules of their kinds themselves.
func TestEachKindOfCommandFollowsItsRule(t *testing.T) {
	testtier.System(t)
	// How many drivers start in real time depends on the host, so the seed does not decide which kinds they have.
	for runtime, kinds := range map[string][]testcommand.Kind{
		harness.VirtualRuntime:   {testcommand.Parallel, testcommand.Serial, testcommand.Anytime, testcommand.Eventually},
		harness.NativeRuntime:    {testcommand.Eventually},
		harness.ContainerRuntime: {testcommand.Eventually},
	} {
		t.Run(runtime, func(t *testing.T) {
			p := newProject(t, ownTests)
			p.run(runOwnTests+"--env CASE=kinds --nemesis none --concurrency 2 --time-limit 8s --runtime "+runtime, exitcode.Valid)
			history := capsizetest.ReadFile(t, filepath.Join(p.dir, "results/runs/latest/history.jsonl"))
			for _, kind := range kinds {
				if !strings.Contains(history, `"type":"ok","f":"run","k":"main/`+string(kind)) {
					t.Errorf("no %s command has succeeded", kind)
				}
			}
		})
	}
}

func TestACommandCanStopTheFaults(t *testing.T) {
	t.Parallel()
	p := newProject(t, ownTests)
	const line = runOwnTests + "--env CASE=quiet --time-limit 1m"
	p.shows(line, exitcode.Violation, `"the store responds at once" failed`)
	p.write("app/stops_faults", "")
	p.run(line, exitcode.Valid)
}

// The workload is the own program of a service, and the template only releases it and keeps the faults going.
func TestADriverThatIsAServiceGetsATrueVerdict(t *testing.T) {
	t.Parallel()
	const line = "capsize run compose.yaml --allow-command --runtime simulation --seed 1 --time-limit 30s"
	const mountTool = `sed -i 's|./driver.py:/driver.py:ro|&, ./tool:/usr/local/bin/tool:ro|' compose.yaml`
	for _, c := range []struct {
		name, setup, flags string
		exit               int
		text               string
	}{
		{"it pauses the faults", "true", "", exitcode.Valid, "no failures"},
		{"it does not pause them", "true", " --env IGNORE_CONTROL=1", exitcode.Violation, "while faults are paused"},
		{"it ends early", "true", " --env END_EARLY=1", exitcode.Valid, "no failures"},
		{"only first", "rm tests/serial_driver_idle", "", exitcode.Valid, "no failures"},
		{"only anytime", "mv tests/serial_driver_idle tests/anytime_idle", "", exitcode.Valid, "no failures"},
		{"a tool has an unused SDK", mountTool, "", exitcode.Valid, "a test runs driver:/usr/local/bin/tool"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, "testdata/owndriver")
			p.write("tool", "\x7fELF dep github.com/antithesishq/antithesis-sdk-go")
			p.run(c.setup, 0)
			p.shows(line+c.flags, c.exit, c.text)
		})
	}
}

func TestALabelExemptsAServiceFromFaults(t *testing.T) {
	t.Parallel()
	p := newProject(t, ownTests)
	pausedNodes := func() (nodes []string) {
		p.run(runOwnTests+"--nemesis pause --interval 2s --fault-duration 1s", exitcode.Valid)
		for _, f := range p.latestResults().Faults {
			nodes = append(nodes, f.Nodes...)
		}
		return slices.Compact(slices.Sorted(slices.Values(nodes)))
	}
	if got := pausedNodes(); len(got) != 2 {
		t.Errorf("without the label, the pauses hit %q", got)
	}
	p.run(`sed -i 's/^  client:$/&\n    labels: {com.antithesis.exclude_from_faults: "network,pause"}/' compose.yaml`, 0)
	if got := pausedNodes(); !slices.Equal(got, []string{"store"}) {
		t.Errorf("with the label, the pauses hit %q", got)
	}
}

func TestTheRandomNumbersOfAnSDKFollowTheSeed(t *testing.T) {
	t.Parallel()
	p := newProject(t, ownTests)
	detailsOf := func(seed string) string {
		p.run(runOwnTests+"--env CASE=library --time-limit 1s --nemesis none --seed "+seed, exitcode.Violation)
		return p.latestResults().Findings[0].Log
	}
	if first, again, other := detailsOf("1"), detailsOf("1"), detailsOf("2"); first != again || first == other {
		t.Errorf("seed 1 gave %q and %q, and seed 2 gave %q", first, again, other)
	}
}

// A violation is simulated twice, and the two must make the same system calls at the same times.
func TestADriverWithTheRaceDetectorRepeatsExactly(t *testing.T) {
	testtier.Nightly(t)
	t.Parallel()
	p := newProject(t, ownTests)
	driver := filepath.Join(p.dir, "cases/none/parallel_driver_racy")
	build := exec.CommandContext(t.Context(), "go", "build", "-C", "testdata/go", "-buildvcs=false", "-race", "-o", driver, "./racy")
	build.Env = append(os.Environ(), "CGO_ENABLED=1")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", build, err, output)
	}

	p.run(runOwnTests+"--env CASE=none", exitcode.Violation)
	var info harness.RunInfo
	err := store.Folder{Dir: p.latestResults().Dir}.ReadJSON(store.RunFile, &info)
	if err != nil || !info.Repeated || info.Divergence != "" {
		t.Errorf("the run was repeated: %t, with the divergence %q (%v)", info.Repeated, info.Divergence, err)
	}
}

func TestACompiledOutSDKIsNotValid(t *testing.T) {
	t.Parallel()
	const template = "/opt/antithesis/test/v1/main/"
	for _, c := range []struct{ name, setup, want string }{
		{"a helper", "mv program cases/full/helper_checker", template + "helper_checker"},
		{"named after a datastore", "mv program cases/full/etcd-checker", template + "etcd-checker"},
		{"behind a link", "mv program app/checker && ln -s /app/checker cases/full/helper_checker", "/app/checker"},
		{"in PATH", "mv program app/sh && sed -i 's|PYTHONPATH: /app|PATH: \"/usr/bin:/bin:/app\", &|' compose.yaml", "/app/sh"},
		{"a datastore's release", "mv program cases/full/etcdctl", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, ownTests)
			p.write("program", "\x7fELF dep github.com/antithesishq/antithesis-sdk-go")
			p.run(c.setup, 0)
			if c.want == "" {
				p.run(runOwnTests, exitcode.Valid)
				return
			}
			p.shows(runOwnTests, exitcode.Unknown, "compiled out of client:"+c.want)
		})
	}
}

func TestMistakesInTheLayoutAreNamed(t *testing.T) {
	t.Parallel()
	p := newProject(t, ownTests)
	p.write("cases/full/paralel_driver_add", "#!/bin/sh\n")
	p.run(`sed -i 's|^  store:|&\n    labels: {com.antithesis.exclude_from_faults: "pause,netwrok"}|' compose.yaml`, 0)
	p.shows(runOwnTests, exitcode.Valid, "main/paralel_driver_add is left out", `"netwrok" in the label of store has no effect`)
}

func TestAPlanNamesItsOwnCommands(t *testing.T) {
	t.Parallel()
	p := newProject(t, ownTests)
	p.run("cp cases/full/parallel_driver_add app/add.py && cp cases/full/finally_all_words app/check.py", 0)
	const plan = `compose: compose.yaml
env: [CASE=none, SETUP=never]
tests:
  parallel_driver_add: {client: python3 /app/add.py}
  finally_check: {client: cd /app && python3 check.py}
`
	p.write("capsize.yaml", plan)
	const line = "capsize run --runtime simulation --seed 1 --time-limit 15s --nemesis kill "
	p.shows(line, exitcode.Usage, "test in client: python3 /app/add.py")
	p.run(line+"--allow-command", exitcode.Valid)
	p.shows(line+"--allow-command --env BUG=buffer", exitcode.Violation, `failed test "finally_check"`)
}

func TestTheOwnProgramOfAServiceCanBeTheDriver(t *testing.T) {
	t.Parallel()
	p := newProject(t, ownTests)
	p.run("cp cases/full/parallel_driver_add app/add.py && cp cases/full/finally_all_words app/check.py", 0)
	p.write("app/client.sh", "for i in 1 2 3; do python3 /app/add.py; done; exec python3 /app/check.py")
	p.write("capsize.yaml", "compose: compose.yaml\nenv: [CASE=none]\ntests:\n  singleton_driver_all: {client: }\n")
	const line = "capsize run --allow-command --runtime simulation --seed 1 --nemesis kill "
	p.shows(line, exitcode.Valid, "left alone client (the test)")
	p.shows(line+"--env BUG=buffer", exitcode.Violation, `failed test "singleton_driver_all"`)
}

func TestAFailedAssertionIsAFindingLikeAnyOther(t *testing.T) {
	t.Parallel()
	p := newProject(t, ownTests)
	p.run(runOwnTests+"--env BUG=buffer --nemesis pause,kill --time-limit 20s", exitcode.Violation)
	run := " " + p.latestResults().Run + " --allow-command"

	p.shows("capsize repro"+run, exitcode.Violation, "exactly")
	p.shows("capsize why"+run, 0, "kill:one on store: needed")
	p.shows("capsize shrink"+run, 0, "1 fault")

	const plan = "compose: compose.yaml\nenv: [BUG=assert, CASE=rare]\nruntime: simulation\ntime_limit: 15s\n"
	const identity = `failed assertion "the store has fewer than five words"`
	p.write("nightly.yaml", plan)
	p.shows("capsize nightly nightly.yaml --allow-command --budget 15s", exitcode.Violation, identity, "no run met", "a word begins with z")
	p.write("nightly.yaml", plan+"accept:\n  '"+identity+"': on purpose\n")
	p.run("capsize nightly nightly.yaml --allow-command --budget 15s", exitcode.Valid)
}

func TestFailFastStopsAtAFailedAssertion(t *testing.T) {
	t.Parallel()
	p := newProject(t, ownTests)
	p.run(runOwnTests+"--env CASE=overwrite --time-limit 10m --fail-fast", exitcode.Violation)
	if ran := p.latestResults().DurationMS; ran > 10_000 {
		t.Errorf("the run lasted %.0f ms", ran)
	}
}

func TestAProjectWithoutCommandsReportsItsAssertions(t *testing.T) {
	t.Parallel()
	p := newProject(t, testsExample)
	p.write("tests/helper_setup", `#!/bin/sh
echo '{"antithesis_assert": {"assert_type": "reachability", "message": "unreachable", "condition": false}}' >"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
exec python3 -m http.server`)
	p.shows("capsize run compose.yaml --allow-command --runtime simulation --connect redis --nemesis none --time-limit 2s",
		exitcode.Violation, `the assertion "unreachable" failed on client`)
}

const (
	testsGuide   = root + "/docs/own-tests.md"
	testsExample = root + "/targets/program/examples/tests"
)

func TestTheGuideToOwnTestsShowsRealRuns(t *testing.T) {
	testtier.Checkout(t, root)
	testtier.Manual.Add(t)
	steps := []guideStep{
		{pattern: "trusted compose.yaml"},
		{pattern: `tests 1 command in client .* ✓ VALID example: no failures in .* untested kills and power losses`},
		{exit: exitcode.Violation, pattern: `✗ VIOLATION example: the assertion "a write stays" failed on client .* kill:one \(redis killed\)`},
	}
	shown := strings.Split("\n"+strings.Join(blocks(t, testsGuide, "console"), ""), "\n$ ")[1:]
	if len(shown) != 1+len(steps) {
		t.Fatalf("the guide has %d commands, but this test knows %d", len(shown), 1+len(steps))
	}
	if driver := capsizetest.ReadFile(t, testsExample+"/tests/parallel_driver_write"); blocks(t, testsGuide, "sh")[0] != driver {
		t.Error("the guide does not quote the example's driver")
	}

	p := newProject(t, t.TempDir()).follow(shown[0], "")
	t.Parallel()
	for i, step := range steps {
		line, output, _ := strings.Cut(strings.ReplaceAll(shown[1+i], "\\\n", ""), "\n")
		if !step.matches(output) || !step.matches(p.run(line, step.exit)) {
			t.Errorf("both the guide and %s should show %#q", line, step.pattern)
		}
	}
}
