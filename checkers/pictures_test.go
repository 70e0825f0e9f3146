package checkers_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

// TestPictures draws the transactions of the museum: only where each missed what the other wrote, the picture says so.
func TestPictures(t *testing.T) {
	files, err := filepath.Glob("testdata/*txn-*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	drawn := map[string]int{}
	for _, file := range files {
		archive, err := txtar.ParseFile(file)
		if err != nil {
			t.Fatal(err)
		}
		model, recorded := strings.TrimSpace(string(archive.Files[0].Data)), string(archive.Files[1].Data)
		res := harness.Judge(t.Context(), harness.Recorded{History: parseHistory(t, recorded)}, checkerOf(t, model), consistency.Budget{})
		for _, f := range res.Findings {
			res.Findings = []record.Finding{f}
			var text strings.Builder
			if err := runreport.Text(&text, figure.Input{Results: res}, layout.TextOptions{}); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(text.String(), "didn't see") {
				continue
			}
			if drawn[f.Name]++; f.Name != "write skew" && f.Name != "lost update" {
				t.Errorf("%s shows a %s as\n%s", file, f.Name, text.String())
			}
		}
	}
	if drawn["write skew"] == 0 || drawn["lost update"] == 0 {
		t.Errorf("the pictures show %v", drawn)
	}
}
