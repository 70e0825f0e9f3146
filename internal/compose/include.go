package compose

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// maxIncludeDepth limits a chain of includes. compose-go validates a file again at each level above it.
const maxIncludeDepth = 16

// scope is what the files of a project, or of one entry of "include", have in common.
type scope struct {
	projectDir string // for the paths of Compose files
	// workingDir is for the "env_file" and "project_directory" of an include. In an included file, compose-go has a relative path here,
	// and resolves it against the current directory.
	workingDir  string
	environment types.Mapping
	extended    map[string]catalog // by path
}

func (s *survey) newScope(projectDir, workingDir string, environment types.Mapping) *scope {
	s.dirs[absolute(projectDir)] = true
	return &scope{projectDir: projectDir, workingDir: workingDir, environment: environment, extended: map[string]catalog{}}
}

// checkChain refuses a file that the current one must not include.
func (s *survey) checkChain(file string) error {
	switch {
	case slices.Contains(s.including, file):
		last := relativePath(s.including[len(s.including)-1])
		return advice.Refuse("%s includes %s, which forms a cycle", last, relativePath(file)).Try("remove that include")
	case len(s.including) > maxIncludeDepth:
		return advice.Refuse("%s is included beyond the limit of %d levels", relativePath(file), maxIncludeDepth).
			Try("include it from " + relativePath(s.including[0]))
	}
	return nil
}

// visitIncludes adds the services that a document includes to a catalog.
func (s *survey) visitIncludes(file string, d document, outer *scope, services catalog) error {
	entries, _ := d["include"].([]any) // compose-go reports any other type
	for _, entry := range entries {
		var include types.IncludeConfig
		if path, isPath := entry.(string); isPath {
			include.Path = []string{path}
		} else if err := loader.Transform(entry, &include); err != nil {
			return invalid(relativePath(file), err)
		}
		if err := s.visitInclude(include, outer, services); err != nil {
			return err
		}
	}
	return nil
}

func (s *survey) visitInclude(include types.IncludeConfig, outer *scope, services catalog) error {
	var files []string
	for _, name := range include.Path {
		file, err := s.locate(outer.projectDir, name)
		if err != nil {
			return err
		}
		files = append(files, file)
	}

	projectDir, workingDir := outer.dirsOf(include)
	if _, err := s.repo.resolve(absolute(projectDir)); err != nil {
		return refuseInclude(err)
	}
	environment, err := s.environmentOf(include, projectDir, outer)
	if err != nil {
		return err
	}

	inner := s.newScope(projectDir, workingDir, environment)
	for _, file := range files {
		included, err := s.visitFile(file, inner)
		if err != nil {
			return err
		}
		for name, definitions := range included {
			services[name] = append(services[name], definitions...)
		}
	}
	return nil
}

// dirsOf returns the directories of an include's scope, as compose-go chooses them.
func (in *scope) dirsOf(include types.IncludeConfig) (projectDir, workingDir string) {
	switch dir := include.ProjectDirectory; {
	case len(include.Path) == 0 || filepath.IsAbs(dir):
		return dir, dir
	case dir != "":
		return filepath.Join(in.workingDir, dir), in.relativeDir(dir)
	}
	first := inDir(in.projectDir, include.Path[0])
	return filepath.Dir(first), in.relativeDir(first)
}

// relativeDir returns a directory, or the directory of a file, relative to the project's directory.
func (in *scope) relativeDir(name string) string {
	dir := inDir(in.projectDir, name)
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		dir = inDir(in.projectDir, filepath.Dir(name))
	}
	if relative, err := filepath.Rel(in.projectDir, dir); err == nil {
		return relative
	}
	return dir
}

// environmentOf returns the variables of an included file. Those of the including file override its env files.
func (s *survey) environmentOf(include types.IncludeConfig, projectDir string, outer *scope) (types.Mapping, error) {
	var files []types.EnvFile
	for _, name := range include.EnvFile {
		if name != "/dev/null" { // on every operating system, it means no file
			files = append(files, types.EnvFile{Path: inDir(outer.workingDir, name), Required: true})
		}
	}
	if len(include.EnvFile) == 0 {
		files = dotEnvIn(projectDir)
	}

	own := types.Mapping{}
	for _, file := range files {
		if err := s.admit(envFile(file.Path)); err != nil {
			return nil, err
		}
		if err := s.addEnvFile(file, own, outer.environment.Resolve); err != nil {
			return nil, err
		}
	}
	return outer.environment.Clone().Merge(own), nil
}
