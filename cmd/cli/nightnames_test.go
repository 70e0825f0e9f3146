package cli

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/nightly"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestReleasedNightlyTestsKeepTheirNamesAndShards guards the names under which nightly runs store their history. A test that is renamed
// loses its known failures, and may move to another shard.
func TestReleasedNightlyTestsKeepTheirNamesAndShards(t *testing.T) {
	testtier.Checkout(t, "../..")
	if runtime.GOOS != "linux" {
		t.Skip("some of the plans need a runtime that only Linux has")
	}
	const shards = 840 // the shard among any divisor, such as 2 to 8, follows from it

	var lines []string
	t.Run("names", func(t *testing.T) {
		t.Chdir(filepath.Join("..", ".."))
		t.Setenv("PATH", t.TempDir()) // an installed server would change the default runtime, which is part of a name

		for _, pattern := range []string{"results/plans/*.yaml", "results/gallery/*/repro.yaml"} {
			paths, err := filepath.Glob(pattern)
			if err != nil || len(paths) == 0 {
				t.Fatalf("no plan matches %s (%v)", pattern, err)
			}
			for _, path := range paths {
				path = filepath.ToSlash(path)
				cases, err := trustingApp().readCases(t.Context(), []string{path}, plans.Plan{}, "")
				if err != nil {
					t.Fatal(err)
				}
				for _, c := range cases {
					if c.Name != "" { // a published bug that was never found has no test
						lines = append(lines, fmt.Sprintf("%s, shard %d/%d: %s", path, nightly.ShardOf(cmp.Or(c.Bug, c.Name), shards), shards, c.Name))
					}
				}
			}
		}
	})

	added := keeps(t, "nightly.txt", lines)
	t.Logf("not released yet:\n  %s", strings.Join(added, "\n  "))
}
