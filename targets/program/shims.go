package program

import (
	"context"
	"io/fs"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"
)

// pyenv, rbenv and their relatives put shims in PATH. A shim runs the manager, which chooses a version by the current directory and
// the environment. A node has neither, and cannot see the manager, so the choice is made here.
var (
	shimPath      = regexp.MustCompile(`^(.*/\.?([a-z]+env))/shims/[^/]+$`)
	installedPath = regexp.MustCompile(`^.*/\.?[a-z]+env/versions/[^/]+`)
)

const managerTimeout = 10 * time.Second

// shimTargets caches the results of behindShim, because a manager takes a tenth of a second.
var shimTargets sync.Map

// behindShim returns the program that a version manager's shim would run. It returns any other path as it is.
func behindShim(path string) string {
	parts := shimPath.FindStringSubmatch(path)
	if parts == nil {
		return path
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

// shimOfScript returns the shim that env would find for the #! line of an executable script, or "".
func shimOfScript(path string, info fs.FileInfo) string {
	if !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
		return ""
	}
	match := envShebang.FindStringSubmatch(firstLine(path))
	if match == nil {
		return ""
	}
	interpreter, _ := exec.LookPath(match[1])
	return shimPath.FindString(interpreter)
}

// installationOf returns the directory of the managed version that a program belongs to, or "". An interpreter needs the libraries
// in it. The program may be a link, as in a virtual environment.
func installationOf(program string) string {
	resolved, err := filepath.EvalSymlinks(program)
	if err != nil {
		return ""
	}
	return installedPath.FindString(resolved)
}
