package report

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestNoUnescapedHTML: the package must not use the types that turn off the escaping of html/template.
func TestNoUnescapedHTML(t *testing.T) {
	public, _ := filepath.Glob("*.go") // the patterns are valid
	internal, _ := filepath.Glob("*/*.go")
	if len(public) == 0 || len(internal) < 10 {
		t.Fatalf("found only %d and %d sources", len(public), len(internal))
	}
	trusted := regexp.MustCompile(`template\.(HTML|HTMLAttr|JS|JSStr|CSS|URL|Srcset)\b|"text/template"`)
	for _, path := range append(public, internal...) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for n, line := range strings.Split(string(text), "\n") {
			if trusted.MatchString(line) && !strings.Contains(line, "//") && path != "report_test.go" {
				t.Errorf("%s:%d trusts a string: %s", path, n+1, line)
			}
		}
	}
}

func TestMain(m *testing.M) { testtier.Compute(m) }
