package cli

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A command's files are named after it: run.go, or run_many.go. What two commands need belongs in a file that is named after neither.
func TestOnlyACommandUsesItsOwnFiles(t *testing.T) {
	commands := append(commandNames(advisedApp().root()), "help", "job", "man")
	files := token.NewFileSet()
	commandAt := func(pos token.Pos) string {
		name, _, _ := strings.Cut(strings.TrimSuffix(files.Position(pos).Filename, ".go"), "_")
		if slices.Contains(commands, name) {
			return name
		}
		return ""
	}

	registered := 0
	misuses := map[string]bool{}
	for use, object := range usesInPackage(t, files) {
		user := files.Position(use.Pos()).Filename
		switch owner := commandAt(object.Pos()); {
		case owner == "" || owner == commandAt(use.Pos()):
		case user == "cli.go" && object.Name() == owner+"Command":
			registered++
		default:
			misuses[files.Position(object.Pos()).Filename+" declares "+object.Name()+", which "+user+" uses"] = true
		}
	}

	for _, misuse := range slices.Sorted(maps.Keys(misuses)) {
		t.Error(misuse)
	}
	if registered != len(commands) {
		t.Errorf("only %d of the %d commands are in a file of their name", registered, len(commands))
	}
}

// usesInPackage resolves the names that this package declares itself. It reads no imports, so it ignores type errors.
func usesInPackage(t *testing.T, files *token.FileSet) map[*ast.Ident]types.Object {
	t.Helper()
	names, _ := filepath.Glob("*.go") // the pattern is valid
	var parsed []*ast.File
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(files, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		parsed = append(parsed, file)
	}

	info := types.Info{Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Error: func(error) {}}
	_, _ = config.Check("cli", files, parsed, &info)
	return info.Uses
}
