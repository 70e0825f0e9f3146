package run

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report/internal/figure"
	"github.com/capsize-dev/capsize/harness/report/internal/layout"
)

func TestEveryReportShowsTheChecks(t *testing.T) {
	const hostile = "<script>x</script>\x1b[2J]]>"
	rows := slices.Repeat([][]string{{hostile + strings.Repeat("界", 60), "4711"}}, 20)
	rec := harness.Recorded{Info: harness.RunInfo{Target: "shop", Invariants: []harness.InvariantResult{
		{Name: "once", Text: hostile, Verdict: harness.Invalid,
			Failure: &harness.InvariantFailure{Node: "db", Columns: []string{"customer", "charges"}, Rows: rows, RowCount: 500}},
		{Name: "audit", Verdict: harness.Invalid, Failure: &harness.InvariantFailure{Node: "api", ExitCode: 1, Output: hostile + "\nunbalanced"}},
		{Name: "stocked", Verdict: harness.Valid, Waited: 30 * time.Second},
	}}}
	in := figure.Input{Info: rec.Info, Results: harness.Judge(t.Context(), rec, nil, harness.Budget{})}

	screen := func(w io.Writer, in figure.Input) error { return Text(w, in, layout.TextOptions{}) }
	for name, write := range map[string]func(io.Writer, figure.Input) error{"screen": screen, "page": HTML, "Markdown": Markdown, "JUnit": JUnit} {
		var out strings.Builder
		if err := write(&out, in); err != nil {
			t.Fatal(err)
		}
		text := out.String()
		want := []string{"500 rows", "charges", "4711", "more rows", "audit", "unbalanced", "stocked", "passed 30 s after"}
		lines := strings.Split(text, "\n")
		if name == "screen" && (len(lines) > layout.ScreenLines || slices.ContainsFunc(lines, func(line string) bool { return layout.Width(line) > 80 })) {
			t.Errorf("the text does not fit a screen:\n%s", text)
		}

		for _, part := range want {
			if !strings.Contains(text, part) {
				t.Errorf("%s lacks %q", name, part)
			}
		}
		if strings.Contains(text, "\x1b") || name == "page" && strings.Contains(text, "<script>x") {
			t.Errorf("%s has unescaped text", name)
		}
	}
}
