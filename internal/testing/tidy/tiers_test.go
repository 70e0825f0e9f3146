package tidy

import (
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// needCall matches a call that skips a test if a server is missing, up to the start of its first argument. A benchmark passes b.
var needCall = regexp.MustCompile(`\b(?:native|containers)test\.Need\w*\((\w+)`)

// Otherwise, installing a server would make go test ./... slower, and CI could pass by skipping the test.
func TestTestsThatNeedAServerNameTheirTier(t *testing.T) {
	calls := 0
	eachFile(t, func(_, path string, _ *ast.File) {
		if !strings.HasSuffix(path, "_test.go") {
			return
		}
		source, err := os.ReadFile(filepath.Join("..", "..", "..", path))
		if err != nil {
			t.Fatal(err)
		}
		for _, call := range needCall.FindAllStringSubmatch(string(source), -1) {
			calls++
			if argument := call[1]; argument != "testtier" && argument != "b" {
				t.Errorf("%s: %s): pass testtier.System(t) instead", path, call[0])
			}
		}
	})
	if calls == 0 {
		t.Error("found no calls, so this test looks in the wrong place")
	}
}
