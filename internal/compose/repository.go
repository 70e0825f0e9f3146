package compose

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/projectdir"
)

// repository is the directory whose files a project may use.
type repository struct {
	root       string // without links
	projectDir string // of the first Compose file
}

// repositoryOf returns the git repository of a Compose file. Without one, it returns the file's own directory.
func repositoryOf(file string) (repository, error) {
	dir, err := filepath.Abs(filepath.Dir(file))
	if err != nil {
		return repository{}, err
	}
	real, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return repository{}, err
	}

	if root, found := projectdir.Repository(real); found {
		return repository{root: root, projectDir: dir}, nil
	}
	return repository{root: real, projectDir: dir}, nil
}

// resolve returns an absolute path without its links, or an error if it leads out of the repository. The file need not exist.
func (r repository) resolve(name string) (string, error) {
	real := projectdir.Resolve(name)
	if !projectdir.Contains(r.root, real) {
		return "", fmt.Errorf("%s is outside the repository", shortPath(name))
	}
	return real, nil
}

func (r repository) contains(name string) bool {
	_, err := r.resolve(name)
	return err == nil
}

// shortPath returns a path relative to the current directory, if it lies below that.
func shortPath(name string) string {
	here, _ := os.Getwd() // without it, the path stays as it is
	relative, err := filepath.Rel(here, name)
	switch {
	case err != nil || !filepath.IsLocal(relative):
		return name
	case relative == ".":
		return relative
	}
	return "./" + filepath.ToSlash(relative)
}

// relativePath is shortPath without a leading "./".
func relativePath(name string) string { return strings.TrimPrefix(shortPath(name), "./") }

// includeGuard is a loader.ResourceLoader that accepts only the files of "include" and "extends" that must not be read, and then fails to
// load them. It keeps compose-go in the repository even if that resolves a path differently from the [survey], as it does with "~".
type includeGuard struct {
	repo repository
	dirs map[string]bool // to which a path may be relative; compose-go does not say which of them it means
}

// Accept reports whether a file must not be read.
func (g includeGuard) Accept(name string) bool { return g.check(name) != nil }

// Load returns why the accepted file must not be read.
func (g includeGuard) Load(_ context.Context, name string) (string, error) { return "", g.check(name) }

// Dir is never used, because Load fails.
func (includeGuard) Dir(name string) string { return filepath.Dir(name) }

func (g includeGuard) check(name string) error {
	for dir := range g.dirs {
		file := inDir(dir, name)
		if _, err := os.Lstat(file); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if _, err := g.repo.resolve(file); err != nil {
			return refuseInclude(err)
		}
	}
	return nil
}

func refuseInclude(why error) error {
	return advice.Refuse("cannot include or extend another Compose file: %v", why).Try("copy it into the repository")
}

func inDir(dir, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}

func isRemote(name string) bool {
	return strings.Contains(name, "://") || strings.HasPrefix(name, "git@")
}
