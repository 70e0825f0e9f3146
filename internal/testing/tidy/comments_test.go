package tidy

import (
	"go/ast"
	"go/doc"
	"path"
	"strings"
	"testing"
)

func TestEveryPackageSaysWhatItIsFor(t *testing.T) {
	isDocumented := make(map[string]bool)
	eachFile(t, func(dir, name string, file *ast.File) {
		if strings.HasSuffix(name, "_test.go") && !strings.Contains(dir, "internal/") {
			return
		}
		isDocumented[dir] = isDocumented[dir] || file.Doc != nil

		subject := "Package " + strings.TrimSuffix(file.Name.Name, "_test")
		if file.Name.Name == "main" {
			subject = "Command " + path.Base(dir)
		}
		if file.Doc != nil && !statesPurpose(file.Doc.Text(), subject) {
			t.Errorf("%s: begin the package comment with %q, and say in that sentence what it is for", name, subject)
		}
	})

	for dir, ok := range isDocumented {
		if !ok {
			t.Errorf("%s has no package comment: say what it is for, its main types, and what callers may rely on", dir)
		}
	}
	if len(isDocumented) < 10 {
		t.Errorf("only %d packages were found: this test looks in the wrong place", len(isDocumented))
	}
}

func TestCommentsWithoutAPurposeAreDetected(t *testing.T) {
	for comment, want := range map[string]bool{
		"Package shell quotes the commands for users.":    true,
		"Package shell has helpers. They quote commands.": false,
		"Package shells quotes the commands for users.":   false,
		"This file quotes the commands for users.":        false,
	} {
		if got := statesPurpose(comment, "Package shell"); got != want {
			t.Errorf("%q: got %t, want %t", comment, got, want)
		}
	}
}

// statesPurpose reports whether the first sentence of a comment has a subject, and enough words to say something about it.
func statesPurpose(comment, subject string) bool {
	const minWords = 3
	predicate, hasSubject := strings.CutPrefix(new(doc.Package).Synopsis(comment), subject+" ")
	return hasSubject && len(strings.Fields(predicate)) >= minWords
}
