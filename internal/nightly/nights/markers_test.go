package nights_test

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

func TestANightListsTheMarkersThatNoRunOfATargetHasMet(t *testing.T) {
	const name = "2027-01-08 01:00"
	n := nights.Judge(nights.State{Name: name}, []nights.Run{
		{Night: "2027-01-07 01:00", Cell: "a", Target: "a", Met: "a retry\n"},
		{Night: name, Cell: "a", Target: "a", Seed: 1, Unmet: "a retry\na snapshot\n"},
		{Night: name, Cell: "a", Target: "a", Seed: 2, Met: "a snapshot\n"},
		{Night: name, Cell: "b", Target: "b", Seed: 1, Met: "a retry\n"},
	})
	if want := []nights.NeverMet{{Target: "a", Marker: "a retry"}}; !slices.Equal(n.NeverMet, want) {
		t.Errorf("got %v, want %v", n.NeverMet, want)
	}
}
