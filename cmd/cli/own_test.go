package cli_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/moduletest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestPartsOfYourOwn builds a command line in another module, with parts that this module does not know, and uses each
// of them.
func TestPartsOfYourOwn(t *testing.T) {
	testtier.System(t)
	own := buildOwn(t)
	runs := t.TempDir()
	run := func(args ...string) (harness.Results, int) {
		t.Helper()
		args = append([]string{"run"}, args...)
		printed, code := output(t, own, append(args, "--rate", "300", "--json", "--out", runs)...)
		var res harness.Results
		if err := json.Unmarshal([]byte(printed), &res); err != nil {
			t.Fatalf("%v in %s", err, printed)
		}
		return res, code
	}
	load := []string{"scoreboard", "--workload", "high-score", "--time-limit", "1s", "--interval", "500ms", "--seed", "1"}

	if res, code := run(append(load, "--nemesis", "none")...); code != cli.ExitValid {
		t.Errorf("without a fault the run is %s, exit code %d: %s", res.Verdict, code, res.Reason)
	}
	res, code := run(append(load, "--nemesis", "amnesia")...)
	mustHaveForgotten(t, res, code)
	res, code = run(filepath.Join(runs, "latest", "repro.yaml")) // which contains the name of the fault
	mustHaveForgotten(t, res, code)
	mustNameItself(t, own)
	mustBecomeATest(t, own, filepath.Join(runs, "latest"))

	history := filepath.Join(runs, "latest", "history.jsonl")
	for command, want := range map[string]string{
		"check " + history:                                       "VIOLATION",
		"check --json --model high-score " + history:             `"verdict": "invalid"`,
		"list faults":                                            "amnesia",
		"__complete run --nemesis am":                            "amnesia",
		"run scoreboard --workload high-score --nemesis amnesai": `did you mean "amnesia"?`,
		"show nowhere":                                           "list them with own ls",
		"run " + strings.Join(load, " ") + " --nemesis amnesia --rate 300 --runtime simulation --out " + runs: "VIOLATION",
		"repro --help":    "own repro latest-failed",
		"completion bash": "__start_own",
	} {
		if printed, _ := output(t, own, strings.Fields(command)...); !strings.Contains(printed, want) {
			t.Errorf("%s does not say %s:\n%s", command, want, printed)
		}
	}
}

// mustNameItself reads the help of all commands of a program that is not called capsize.
func mustNameItself(t *testing.T, own string) {
	t.Helper()
	commands, _ := output(t, own, "__complete", "")
	if !strings.Contains(commands, "run\t") {
		t.Fatalf("these are no commands: %s", commands)
	}
	for line := range strings.Lines(commands) {
		name, _, is := strings.Cut(line, "\t")
		if help, _ := output(t, own, name, "--help"); is && strings.Contains(help, " capsize "+name) {
			t.Errorf("the help of %s names it \"capsize %s\"", name, name)
		}
	}
}

// mustBecomeATest exports a run as a Go test of the program that has made it. It must find the violation, until that is
// fixed.
func mustBecomeATest(t *testing.T, own, run string) {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir()) // the run that finds the violation is kept
	file := filepath.Join(filepath.Dir(own), "forgotten_test.go")
	if said, code := output(t, own, "export", run, "-o", file); code != 0 {
		t.Fatalf("exit code %d: %s", code, said)
	}
	program := filepath.Join(filepath.Dir(own), "main.go")
	forgetful, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	fixed := bytes.Replace(forgetful, []byte("\t\treturn 0\n"), nil, 1)
	for want, code := range map[string][]byte{"VIOLATION  ": forgetful, "ok  ": fixed} {
		if err := os.WriteFile(program, code, 0o600); err != nil {
			t.Fatal(err)
		}
		if said, _ := goIn(filepath.Dir(own), "test", "-vet=off"); !strings.Contains(said, want) {
			t.Errorf("the test does not say %s:\n%s", want, said)
		}
	}
}

func mustHaveForgotten(t *testing.T, res harness.Results, code int) {
	t.Helper()
	if code != cli.ExitViolation || len(res.Findings) != 1 {
		t.Fatalf("the run is %s, exit code %d, with %d anomalies", res.Verdict, code, len(res.Findings))
	}
	if ops := res.Findings[0].Ops; len(ops) != 2 || ops[0].F != "report" || ops[1].F != "read" {
		t.Errorf("the counterexample is not a report and a read that missed it: %+v", ops)
	}
	if len(res.Faults) == 0 {
		t.Error("no fault struck")
	}
	for _, f := range res.Faults {
		if f.Fault != "amnesia" || !f.TookEffect {
			t.Errorf("%s took effect: %v (%s)", f.Fault, f.TookEffect, f.Evidence)
		}
	}
}

// buildOwn builds testdata/own as a separate module.
func buildOwn(t *testing.T) string {
	t.Helper()
	own := filepath.Join(newModule(t, filepath.Join("testdata", "own", "main.go")), "own.exe") // Windows needs the suffix
	if said, err := goIn(filepath.Dir(own), "build", "-o", own); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	return own
}

// newModule returns the folder of a new module with a Go file. It requires the same modules as this one, so the module
// cache has all of them.
func newModule(t *testing.T, file string) (dir string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	dir = moduletest.New(t, filepath.Join("..", ".."))
	if err := os.WriteFile(filepath.Join(dir, "main.go"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// goIn runs a go command in a module, and returns what it said.
func goIn(dir string, args ...string) (said string, err error) {
	build := exec.Command("go", args...)
	build.Dir = dir
	build.Env = append(os.Environ(), "GOPROXY=off", "GOFLAGS="+os.Getenv("GOFLAGS")+" -mod=readonly", "GOWORK=off")
	text, err := build.CombinedOutput()
	return string(text), err
}

// output runs a program. It returns its standard output, or its standard error if that is empty, and its exit code.
func output(t *testing.T, program string, args ...string) (printed string, code int) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}
	if stdout.Len() == 0 {
		return stderr.String(), cmd.ProcessState.ExitCode()
	}
	return stdout.String(), cmd.ProcessState.ExitCode()
}
