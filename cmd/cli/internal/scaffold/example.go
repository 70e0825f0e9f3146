package scaffold

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// ExampleNames returns the names of the projects that [Project.WriteExample] can write.
func ExampleNames() []string { return slices.Sorted(maps.Keys(capsize.Examples())) }

// WriteExample writes the project of a guide to a new directory with its name.
func (pr Project) WriteExample(name string) error {
	if names := ExampleNames(); !slices.Contains(names, name) {
		return advice.Refuse("unknown example %q%s", name, prose.DidYouMean(name, names)).Try("use one of: " + strings.Join(names, ", "))
	}
	if err := os.Mkdir(name, 0o755); errors.Is(err, fs.ErrExist) {
		return advice.Refuse("cannot write the example, because %s exists", name).Try("rename it, or run this command in another directory")
	} else if err != nil {
		return fmt.Errorf("cannot write the example: %w", err)
	}

	files := capsize.Examples()[name]
	err := os.CopyFS(name, files)
	if err == nil {
		err = makeScriptsExecutable(name, files)
	}
	if _, notGo := fs.Stat(files, "main.go"); err == nil && notGo == nil { // a module cannot embed the go.mod of another
		err = os.WriteFile(filepath.Join(name, "go.mod"), []byte("module "+name+"\n\ngo 1.27\n"), 0o644)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("cannot write the example: %w", err), os.RemoveAll(name))
	}

	pr.printFact("", "wrote the example to the directory "+name)
	console.PrintSteps(pr.Stdout, "cd "+name)
	return nil
}

// makeScriptsExecutable restores the modes that embedding has lost.
func makeScriptsExecutable(dir string, files fs.FS) error {
	return fs.WalkDir(files, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(files, file)
		if err != nil || !bytes.HasPrefix(content, []byte("#!")) {
			return err
		}
		return os.Chmod(filepath.Join(dir, file), 0o755)
	})
}
