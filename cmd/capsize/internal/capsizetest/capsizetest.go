// Package capsizetest runs a test binary as the capsize command, for end-to-end tests.
//
// Those tests mostly wait for real servers. They are spread over several packages so that each stays well within the ten minutes that
// "go test" allows a package.
package capsizetest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/workloads"
)

// Variable is the environment variable that makes a test binary run as capsize.
const Variable = "CAPSIZE_TEST_BE_MAIN"

// IsCapsize reports whether this process was started as capsize, or by capsize, rather than to run tests.
func IsCapsize() bool {
	isNode := len(os.Args) > 1 && os.Args[1] == "node"
	return os.Getenv(Variable) != "" || isNode || virtualtime.IsChild()
}

// Main is the body of a TestMain. It runs the tests, or capsize with its built-in parts, and returns the exit code.
func Main(m *testing.M) int { return MainWith(m, func(*cli.Catalogue, map[string]local.Service) {}) }

// MainWith is [Main] for a capsize with further parts, which extend adds.
func MainWith(m *testing.M, extend func(*cli.Catalogue, map[string]local.Service)) int {
	if !IsCapsize() {
		return m.Run()
	}
	services := targets.Services()
	catalogue := cli.Catalogue{Targets: targets.All(), Workloads: workloads.All(), Faults: nemesis.All(), Models: workloads.Models()}
	extend(&catalogue, services)
	local.Main(services)
	return cli.Main(context.Background(), catalogue, os.Args[1:])
}

// Run runs capsize with arguments that include --json, and returns the results that it printed, whatever its exit code.
func Run(t *testing.T, args ...string) harness.Results {
	t.Helper()
	return RunFor[harness.Results](t, args...)
}

// RunFor is [Run] for a command that prints another type.
func RunFor[T any](t *testing.T, args ...string) T {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = append(os.Environ(), Variable+"=1")
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}

	var res T
	if err := json.Unmarshal(stdout.Bytes(), &res); err != nil {
		t.Fatalf("capsize %s: %v\nstdout: %s\nstderr: %s", strings.Join(args, " "), err, stdout.Bytes(), stderr.Bytes())
	}
	return res
}

// Anomalies returns the name of each finding.
func Anomalies(res harness.Results) []string {
	var names []string
	for _, f := range res.Findings {
		names = append(names, f.Name)
	}
	return names
}

// ReadFile returns the content of a file, or ends the test.
func ReadFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// ShellEnviron returns an environment in which capsize is in PATH and trusts no plan, and git works without the user's configuration.
func ShellEnviron(t *testing.T) []string {
	t.Helper()
	bin := t.TempDir()
	self, _ := os.Executable()
	if err := os.Symlink(self, filepath.Join(bin, "capsize")); err != nil {
		t.Fatal(err)
	}
	config, _ := os.UserConfigDir()
	goSettings := cmp.Or(os.Getenv("GOENV"), filepath.Join(config, "go", "env"))
	return append(os.Environ(), Variable+"=1", "PATH="+bin+":"+os.Getenv("PATH"), "XDG_CONFIG_HOME="+t.TempDir(), "GOENV="+goSettings,
		"GIT_CONFIG_GLOBAL="+os.DevNull,
		"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.com")
}

// IsValidExcept reports whether a run is valid, or is conclusive and has only tolerated anomalies, which its target does not rule out.
func IsValidExcept(res harness.Results, tolerated []string) bool {
	isOther := func(name string) bool { return !slices.Contains(tolerated, name) }
	return res.Passed() && !slices.ContainsFunc(Anomalies(res), isOther)
}
