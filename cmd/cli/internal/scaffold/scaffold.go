// Package scaffold implements capsize init. It writes the plan and the nightly workflow of the project in the current directory, from a
// server's command or from a Compose file.
//
// It starts a server in the native runtime to find its port, its protocol and its requests, and then tries the plan without faults. It
// never guesses how nodes find each other, because a wrong guess would start unrelated servers, whose different data would look like a bug.
// In an existing plan, it adds the missing keys and those of the flags, and keeps all other keys and comments. It does not edit a plan with
// roles, an image, a built-in target or the lists of a nightly plan.
package scaffold

import (
	"cmp"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"

	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/series/trust"
)

// Project is the current directory. Its methods print what they find and write. All fields are required.
type Project struct {
	*console.Console
	Runner *runner.Runner
	Gate   *trust.Gate // admits the commands of an existing plan
}

//go:embed workflow.yml
var workflow []byte

const workflowFile = ".github/workflows/capsize.yml"

// writeWorkflow writes the workflow unless there is one.
func (pr Project) writeWorkflow() error {
	if _, err := os.Lstat(workflowFile); err == nil {
		return nil
	}
	isWritten, err := pr.writeNew(workflowFile, workflow)
	if isWritten {
		pr.printFact("  ", "capsize has no public repository yet: in this workflow, replace capsize-dev/capsize with your copy of it")
	}
	return err
}

// writeNew writes a file unless there is one, and reports whether it did.
func (pr Project) writeNew(path string, content []byte) (bool, error) {
	if _, err := os.Lstat(path); err == nil {
		fmt.Fprintf(pr.Stdout, "%s already exists and was not changed\n", path)
		return false, nil
	}
	if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, content, 0o644)); err != nil {
		return false, err
	}
	fmt.Fprintln(pr.Stdout, "wrote", path)
	return true, nil
}
