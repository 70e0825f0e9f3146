package investigate

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
)

// GoTest is the Go test that has created a run.
type GoTest struct {
	Package string // the import path
	Name    string
	info    harness.RunInfo
}

// importPath matches what can only be a package, and not a flag or a pattern.
var importPath = regexp.MustCompile(`^(\.|\w[\w~+-]*([./][\w~+-]+)*)$`)

// GoTestOf returns the test that a run names.
func GoTestOf(info harness.RunInfo) (GoTest, error) {
	pkg, name, _ := strings.Cut(info.GoTest, " ")
	if !importPath.MatchString(pkg) || slices.Contains([]string{"all", "std", "cmd", "tool", "work"}, pkg) || name == "" {
		return GoTest{}, advice.Refuse("run %s does not say which Go test has created it", info.ID).
			Try("run the test again to record a new run: " + info.Repro)
	}
	return GoTest{Package: pkg, Name: name, info: info}, nil
}

// TestPattern returns the value of go test -run that matches only the named test.
func TestPattern(name string) string {
	parts := strings.Split(name, "/")
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	return strings.Join(parts, "/")
}

// Serve builds the test from the module in the current directory, and lets it serve a request.
func (t GoTest) Serve(ctx context.Context, request Request, to Subject) (Response, error) {
	work, err := subprocess.TempDir("capsize-test-binary-")
	if err != nil {
		return Response{}, err
	}
	defer func() { _ = os.RemoveAll(work) }()

	to.Progress("building the tests of " + t.Package)
	dir, err := goCommand(ctx, "list", "-find", "-f", "{{.Dir}}", t.Package)
	if err != nil {
		return Response{}, errorOr(ctx, advice.Refuse("cannot find the package %s, whose test has created the run", t.Package).Because(err).
			Try("run this command in the module that contains the test"))
	}
	// Unlike the binary that "go test" runs, this one has debug information.
	binary := filepath.Join(work, path.Base(filepath.ToSlash(dir))+".test")
	if _, err := goCommand(ctx, "test", "-c", "-vet=off", "-o", binary, t.Package); err != nil {
		return Response{}, errorOr(ctx, advice.Refuse("cannot build the tests of %s: %v", t.Package, err))
	}
	missing := advice.Error{
		Err: errNoResponse, Why: t.Name + " may have been renamed or skipped, or may no longer run in simulation",
		Do: "if the test needs build tags, set them in GOFLAGS, as in GOFLAGS=-tags=integration",
	}
	if _, err := os.Stat(binary); err != nil { // the package has no tests
		return Response{}, missing
	}

	text, err := json.Marshal(request)
	if err != nil {
		return Response{}, err
	}
	cmd := exec.Command(binary, "-test.run="+TestPattern(t.Name), fmt.Sprintf("-capsize.seed=%d", t.info.Seed),
		"-capsize.time="+t.info.TimeLimit.String(), "-"+RequestFlag+"="+string(text))
	cmd.Dir = dir
	response, err := runDelegate(ctx, cmd, request.Debug != nil, to)
	if errors.Is(err, errNoResponse) {
		if state := cmd.ProcessState; !state.Success() {
			return response, errorOr(ctx, fmt.Errorf("%w: %s", err, state))
		}
		return response, errorOr(ctx, missing)
	}
	return response, err
}

// goCommand returns the output of the go command, or its complaint as the error.
func goCommand(ctx context.Context, args ...string) (string, error) {
	var complaint bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr = &complaint
	output, err := cmd.Output()
	if err != nil && complaint.Len() > 0 {
		err = errors.New(strings.TrimSpace(complaint.String()))
	}
	return strings.TrimSpace(string(output)), err
}

// runDelegate runs a test binary that calls [ServeDelegated]. An interactive one gets the terminal, and handles Ctrl-C itself.
func runDelegate(ctx context.Context, cmd *exec.Cmd, interactive bool, to Subject) (Response, error) {
	updates, childsEnd, err := os.Pipe()
	if err != nil {
		return Response{}, err
	}
	defer func() { _ = updates.Close() }()

	subprocess.EndWithParent(cmd)
	cmd.Stdout = os.Stderr
	cmd.Stderr = os.Stderr
	cmd.ExtraFiles = []*os.File{childsEnd}
	if interactive {
		cmd.Stdin = os.Stdin
		cmd.Stdout = os.Stdout
		interrupts := make(chan os.Signal, 1)
		signal.Notify(interrupts, os.Interrupt)
		defer signal.Stop(interrupts)

		var stop func()
		ctx, stop = signal.NotifyContext(context.WithoutCancel(ctx), syscall.SIGTERM)
		defer stop()
	}

	err = cmd.Start()
	_ = childsEnd.Close()
	if err != nil {
		return Response{}, err
	}
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Signal(syscall.SIGTERM) })()

	response, err := readUpdates(updates, to)
	_ = cmd.Wait() // the response says more than the exit code
	return response, err
}
