package redis

import (
	"fmt"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/padding"
)

func TestAValueWithDamagedPaddingIsCorrupt(t *testing.T) {
	ctx := padding.WithSize(t.Context(), 8192)
	intact := padding.Number(ctx, 7)
	for stored, want := range map[string]int64{intact: 7, intact[:4000]: padding.Corrupt, "8" + intact[1:]: padding.Corrupt, "7": padding.Corrupt} {
		reply := fmt.Sprintf("$%d\r\n%s\r\n", len(stored), stored)
		c, err := client(t, newFake(t, map[string]string{"get": reply, "lpop": reply}).Addr().String(), 0)
		if err != nil {
			t.Fatal(err)
		}
		c.plain = true

		if got, _, _, err := c.Read(ctx, "k"); got != want || err != nil {
			t.Errorf("a read of %.20q (%d bytes) returns %d: %v", stored, len(stored), got, err)
		}
		if got, _, _, err := c.Dequeue(ctx, "k"); got != want || err != nil {
			t.Errorf("a dequeue of %.20q (%d bytes) returns %d: %v", stored, len(stored), got, err)
		}
	}
}
