package cli

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/workloads"
)

// released is the folder with what earlier versions left: files that must open, and lists of what must go on working.
// See "A release" in CONTRIBUTING.md.
var released = filepath.Join("testdata", "released")

var release = flag.Bool("release", false, "add what is new to the lists in testdata/released; only for a release")

// releasedLines returns nothing for a list that does not exist yet.
func releasedLines(t *testing.T, list string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(released, list))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
}

// keeps compares lines with those of a list in the released folder, in which everything must stay. It returns the lines
// that the list lacks. With -release it adds them, and never removes one.
func keeps(t *testing.T, list string, lines []string) (added []string) {
	t.Helper()
	testtier.Checkout(t, "../..")
	path := filepath.Join(released, list)
	known := releasedLines(t, list)
	for _, line := range known {
		if !slices.Contains(lines, line) {
			t.Errorf("no longer so, though people rely on it:\n  %s\nKeep it. If users gain from the change, put its upgrade step "+
				"into CHANGELOG.md, correct this line of cmd/cli/%s by hand, and say why in the commit.", line, filepath.ToSlash(path))
		}
	}
	added = slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(known, line) })
	if len(added) > 0 && *release {
		all := slices.Compact(slices.Sorted(slices.Values(append(known, added...))))
		if err := os.WriteFile(path, []byte(strings.Join(all, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		return nil
	}
	return added
}

// everything is what the program capsize has.
func everything() Catalogue {
	return Catalogue{Targets: targets.All(), Workloads: workloads.All(), Faults: nemesis.All(), Models: workloads.Models()}
}
