package servers

import (
	"path/filepath"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
)

// The example server reads locally, and replicates each write to a majority.
func TestRegionsDelayNativeNodes(t *testing.T) {
	const roundTripMS = 200
	p := newProject(t)
	results := capsizetest.Run(t, "run", "--json", "--out", t.TempDir(), "--regions", "1+1+1:200ms", "--nemesis", "none", "--time-limit", "3s",
		"--seed", "1", "--speaks", "http", "--", filepath.Join(p.dir, "kv"), "{others:{name}:8080}")
	if len(results.Regions) != 3 {
		t.Fatalf("got the regions %+v: %s", results.Regions, results.Reason)
	}
	for _, region := range results.Regions {
		if region.Writes.P50 < roundTripMS || region.Reads.P50 >= roundTripMS {
			t.Errorf("only writes should take a round trip: %+v", region)
		}
	}
}
