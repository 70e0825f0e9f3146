package compose

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/envfile"
	"github.com/capsize-dev/capsize/internal/projectdir"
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
// load them. compose-go loads the others itself, and can only load them from the disk. The guard therefore adds them to the snapshot first.
type includeGuard struct {
	*reader
	// dirs has the directories to which a path may be relative. compose-go does not say which of them it means.
	dirs    []string
	refusal error
	// envFiles has the paths in the "env_file" of includes.
	envFiles []string
	// unprotected has the files that compose-go may have read from the disk.
	unprotected []sourceFile
}

// Accept reports whether a file must not be read.
func (g *includeGuard) Accept(name string) bool {
	if g.refusal == nil {
		g.refusal = g.checkIncluded(name)
	}
	return g.refusal != nil
}

// Load returns why the accepted file must not be read.
func (g *includeGuard) Load(context.Context, string) (string, error) { return "", g.refusal }

// Dir is never used, because Load fails.
func (g *includeGuard) Dir(name string) string { return filepath.Dir(name) }

func (g *includeGuard) checkIncluded(name string) error {
	if isRemote(name) {
		return refuseInclude(fmt.Errorf("%s is not a file of the repository", name))
	}
	for _, dir := range slices.Clone(g.dirs) {
		file := inDir(dir, name)
		if _, err := os.Lstat(file); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if _, err := g.repo.resolve(file); err != nil {
			return refuseInclude(err)
		}
		if err := g.admit(file); err != nil {
			return err
		}
		g.watch(composeFile(file))
	}
	g.watchEnvFiles()
	return g.checkDotEnvs()
}

// checkDotEnvs refuses a file .env that is a link out of the repository, because an include reads that file without naming it.
func (g *includeGuard) checkDotEnvs() error {
	for _, dir := range g.dirs {
		file := filepath.Join(dir, envfile.DotEnv)
		if info, err := os.Stat(file); err != nil || info.IsDir() {
			continue
		}
		if _, err := g.repo.resolve(file); err != nil {
			return refuseInclude(err)
		}
	}
	return nil
}

// watchEnvFiles watches every env file that an include may use.
func (g *includeGuard) watchEnvFiles() {
	for _, dir := range g.dirs {
		for _, name := range append([]string{envfile.DotEnv}, g.envFiles...) {
			if _, err := g.repo.resolve(inDir(dir, name)); err == nil {
				g.watch(envFile(inDir(dir, name)))
			}
		}
	}
}

func (g *includeGuard) watch(file sourceFile) {
	if !slices.Contains(g.unprotected, file) {
		g.read(file)
		g.unprotected = append(g.unprotected, file)
	}
}

// firstEdited returns a file that compose-go may have read with another text than the snapshot has.
func (g *includeGuard) firstEdited() (file sourceFile, isFound bool) {
	for _, file := range g.unprotected {
		if !file.read().equals(g.read(file)) {
			return file, true
		}
	}
	return sourceFile{}, false
}

// admit notes the directories to which the paths of a Compose file are relative. It checks the paths in "include" that compose-go
// reads without asking a loader.
func (g *includeGuard) admit(file string) error {
	dir, err := filepath.Abs(filepath.Dir(file))
	if err != nil {
		return err
	}
	g.addDir(dir)

	var document struct{ Include []yaml.Node }
	_ = yaml.Unmarshal(g.read(composeFile(file)).text, &document) // compose-go reports an unreadable or malformed file
	for _, entry := range document.Include {
		var include struct {
			EnvFile          yaml.Node `yaml:"env_file"`
			ProjectDirectory yaml.Node `yaml:"project_directory"`
		}
		_ = entry.Decode(&include) // it may be a path alone
		for _, name := range slices.Concat(scalars(&include.EnvFile), scalars(&include.ProjectDirectory)) {
			if strings.Contains(name, "$") {
				return refuseInclude(fmt.Errorf("the path %s has a variable, so it cannot be checked", name))
			}
			if _, err := g.repo.resolve(inDir(dir, name)); err != nil && name != os.DevNull {
				return refuseInclude(err)
			}
		}
		for _, name := range scalars(&include.ProjectDirectory) {
			g.addDir(inDir(dir, name))
		}
		g.envFiles = append(g.envFiles, scalars(&include.EnvFile)...)
	}
	return nil
}

func (g *includeGuard) addDir(dir string) {
	if !slices.Contains(g.dirs, dir) {
		g.dirs = append(g.dirs, dir)
	}
}

// scalars returns a text, or the texts of a list.
func scalars(node *yaml.Node) []string {
	var one string
	if node.Decode(&one) == nil && one != "" {
		return []string{one}
	}
	var several []string
	_ = node.Decode(&several) // anything else is invalid, which compose-go reports
	return several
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
