// Package buildscript runs the "build" command of a plan.
package buildscript

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
)

// outputDelay limits the wait for output from a daemon that the build has left running, as Gradle does.
const outputDelay = time.Second

// Run runs a shell script in the current directory, with the environment of this process. The script stops at the first command that
// fails. An empty script does nothing.
//
// Its output is neither stored nor redacted. A command with several plans runs all their scripts before the first test, so the scripts must
// write different files.
func Run(ctx context.Context, script string, output io.Writer) error {
	if script == "" {
		return nil
	}
	if strings.Contains(script, "{here}") || strings.Contains(script, "{env:") {
		return advice.Refuse("the build command cannot contain placeholders, because it runs on the host and not on a node").
			Try(`write "$PWD" instead of {here}, and "$NAME" instead of {env:NAME}`)
	}

	command := exec.CommandContext(ctx, "sh", "-ec", script)
	command.Stdout = output
	command.Stderr = output
	command.WaitDelay = outputDelay
	defer subprocess.TieToParent(command)()

	err := command.Run()
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("the build command was interrupted: %w", ctx.Err())
	case err != nil && !errors.Is(err, exec.ErrWaitDelay):
		return fmt.Errorf("the build command failed (%w): %s", err, strings.TrimSpace(script))
	}
	return nil
}
