package runreport

import (
	"bytes"
	"flag"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

var update = flag.Bool("update", false, "write the golden files anew")

// inlinedSource matches the styles and the scripts of a page, which are copies of source files. The page's security policy has the hashes
// of the scripts, so a change to a script still shows.
var inlinedSource = regexp.MustCompile(`(?s)(<style>|<script type="module">).*?(</style>|</script>)`)

// TestGolden compares every format for every verdict with a reviewed file in testdata.
func TestGolden(t *testing.T) {
	forms := map[string]func(io.Writer, figure.Input) error{
		"html": HTML, "md": Markdown, "xml": JUnit,
		"txt": func(w io.Writer, in figure.Input) error { return Text(w, in, layout.TextOptions{Page: pagePath(in)}) },
		"wide.txt": func(w io.Writer, in figure.Input) error {
			return Text(w, in, layout.TextOptions{Width: 120, Color: true, Page: pagePath(in)})
		},
		"explain.txt": func(w io.Writer, in figure.Input) error { return Explain(w, in, meaning, layout.TextOptions{}) },
	}
	for name, in := range reporttest.EveryVerdict(400) {
		for form, render := range forms {
			t.Run(name+"."+form, func(t *testing.T) {
				var got, again bytes.Buffer
				if err := render(&got, in); err != nil {
					t.Fatal(err)
				}
				if err := render(&again, in); err != nil || again.String() != got.String() {
					t.Fatalf("the second rendering of the same input differs (error %v)", err)
				}
				compareGolden(t, filepath.Join("testdata", name+"."+form), inlinedSource.ReplaceAll(got.Bytes(), []byte("$1…$2")))
			})
		}
	}
}

// meaning explains one name of an anomaly.
func meaning(name string) string {
	if name == "stale read" {
		return "a read returned an old state although a newer one had been acknowledged"
	}
	return ""
}

func compareGolden(t *testing.T, path string, got []byte) {
	t.Helper()
	if *update {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (go test ./internal/report/runreport -update writes it)", err)
	}
	// Git may have changed the line endings on Windows, also those of the embedded files.
	plain := func(b []byte) string { return strings.ReplaceAll(string(b), "\r\n", "\n") }
	if diff := cmp.Diff(plain(want), plain(got)); diff != "" {
		t.Errorf("%s differs (-want +got; if the change is meant: go test ./internal/report/runreport -update):\n%s", path,
			layout.Clip(layout.Clean(diff, 6000), 6000))
	}
}

func TestMain(m *testing.M) { testtier.Compute(m) }
