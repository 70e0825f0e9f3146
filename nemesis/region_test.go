package nemesis_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/regions"
	"github.com/capsize-dev/capsize/nemesis"
)

type ledByN2 struct{ *cluster }

func (ledByN2) Leaders(context.Context) ([]string, error) { return []string{"n2"}, nil }

func TestWhichRegionAFaultSelects(t *testing.T) {
	for _, c := range []struct {
		fault        harness.Fault
		layout, want string
	}{
		{nemesis.Partition("region"), "n1 n2|n3 n4|n5", "n1 n2"},
		{nemesis.Partition("region"), "n1 n2 n3|n4|n5", "n4|n5"},
		{nemesis.Partition("region"), "n1 n2|n3 n4", "n1 n2|n3 n4"},
		{nemesis.Partition("r1"), "n1 n2 n3|n4|n5", "n1 n2 n3"},
		{nemesis.Kill("region"), "n1|n2 n3|n4 n5", "n2 n3"},
		{nemesis.Pause("r3"), "n1|n2 n3|n4 n5", "n4 n5"},
	} {
		var members [][]string
		for region := range strings.SplitSeq(c.layout, "|") {
			members = append(members, strings.Fields(region))
		}
		selected := map[string]bool{}
		for seed := range uint64(20) {
			cluster := ledByN2{newCluster(len(slices.Concat(members...)))}
			injection, err := c.fault.Inject(regions.WithMembers(t.Context(), members), cluster, seeded(seed))
			if err != nil {
				t.Fatal(err)
			}
			if injection.Sides != nil {
				twoSides(t, cluster.cluster, injection)
			}
			selected[strings.Join(injection.Nodes, " ")] = true
		}
		if got := strings.Join(slices.Sorted(maps.Keys(selected)), "|"); got != c.want {
			t.Errorf("%s in %s selects %s, want %s", c.fault.Name(), c.layout, got, c.want)
		}
	}
}

func TestARegionFaultFailsWithoutRegions(t *testing.T) {
	_, err := nemesis.Partition("r2").Inject(t.Context(), newCluster(3), seeded(1))
	if err == nil || !strings.Contains(err.Error(), "no regions") {
		t.Errorf("got %v", err)
	}
}
