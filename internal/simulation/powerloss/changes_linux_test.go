package powerloss

import (
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
)

func TestAPowerLossListsExactlyTheFilesThatItChanged(t *testing.T) {
	names := []string{"d/log", "d/new", "removed", "replaced", "untouched"}
	seen := map[diskcopy.ChangeKind]bool{}
	for seed := range uint64(40) {
		f := newFixture(t, false)
		f.mkdir("d")
		for _, name := range []string{"d/log", "removed", "replaced", "untouched"} {
			f.create(name, "old")
		}
		f.load(false)
		f.write("d/log", 3, strings.Repeat("x", 2000))
		f.create("d/new", "new")
		f.remove("removed")
		f.create("temporary", "new")
		f.rename("temporary", "replaced")

		read := func(name string) string {
			content, err := os.ReadFile(f.abs(name))
			if err != nil {
				return "missing"
			}
			return string(content)
		}
		before := map[string]string{}
		for _, name := range names {
			before[name] = read(name)
		}
		_, err := f.disk.PowerLoss(rand.New(rand.NewPCG(seed, 0)))
		f.must(err)

		for _, name := range names {
			i := slices.IndexFunc(f.disk.LastLoss, func(c diskcopy.Change) bool { return c.Path == name })
			if hasChanged := read(name) != before[name]; hasChanged != (i >= 0) {
				t.Errorf("seed %d: %s has changed: %t, but the list is %+v", seed, name, hasChanged, f.disk.LastLoss)
			} else if hasChanged {
				seen[f.disk.LastLoss[i].Kind] = true
			}
		}
	}
	if len(seen) != 4 {
		t.Errorf("only these kinds of changes occurred: %v", seen)
	}
}
