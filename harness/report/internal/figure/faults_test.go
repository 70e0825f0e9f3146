package figure_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report/internal/figure"
	"github.com/capsize-dev/capsize/harness/report/internal/reporttest"
)

func TestAPowerLossIsShownBeforeANearerKill(t *testing.T) {
	in := reporttest.LostAmongFaults("kill:one", "pause:one", "unplug:all")
	if kept, _ := figure.NearestFaults(in.Results.Findings[0], in.Results.Faults, 1); len(kept) != 1 || kept[0].Fault != "unplug:all" {
		t.Errorf("with room for one fault, got %v", kept)
	}
}

func TestThePartitionInWhichAWriteWasLostIsShownFirst(t *testing.T) {
	for start, want := range map[float64]string{500: "partition:leader", 1500: "unplug:all"} {
		in := reporttest.LostAmongFaults("partition:leader", "unplug:all")
		in.Results.Faults[0].StartMS = start
		in.Results.Faults[0].Sides = [][]string{{"n1"}, {"n2", "n3"}}
		if kept, _ := figure.NearestFaults(in.Results.Findings[0], in.Results.Faults, 1); len(kept) != 1 || kept[0].Fault != want {
			t.Errorf("with a partition from %v ms, got %v, want %s", start, kept, want)
		}
	}
}

func TestAListOfOmittedFaultsEndsAfterAWholeKind(t *testing.T) {
	faults := reporttest.LostAmongFaults("unplug:all", "pause:one", "kill:one", "partition:one").Results.Faults
	if got := figure.MoreFaultsText(faults); got != "4 more faults (1 unplug, 1 pause, 1 kill, …)" {
		t.Errorf("got %q", got)
	}
}

func TestFaultsNearAnyOperationAreShown(t *testing.T) {
	in := reporttest.LostAmongFaults(strings.Fields(strings.Repeat("pause:one ", 28))...)
	f := in.Results.Findings[0]
	f.Guarantee = harness.Linearizable

	kept, omitted := figure.NearestFaults(f, in.Results.Faults, 2)
	if len(kept) != 2 || kept[0].ID != 1 || kept[1].ID != 28 || len(omitted) != 26 {
		t.Errorf("kept %v and omitted %d, want the first and the last", kept, len(omitted))
	}
}
