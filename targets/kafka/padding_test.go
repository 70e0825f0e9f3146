package kafka

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/padding"
)

func TestARecordIsDeliveredOnlyWithItsOwnPadding(t *testing.T) {
	ctx := padding.WithSize(t.Context(), 16384)
	for name, s := range map[string]style{"single requests": {}, "a producer": {producer: idempotent}} {
		c := newNetwork(t).client(t, s)
		if _, err := c.AppendRecord(ctx, firstKey, 1); err != nil {
			t.Fatal(err)
		}
		mustAppend(t, c, 2) // without padding
		mustSubscribe(t, c, 0)

		want := [][2]int64{{0, 1}, {1, 0}}
		if got, err := c.Poll(ctx, len(want)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v: %v", name, got, want, err)
		}
	}
}
