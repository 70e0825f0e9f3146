package checks

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// executor is the part of a node that runs commands.
type executor interface {
	Exec(ctx context.Context, command ...string) (output string, code int, err error)
}

const shell = "/bin/sh"

// These exit codes come from the shell or the runtime, so they say nothing about the rule.
func didNotStart(code int) bool { return code == 126 || code == 127 }
func wasKilled(code int) bool   { return code > 128 && code <= 128+64 }

// RunCommand runs a user's command in a service. The failure is nil if it exits with 0. The error is an [invariant.Mistake] if no further
// attempt can succeed.
func RunCommand(ctx context.Context, n executor, text string) (*harness.InvariantFailure, error) {
	command, err := commandFor(ctx, n, text)
	if err != nil {
		return nil, err
	}
	output, code, err := n.Exec(ctx, command...)
	switch {
	case err != nil || code == 0:
		return nil, err
	case didNotStart(code):
		return nil, mistake("%s (exit code %d)", nodelog.LastLines(strings.TrimSpace(output), 1), code)
	case wasKilled(code):
		return nil, fmt.Errorf("the command was killed by signal %d", code-128)
	}
	failure := &harness.InvariantFailure{ExitCode: code}
	failure.Output, failure.OutputLines = lastOutput(output)
	return failure, nil
}

// commandFor lets the image's shell parse a command, because the exit code of a syntax error would pass for a broken rule.
func commandFor(ctx context.Context, n executor, text string) (plans.Command, error) {
	// A function that is never called is parsed in any shell, whereas some ignore -n together with -c.
	output, code, err := n.Exec(ctx, shell, "-c", "check() { "+text+"\n}")
	text = invariant.Expand(ctx, text, func(values []int64) string { return invariant.Join(values, " ") })
	switch {
	case err != nil:
		return nil, err
	case code == 0:
		return inShell(text), nil
	case !didNotStart(code):
		return nil, mistake("%s (exit code %d)", strings.TrimSpace(output), code)
	}

	command, err := plans.ParseCommand(text)
	if err != nil || len(command) == 0 || command[0] == "sh" {
		return nil, mistake("the command needs a shell, but the image has no %s; use only a program and its arguments, or another service", shell)
	}
	return command, nil
}

// maxArgumentBytes is below the limit that Linux has for one argument. All arguments together may be much longer.
const maxArgumentBytes = 100_000

// inShell returns the command that runs a script. A long one is passed in parts, and needs no writable directory.
func inShell(script string) plans.Command {
	if len(script) <= maxArgumentBytes {
		return plans.Command{shell, "-ec", script}
	}
	var parts []string
	var references string
	for part := range slices.Chunk([]byte(script), maxArgumentBytes) {
		parts = append(parts, string(part))
		references += fmt.Sprintf("${%d}", len(parts))
	}
	return append(plans.Command{shell, "-ec", `eval "set --; ` + references + `"`, shell}, parts...)
}
