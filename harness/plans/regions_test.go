package plans_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/plans"
)

func TestRegionsSetDefaults(t *testing.T) {
	const regions = "regions: 2+2:70ms\n"
	if p := completed(t, regions, ""); p.Nodes != 4 || p.OpTimeout != 1700*time.Millisecond {
		t.Errorf("got %d nodes and a timeout of %s", p.Nodes, p.OpTimeout)
	}
	if p := completed(t, "nemesis: swarm\nruntime: simulation\nop_timeout: 2s", regions); p.Nodes != 4 || p.OpTimeout != 2*time.Second {
		t.Errorf("a swarm has %d nodes and a timeout of %s", p.Nodes, p.OpTimeout)
	}
	if p := completed(t, "regions: none", regions); p.Nodes != 3 {
		t.Errorf("got %d nodes without regions", p.Nodes)
	}
}

func TestRefusedRegions(t *testing.T) {
	check := func(text string) error {
		p, err := plans.Parse([]byte("target: db\n"+text), "plan.yaml")
		if err != nil {
			return err
		}
		test, _, _, err := testParts.Resolve(p)
		if err != nil {
			return err
		}
		return testParts.Serves(test)
	}
	for text, want := range map[string]string{
		"regions: 2+2":                            "plan.yaml:2:10",
		"regions: 2+2:70ms\nnodes: 3":             "have 4 nodes, but nodes is 3",
		"nemesis: partition:region":               "the run has no regions",
		"regions: 2+1:70ms\nnemesis: wipe:region": "cannot select a region",
	} {
		if err := check(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestSmallerPlansKeepTheRegionsThatFaultsNeed(t *testing.T) {
	for fault, mayDropRegions := range map[string]bool{"kill:one": true, "partition:r3": false} {
		p := completed(t, "regions: 2+2+1:70ms\nschedule: [{at: 1s, for: 1s, fault: '"+fault+"'}]", "")
		var tried []string
		for _, smaller := range p.Smaller() {
			if _, _, _, err := testParts.Resolve(smaller.Plan); err != nil {
				t.Errorf("%s: %v", smaller.How, err)
			}
			tried = append(tried, smaller.Regions)
		}
		if !slices.Contains(tried, "1+1+1:70ms") || slices.Contains(tried, "") != mayDropRegions {
			t.Errorf("with %s, the smaller plans have the regions %q", fault, tried)
		}
	}
}
