package checkers_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// TestWitnessesStandAlone: the operations that prove a violation of the museum are invalid again after they were
// exported on their own and read back.
func TestWitnessesStandAlone(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	witnesses := 0
	for _, file := range files {
		archive, err := txtar.ParseFile(file)
		if err != nil {
			t.Fatal(err)
		}
		parts := map[string]string{}
		for _, f := range archive.Files {
			parts[f.Name] = string(f.Data)
		}
		c := checkerOf(t, strings.TrimSpace(parts["model"]))
		v, err := c.Check(t.Context(), parseHistory(t, parts["history"]))
		if err != nil {
			continue // not a history of its model
		}
		for _, a := range v.Anomalies {
			for _, format := range []string{history.FormatJSONL, history.FormatEDN} {
				witnesses++
				if again := check(t, c, exported(t, a.Witness, format)); again.Validity != consistency.Invalid {
					t.Errorf("%s: the witness of %s alone, as %s, is %s: %s", file, a.Name, format, again.Validity, again.Reason)
				}
			}
		}
	}
	if witnesses < 60 {
		t.Errorf("only %d witnesses", witnesses)
	}
}

// exported returns the operations as they are read back from a file.
func exported(t *testing.T, pairs []history.Pair, format string) []history.Pair {
	t.Helper()
	path := filepath.Join(t.TempDir(), "witness")
	var out bytes.Buffer
	if err := history.Write(&out, history.History{Pairs: pairs}, format); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, out.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
	h, _, err := history.ReadFile(path, history.ReadOptions{Format: format})
	if err != nil {
		t.Fatal(err)
	}
	return h.Pairs
}
