package reporttest

import (
	"io"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/report/figure"
)

// Rendered returns a report, and fails the test if it cannot be written.
func Rendered(t testing.TB, render func(io.Writer, figure.Input) error, in figure.Input) string {
	t.Helper()
	var b strings.Builder
	if err := render(&b, in); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// SaysOnce checks that an output has each text once, whatever its case and line breaks, and that it has defused the response.
func SaysOnce(t *testing.T, name, output string, texts ...string) {
	t.Helper()
	flat := strings.ToLower(strings.Join(strings.Fields(output), " "))
	for _, text := range texts {
		if n := strings.Count(flat, strings.ToLower(text)); n != 1 || strings.Contains(output, "\x1b[2J") {
			t.Errorf("%s says %q %d times:\n%.3000s", name, text, n, output)
		}
	}
}
