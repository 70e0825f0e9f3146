package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// The inputs of the commands, relative to the root of the repository. .ci/same includes their directories in its cache key.
var (
	storedComparisons = []string{
		"results/gallery/compared/*/comparison.json",
		"cmd/cli/testdata/released/*/comparison/*comparison.json",
		"cmd/capsize/internal/same/testdata/comparison/*comparison.json",
	}
	importedHistories = []string{"cmd/cli/testdata/foreign/*.edn", "cmd/cli/testdata/inputs/*.edn"}
)

// exampleServer needs only the standard library, so it builds outside the module.
const exampleServer = "targets/program/examples/kv/main.go"

// simulations has the arguments of capsize run for each simulator.
var simulations = map[string]string{
	"in-process-raft": "raft --nodes 3 --nemesis partition,kill,pause",
	"in-process-lww":  "lww --nodes 3 --nemesis partition,clock",
	"patched-runtime": "--speaks http --nemesis partition,kill -- go run ./kv {others:{name}:8080}",
	"supervisor":      "--speaks http --nemesis partition,kill -- ./kv-server {others:{name}:8080}",
}

const (
	simulationFlags = "--runtime simulation --time-limit 6s --rate 30 --interval 2s --fault-duration 1s"
	simulatedSeeds  = 3
)

// executor runs one build of capsize in a temporary directory.
type executor struct {
	capsize string
	dir     string
	out     string
}

// executeAll records the outcomes that only the command line decides, and the histories of some seeds.
func executeAll(out, capsize string) error {
	dir, err := os.MkdirTemp("", "capsize-same-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if capsize, err = filepath.Abs(capsize); err != nil {
		return err
	}

	e := executor{capsize: capsize, dir: dir, out: out}
	return errors.Join(
		forEachMatch(storedComparisons, e.reopenComparison),
		forEachMatch(importedHistories, e.checkHistory),
		e.simulateAll(),
	)
}

func forEachMatch(patterns []string, do func(path string) error) error {
	for _, pattern := range patterns {
		paths, err := filepath.Glob(pattern)
		if err != nil || len(paths) == 0 {
			return fmt.Errorf("no file matches %s", pattern)
		}
		for _, path := range paths {
			if err := do(path); err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
		}
	}
	return nil
}

// run returns what capsize has printed, and its exit code.
func (e executor) run(args ...string) (output []byte, exit int, err error) {
	command := exec.Command(e.capsize, args...)
	command.Dir = e.dir
	output, err = command.CombinedOutput()
	if _, hasExited := errors.AsType[*exec.ExitError](err); err != nil && !hasExited {
		return nil, 0, err
	}
	return e.withoutDir(output), command.ProcessState.ExitCode(), nil
}

func (e executor) withoutDir(text []byte) []byte {
	return bytes.ReplaceAll(text, []byte(e.dir), []byte("DIR"))
}

func (e executor) reopenComparison(path string) error {
	// The command works on a copy, in case it changes the file.
	if err := os.CopyFS(filepath.Join(e.dir, filepath.Dir(path)), os.DirFS(filepath.Dir(path))); err != nil {
		return err
	}

	files := outputs{}
	var exits []int
	for _, format := range []struct {
		file  string
		flags []string
	}{
		{"comparison.txt", []string{"--page=compare.html"}},
		{"comparison-full.txt", []string{"--page=", "--full"}},
		{"comparison.json", []string{"--page=", "--json"}},
	} {
		output, exit, err := e.run(append([]string{"compare", path}, format.flags...)...)
		if err != nil {
			return err
		}
		files[format.file] = output
		exits = append(exits, exit)
	}
	files.addf(exitCodeFile, "%v", exits)

	pagePath := filepath.Join(e.dir, "compare.html")
	page, err := readIfPresent(pagePath)
	files["comparison.html"] = e.withoutDir(page)
	return errors.Join(err, os.RemoveAll(pagePath), files.save(filepath.Join(e.out, filepath.Dir(path), "reopened")))
}

func (e executor) checkHistory(path string) error {
	if err := copyFile(path, filepath.Join(e.dir, path)); err != nil {
		return err
	}
	output, exit, err := e.run("check", path)
	if err != nil {
		return err
	}
	files := outputs{"check.txt": output}
	files.addf(exitCodeFile, "%d", exit)
	return files.save(filepath.Join(e.out, path))
}

func (e executor) simulateAll() error {
	if err := e.buildServer(); err != nil {
		return err
	}
	for name, arguments := range simulations {
		for seed := 1; seed <= simulatedSeeds; seed++ {
			run := filepath.Join("simulations", name, "seed-"+strconv.Itoa(seed))
			if err := e.simulate(run, fmt.Sprintf("run --out %s --seed %d %s %s", run, seed, simulationFlags, arguments)); err != nil {
				return fmt.Errorf("%s: %w", run, err)
			}
		}
	}
	return nil
}

// buildServer provides the source of the example server for the patched runtime, and its executable for the supervisor.
func (e executor) buildServer() error {
	if err := copyFile(exampleServer, filepath.Join(e.dir, "kv", "main.go")); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(e.dir, "go.mod"), []byte("module example\n\ngo 1.27\n"), 0o644); err != nil {
		return err
	}
	build := exec.Command("go", "build", "-C", e.dir, "-buildvcs=false", "-o", "kv-server", "./kv")
	if output, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build %s: %w\n%s", exampleServer, err, output)
	}
	return nil
}

func (e executor) simulate(run, commandLine string) error {
	output, exit, err := e.run(strings.Fields(commandLine)...)
	if err != nil {
		return err
	}
	// Two builds that both fail to simulate would look identical.
	folder := store.Folder{Dir: filepath.Join(e.dir, run, store.Latest)}
	res, err := harness.ReadResults(folder.Dir)
	if err != nil || res.Ops.OK == 0 {
		return fmt.Errorf("capsize %s recorded no successful operation:\n%s", commandLine, output)
	}

	files := outputs{}
	files.addf(exitCodeFile, "%d", exit)
	files.addf("verdict", "%s", res.Verdict)
	files.addf("reason", "%s", res.Reason)
	for _, name := range []string{store.HistoryFile, store.FaultsFile} {
		if files[name], err = os.ReadFile(folder.Path(name)); err != nil {
			return err
		}
	}
	return files.save(filepath.Join(e.out, run))
}

func copyFile(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return outputs{filepath.Base(to): content}.save(filepath.Dir(to))
}
