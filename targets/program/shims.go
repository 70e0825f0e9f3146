package program

import (
	"context"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"
)

// pyenv, asdf and their relatives put shims in PATH. A shim runs the manager, which chooses a version by the current directory and
// the environment. A node has neither, and cannot see the manager, so the choice is made here.
var shimPath = regexp.MustCompile(`^(.*/\.?([a-z]+env|asdf|mise))/shims/[^/]+$`)

const managerTimeout = 10 * time.Second

// shimTargets caches the results of behindShim, because a manager takes a tenth of a second.
var shimTargets sync.Map

// behindShim returns the program that a version manager's shim or link would run. It returns any other path as it is.
func behindShim(path string) string {
	parts := shimPath.FindStringSubmatch(path)
	if parts == nil {
		return behindLink(path)
	}
	if known, found := shimTargets.Load(path); found {
		return known.(string)
	}

	root, manager := parts[1], parts[2]
	if own, err := exec.LookPath(filepath.Join(root, "bin", manager)); err == nil {
		manager = own
	}
	ctx, cancel := context.WithTimeout(context.Background(), managerTimeout)
	defer cancel()
	output, err := exec.CommandContext(ctx, manager, "which", filepath.Base(path)).Output()

	program := strings.TrimSpace(string(output))
	if err != nil || !filepath.IsAbs(program) {
		program = path
	}
	shimTargets.Store(path, program)
	return program
}

// behindLink returns the interpreter that a link such as ~/.local/bin/python3 leads to. A node would see a copy in place of the link, and
// the interpreter would look for its libraries there. A virtual environment is shown with its links, and depends on them.
func behindLink(path string) string {
	if languageRunBy(path) == nil || !isHidden(path) || isInVirtualEnvironment(path) {
		return path
	}
	for _, step := range linkChain(path) {
		if filepath.Dir(step) != filepath.Dir(path) {
			return behindLink(step)
		}
	}
	return path
}
