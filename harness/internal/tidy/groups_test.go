package tidy

import (
	"go/ast"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// The groups of packages in the module's directory internal. CONTRIBUTING.md says what each is for.
var (
	lowerGroups = []string{"internal/text/", "internal/host/", "internal/logs/", "internal/contract/"}
	upperGroups = []string{"internal/deploy/", "internal/series/", "internal/debug/", "internal/testing/"}
)

func TestLowerGroupsDoNotImportUpperGroups(t *testing.T) {
	for _, group := range slices.Concat(lowerGroups, upperGroups) {
		if _, err := os.Stat(filepath.Join(repositoryRoot, group)); err != nil {
			t.Errorf("this test looks in the wrong place: %v", err)
		}
	}

	eachFile(t, func(_, path string, file *ast.File) {
		if !beginsWithAny(path, lowerGroups) || strings.HasSuffix(path, "_test.go") {
			return
		}
		for _, spec := range file.Imports {
			imported, err := strconv.Unquote(spec.Path.Value)
			if err != nil {
				t.Fatal(err)
			}
			if own, ok := strings.CutPrefix(imported, module+"/"); ok && beginsWithAny(own, upperGroups) {
				t.Errorf("%s imports %s, which is in an upper group; move what they share to a lower group", path, own)
			}
		}
	})
}
