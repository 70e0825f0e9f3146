// Package projectdir finds the directory of the user's project, which is the part of their files that capsize may share with nodes and
// containers.
package projectdir

import (
	"os"
	"path/filepath"
)

// manifests mark the top directory of a project that is not in a git repository.
var manifests = []string{"go.mod", "package.json", "pyproject.toml", "pom.xml", "build.gradle", "build.gradle.kts"}

// Of returns the project that an absolute directory belongs to: its git repository, or else the nearest directory with a manifest such as
// go.mod, or else the directory itself. It passes over a repository or manifest that would make the home directory a part of the project.
func Of(dir string) string {
	if repository, found := Repository(dir); found && !HoldsHome(repository) {
		return repository
	}
	if top, found := nearestWith(dir, manifests...); found && !HoldsHome(top) {
		return top
	}
	return dir
}

// Repository returns the top of the git repository that an absolute directory belongs to. The repository may contain the home directory,
// as it does in some CI jobs.
func Repository(dir string) (top string, found bool) { return nearestWith(dir, ".git") }

// nearestWith stops below the home directory, because a repository of dotfiles is not a project.
func nearestWith(dir string, names ...string) (top string, found bool) {
	for ; !isHome(dir) && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		for _, name := range names {
			if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
				return dir, true
			}
		}
	}
	return "", false
}

func isHome(dir string) bool {
	home, err := os.UserHomeDir()
	return err == nil && Resolve(dir) == Resolve(home)
}

// HoldsHome reports whether a directory is the user's home directory or one of its ancestors, under any name.
func HoldsHome(dir string) bool {
	home, err := os.UserHomeDir()
	return err == nil && Contains(Resolve(dir), Resolve(home))
}

// Contains reports whether a path is a directory or lies below it. It does not follow links.
func Contains(dir, path string) bool {
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}

// Resolve follows the links in the part of a path that exists.
func Resolve(path string) string {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		return real
	}
	parent := filepath.Dir(path)
	if parent == path {
		return path
	}
	return filepath.Join(Resolve(parent), filepath.Base(path))
}
