// Package git reads the user's repository with the git command. It changes neither the working tree nor the index.
package git

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Run runs a git command in a directory, with additional environment variables, and returns its output. An error has git's message.
func Run(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	command := exec.CommandContext(ctx, "git", args...)
	command.Dir = dir
	command.Env = append(os.Environ(), env...)
	var messages bytes.Buffer
	command.Stderr = &messages

	output, err := command.Output()
	if text := strings.TrimSpace(messages.String()); err != nil && text != "" {
		err = errors.New(text)
	}
	return strings.TrimSpace(string(output)), err
}

// Resolve returns the hash of the object that a name such as HEAD or main:docs refers to.
func Resolve(ctx context.Context, dir, name string) (string, error) {
	return Run(ctx, dir, nil, "rev-parse", "--verify", "--quiet", "--end-of-options", name)
}

// Export copies the files of a commit or tree into a new directory, whose parent must exist. top is the root of the working tree.
// Each setting overrides git's configuration, as NAME=VALUE.
func Export(ctx context.Context, top, hash, destination string, settings ...string) error {
	options := []string{"-c", "core.splitIndex=false", "-c", "core.sparseCheckout=false"}
	for _, setting := range settings {
		options = append(options, "-c", setting)
	}

	// Unlike "git archive", a temporary index also yields the files that are marked export-ignore.
	index := destination + ".index"
	defer func() { _ = os.Remove(index) }()
	env := []string{"GIT_INDEX_FILE=" + index}
	if _, err := Run(ctx, top, env, append(options, "read-tree", hash)...); err != nil {
		return err
	}
	_, err := Run(ctx, top, env, append(options, "checkout-index", "--all", "--prefix="+destination+string(filepath.Separator))...)
	return err
}
