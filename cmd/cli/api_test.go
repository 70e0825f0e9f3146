package cli_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestReleasedNamesCompile builds a module that uses every name that the packages of the release export. With
// -release its source is written anew from the packages as they are, unless the old one no longer compiles.
func TestReleasedNamesCompile(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles a program")
	}
	if runtime.GOOS != "linux" {
		t.Skip("the file has the names that there are on Linux")
	}
	testtier.Checkout(t, "../..")
	file := filepath.Join("testdata", "released", "api", "api.go")
	build := func() {
		t.Helper()
		if said, err := goIn(newModule(t, file), "build"); err != nil {
			t.Fatalf("programs that use the released packages no longer compile. Keep the old names: a type that moves leaves an "+
				"alias, and a function with other parameters needs another name.\n%s", said)
		}
	}
	if _, err := os.Stat(file); err == nil || !*release {
		build()
	}
	if *release {
		source, err := sourceOf(exportedPackages(t))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, source, 0o644); err != nil {
			t.Fatal(err)
		}
		build()
	}
}

// exportedPackages returns the packages of this module that others can import.
func exportedPackages(t *testing.T) []*types.Package {
	t.Helper()
	list := exec.Command("go", "list", "-export", "-deps", "-json=ImportPath,Export,Name,Module", "./...")
	list.Dir, list.Stderr = filepath.Join("..", ".."), os.Stderr
	text, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	exports := map[string]string{} // the files with the types of packages
	var ours []string
	for d := json.NewDecoder(bytes.NewReader(text)); ; {
		var p struct {
			ImportPath, Export, Name string
			Module                   struct{ Main bool }
		}
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		exports[p.ImportPath] = p.Export
		if p.Module.Main && p.Name != "main" && !strings.Contains(p.ImportPath+"/", "/internal/") {
			ours = append(ours, p.ImportPath)
		}
	}
	from := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	packages := make([]*types.Package, len(ours))
	for i, path := range ours {
		if packages[i], err = from.Import(path); err != nil {
			t.Fatal(err)
		}
	}
	return packages
}
