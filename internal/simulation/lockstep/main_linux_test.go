package lockstep_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// runTimeout turns a hang into a failure. It leaves time to compile the standard library on a busy machine.
const runTimeout = 8 * time.Minute

// binaryDir holds the capsize binary that the tests share.
var binaryDir string

func TestMain(m *testing.M) {
	var err error
	if binaryDir, err = os.MkdirTemp("", "lockstep-test-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(binaryDir)
	m.Run()
}

var buildCapsize = sync.OnceValues(func() (string, error) {
	// Only child processes read these sources. Listing them makes "go test" discard its cached result when one of them changes.
	for _, dir := range []string{"testdata", "../guest"} {
		if err := filepath.WalkDir(dir, func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
			return "", err
		}
	}

	path := filepath.Join(binaryDir, "capsize")
	if output, err := exec.Command("go", "build", "-ldflags=-w", "-o", path, "../../../cmd/capsize").CombinedOutput(); err != nil {
		return "", fmt.Errorf("build capsize: %w\n%s", err, output)
	}
	return path, nil
})

// A plan describes a run of the set workload. Without flags, it is a simulation of one node for 2 s with seed 1 and no faults.
type plan struct {
	server   string   // the package below testdata and its arguments, separated by spaces
	file     string   // a plan file that describes the nodes and the workload, instead of server
	flags    string   // flags of "capsize run", separated by spaces
	schedule []string // the lines of a schedule, in YAML
	out      string   // the output directory; the default is a temporary one

	// isSupervised runs an ordinary executable of the server, instead of "go run".
	isSupervised bool
	// before is a shell script that precedes a supervised server.
	before string
}

// fault returns a line of a schedule.
func fault(name string, at, duration time.Duration) string {
	return fmt.Sprintf("- {at: %s, for: %s, fault: %q}", at, duration, name)
}

// command returns the command that runs the plan, and its output directory.
func (p plan) command(t *testing.T) (cmd *exec.Cmd, out string) {
	t.Helper()
	nativetest.Need(testtier.Prerequisite(t), "go")
	capsize, err := buildCapsize()
	if err != nil {
		t.Fatal(err)
	}
	if p.out == "" {
		p.out = t.TempDir()
	}

	faults := []string{"--nemesis", "none"}
	if p.schedule != nil {
		faults = []string{"--schedule", writeFile(t, "schedule.yaml", []byte(strings.Join(p.schedule, "\n")))}
	}
	const defaults = "run --runtime simulation --concurrency 6 --rate 100 --time-limit 2s --seed 1"
	args := slices.Concat(strings.Fields(defaults), []string{"--out", p.out}, faults)
	if p.file != "" {
		args = slices.Concat(args, strings.Fields(p.flags), []string{"--allow-command", writeFile(t, "plan.yaml", []byte(p.file))})
	} else {
		args = slices.Concat(args, strings.Fields("--speaks http --workload set --nodes 1 "+p.flags+" --"), p.serverCommand(t))
	}

	ctx, cancel := context.WithTimeout(t.Context(), runTimeout)
	t.Cleanup(cancel)
	return exec.CommandContext(ctx, capsize, args...), p.out
}

func (p plan) serverCommand(t *testing.T) []string {
	t.Helper()
	if !p.isSupervised {
		return strings.Fields("go run ./testdata/" + p.server)
	}

	words := strings.Fields(p.server)
	words[0] = executableOf(t, words[0])
	if p.before == "" {
		return words
	}
	return []string{"sh", "-c", p.before + " && exec " + strings.Join(words, " ")}
}

// builds has a function for each package below testdata, which builds it once.
var builds sync.Map

// executableOf returns an ordinary executable of a package below testdata, for a test of the supervisor.
func executableOf(t *testing.T, name string) string {
	t.Helper()
	if runtime.GOARCH != "amd64" {
		t.Skip("the supervisor needs x86-64")
	}

	path := filepath.Join(binaryDir, name)
	command := []string{"go", "build", "-ldflags=-w", "-o", path, "./testdata/" + name}
	if name == "cprobe" {
		command = []string{"gcc", "-pthread", "-mrdrnd", "-mrdseed", "-w", "-o", path, "testdata/cprobe/probe.c"}
	}
	nativetest.Need(testtier.Prerequisite(t), command[0])

	build, _ := builds.LoadOrStore(name, sync.OnceValues(exec.Command(command[0], command[1:]...).CombinedOutput))
	if output, err := build.(func() ([]byte, error))(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
	return path
}

// inBothSimulators runs a test with the patched runtime and with the supervisor.
func inBothSimulators(t *testing.T, test func(t *testing.T, isSupervised bool)) {
	t.Parallel()
	for name, isSupervised := range map[string]bool{"patched": false, "supervised": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, isSupervised)
		})
	}
}

// An outcome is a finished run.
type outcome struct {
	harness.Recorded
	results harness.Results
	folder  store.Folder
	output  string // what capsize printed
}

func (p plan) run(t *testing.T) outcome {
	t.Helper()
	cmd, out := p.command(t)
	output, err := cmd.CombinedOutput()
	if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || !exit.Exited()) {
		t.Fatalf("%v: %v\n%s", cmd, err, output)
	}

	o := outcome{output: string(output)}
	if o.folder, err = store.Resolve(out, store.Latest); err == nil {
		o.Recorded, err = harness.Open(o.folder.Dir)
	}
	if err == nil {
		o.results, err = harness.ReadResults(o.folder.Dir)
	}
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd, err, output)
	}
	return o
}

func (o outcome) file(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(o.folder.Path(name))
	if err != nil {
		t.Fatalf("%v\n%s", err, o.output)
	}
	return string(data)
}

// notes returns all notes of the run, of which the screen shows only as many as fit.
func (o outcome) notes() string { return strings.Join(o.results.Notes, "\n") }

func (o outcome) log(t *testing.T, node string) string {
	t.Helper()
	return o.file(t, "nodes/"+node+"/server.log")
}

func (o outcome) events(kind harness.EventKind) []harness.Event {
	return slices.DeleteFunc(slices.Clone(o.Events), func(e harness.Event) bool { return e.Kind != kind })
}

func (o outcome) wantVerdict(t *testing.T, want harness.Validity) {
	t.Helper()
	if o.results.Verdict != want {
		t.Fatalf("the verdict is %s, want %s\n%s", o.results.Verdict, want, o.output)
	}
}

// wantFinding requires a violation with a finding whose name, summary and log together contain all the texts.
func (o outcome) wantFinding(t *testing.T, texts ...string) {
	t.Helper()
	o.wantVerdict(t, harness.Invalid)
	var all []string
	for _, f := range o.results.Findings {
		all = append(all, f.Name+": "+f.Summary+"\n"+f.Log)
	}
	if !slices.ContainsFunc(all, func(finding string) bool { return containsAll(finding, texts...) }) {
		t.Errorf("no finding contains %q:\n%s", texts, strings.Join(all, "\n"))
	}
}

func containsAll(text string, parts ...string) bool {
	return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) })
}

// writeFile creates a file in a new temporary directory, and returns its path.
func writeFile(t *testing.T, name string, data []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, data, 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}
