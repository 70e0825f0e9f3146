package gobuild

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// toolchain is a go command with its directory and environment.
type toolchain struct {
	program string
	dir     string
	env     []string // overrides the environment of this process

	settings
	GOROOT, GOMODCACHE, GOMOD string
}

// settings are the variables of "go env" that affect an executable.
type settings struct {
	GOVERSION, GOTOOLCHAIN, GOFLAGS, GOEXPERIMENT, GOFIPS140 string
	GOOS, GOARCH, GOAMD64, GOARM64, CGO_ENABLED              string //nolint:staticcheck,revive // named as in "go env"
}

// variables are the fields of a toolchain that "go env" fills in. Asking for all variables would start the C compiler.
var variables = strings.Fields(
	"GOVERSION GOTOOLCHAIN GOFLAGS GOEXPERIMENT GOFIPS140 GOOS GOARCH GOAMD64 GOARM64 CGO_ENABLED GOROOT GOMODCACHE GOMOD")

// noWorkspace makes the go command use modules, and ignore the user's go.work.
var noWorkspace = []string{"GO111MODULE=on", "GOWORK=off"}

// rootDir is a working directory that belongs to no module.
const rootDir = string(filepath.Separator)

// findToolchain returns the toolchain that the go command selects in a directory, according to GOTOOLCHAIN and go.mod.
func findToolchain(ctx context.Context, name, dir string, env ...string) (toolchain, error) {
	program, err := exec.LookPath(name)
	if err == nil {
		program, err = filepath.Abs(program)
	}
	if err != nil {
		return toolchain{}, advice.Error{Err: fmt.Errorf("cannot build the server: the %s command is not installed", name)}.
			Tryf("install Go from https://go.dev/dl and add its bin directory to PATH, or %s", remedy.UseLinux())
	}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return toolchain{}, advice.Refuse("cannot build the server: there is no directory %s", dir)
	}

	t := toolchain{program: program, dir: dir, env: env}
	if err := t.decode(ctx, &t, append([]string{"env", "-json"}, variables...)...); err != nil {
		return t, explainToolchain(fmt.Errorf("cannot select a Go toolchain: %w", err))
	}
	return t, nil
}

// with returns the toolchain with more environment variables.
func (t toolchain) with(env ...string) toolchain {
	t.env = slices.Concat(t.env, env)
	return t
}

// in returns the toolchain with another working directory.
func (t toolchain) in(dir string) toolchain {
	t.dir = dir
	return t
}

// goError is a failure of the go command.
type goError struct{ output string }

// shownLines is how many lines of the go command's output an error has.
const shownLines = 12

func (e goError) Error() string {
	lines := strings.Split(strings.TrimSpace(e.output), "\n")
	if len(lines) == 1 {
		return strings.TrimPrefix(lines[0], "go: ")
	}
	if len(lines) > shownLines {
		lines = append(lines[:shownLines], fmt.Sprintf("(%d more lines)", len(lines)-shownLines))
	}
	return "the go command reported:\n    " + strings.Join(lines, "\n    ")
}

// run runs the go command and returns its standard output. Each line of standard error is offered to consume, which may be nil.
// The lines that it does not consume become the error.
func (t toolchain) run(ctx context.Context, consume func(line string) bool, args ...string) ([]byte, error) {
	var stdout bytes.Buffer
	cmd := exec.CommandContext(ctx, t.program, args...)
	cmd.Dir = t.dir
	cmd.Env = append(cmd.Environ(), t.env...)
	cmd.Stdout = &stdout
	stderr, err := cmd.StderrPipe()
	if err != nil {
		return nil, err
	}
	defer subprocess.TieToParent(cmd)()
	if err := cmd.Start(); err != nil {
		return nil, err
	}

	var output strings.Builder
	for lines := bufio.NewReader(stderr); err == nil; {
		var line string
		line, err = lines.ReadString('\n')
		if consume == nil || !consume(strings.TrimSuffix(line, "\n")) {
			output.WriteString(line)
		}
	}
	err = cmd.Wait()
	if err != nil && output.Len() > 0 {
		err = goError{output.String()}
	}
	return stdout.Bytes(), err
}

// decode runs the go command and reads the JSON that it prints.
func (t toolchain) decode(ctx context.Context, into any, args ...string) error {
	text, err := t.run(ctx, nil, args...)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// needsNewerGo matches the go command's message about a module that the toolchain is too old for.
var needsNewerGo = regexp.MustCompile(`requires go >= (\S+) \(running go ([^;)\s]+)`)

// explainToolchain adds advice to an error that a newer toolchain would avoid, and returns any other error as it is.
func explainToolchain(err error) error {
	var failure goError
	if !errors.As(err, &failure) {
		return err
	}
	match := needsNewerGo.FindStringSubmatch(failure.output)
	if match == nil {
		return err
	}
	return tooOld("the server", match[1], "go"+match[2])
}

// tooOld returns the error for a server that needs a newer toolchain than GOTOOLCHAIN allows.
func tooOld(server, needed, running string) error {
	release := "go" + needed
	if release == version.Lang(release) { // go1.27 is a language version, not a toolchain
		release += ".0"
	}
	return advice.Error{
		Err: fmt.Errorf("cannot build %s: it requires Go %s or later", server, needed),
		Why: fmt.Sprintf("the go command is %s, and GOTOOLCHAIN does not let it switch to a newer toolchain", running),
		Do:  "export GOTOOLCHAIN=" + release,
	}
}
