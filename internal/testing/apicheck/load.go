package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// listedPackage is a part of the output of go list.
type listedPackage struct {
	ImportPath string
	Name       string
	Export     string // the file with the compiler's description of the package
	GoFiles    []string
	Module     struct{ Path string }
}

func (p listedPackage) isImportable() bool {
	isInternal := slices.Contains(strings.Split(p.ImportPath, "/"), "internal")
	return !isInternal && p.Name != "main" && len(p.GoFiles) > 0
}

// load compiles the packages that other modules can import from the module in a directory, and returns their API.
func load(dir string) (*api, error) {
	all, err := list(dir, "-json=ImportPath,Name,GoFiles,Module", "./...")
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, p := range all {
		if p.isImportable() {
			paths = append(paths, p.ImportPath)
		}
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("%s has no package that another module can import", dir)
	}

	packages, err := importCompiled(dir, paths)
	if err != nil {
		return nil, err
	}
	return describe(all[0].Module.Path, packages), nil
}

func importCompiled(dir string, paths []string) ([]*types.Package, error) {
	compiled, err := list(dir, append([]string{"-json=ImportPath,Export", "-export"}, paths...)...)
	if err != nil {
		return nil, err
	}
	files := make(map[string]string)
	for _, p := range compiled {
		files[p.ImportPath] = p.Export
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(files[path]) }
	compiler := importer.ForCompiler(token.NewFileSet(), "gc", open)

	var packages []*types.Package
	for _, path := range paths {
		imported, err := compiler.Import(path)
		if err != nil {
			return nil, err
		}
		packages = append(packages, imported)
	}
	return packages, nil
}

func list(dir string, args ...string) ([]listedPackage, error) {
	var messages strings.Builder
	cmd := exec.Command("go", append([]string{"list"}, args...)...)
	cmd.Dir = dir
	cmd.Stderr = &messages
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list in %s: %w\n%s", dir, err, messages.String())
	}

	var packages []listedPackage
	decoder := json.NewDecoder(bytes.NewReader(output))
	for decoder.More() {
		var p listedPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("reading the output of go list: %w", err)
		}
		packages = append(packages, p)
	}
	return packages, nil
}
