package linear

import (
	"math/rand/v2"
	"testing"
)

// TestRefuteWithMergedConfigurations: if configurations are merged from the beginning on, whatever is refuted is
// illegal, and most of what is illegal is still refuted.
func TestRefuteWithMergedConfigurations(t *testing.T) {
	t.Parallel()
	for n, d := range []generator{
		{ops: 12, processes: 5, pending: 30, values: 3, lies: 30},
		{ops: 12, processes: 5, pending: 30, values: 3, lies: 30, swaps: true, failed: true},
		{ops: 14, processes: 6, pending: 50, values: 4, lies: 10, swaps: true},
	} {
		rng, refuted, missed := rand.New(rand.NewPCG(51, uint64(n))), 0, 0
		for range 1500 {
			o := d.generate(rng)
			at, cause := refute(t.Context(), o, Budget{}, 0)
			switch legal := brute(o); {
			case legal && at >= 0, !legal && at < 0 && cause == nil:
				t.Fatalf("refuted at %d, %v; legal: %t\n%s", at, cause, legal, show(o))
			case at >= 0:
				refuted++
			case !legal:
				missed++
			}
		}
		if refuted < 50 || missed > refuted/4 {
			t.Errorf("%+v: refuted %d, missed %d", d, refuted, missed)
		}
		t.Log(refuted, missed)
	}
}
