package scaffold

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize"
	"github.com/capsize-dev/capsize/cmd/cli/internal/console"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
)

// ExampleNames returns the names of the projects that [Project.WriteExample] can write.
func ExampleNames() (names []string) {
	entries, _ := fs.ReadDir(capsize.Examples(), ".") // they are embedded
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

// WriteExample writes the project of a guide to a new directory with its name.
func (pr Project) WriteExample(name string) error {
	if names := ExampleNames(); !slices.Contains(names, name) {
		return advice.Refuse("unknown example %q%s", name, harness.DidYouMean(name, names)).Try("use one of: " + strings.Join(names, ", "))
	}
	if err := os.Mkdir(name, 0o755); errors.Is(err, fs.ErrExist) {
		return advice.Refuse("cannot write the example, because %s exists", name).Try("rename it, or run this command in another directory")
	} else if err != nil {
		return fmt.Errorf("cannot write the example: %w", err)
	}

	files, _ := fs.Sub(capsize.Examples(), name) // the name is valid
	err := os.CopyFS(name, files)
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
