package nats

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
)

func TestAValueWithDamagedPaddingIsCorrupt(t *testing.T) {
	ctx := padding.WithSize(t.Context(), 8192)
	holding := func(stored string) *Client {
		data := fmt.Sprintf(`{"message":{"seq":1,"data":%q}}`, base64.StdEncoding.EncodeToString([]byte(stored)))
		return serve(t, func(string, string, string) *reply { return &reply{data: data} }).client(t, false)
	}
	register, list := padding.Number(ctx, 7), padding.Add(ctx, "[7]")

	for cut, want := range map[int]int64{0: 7, 1: padding.Corrupt} {
		c := holding(register[:len(register)-cut])
		if got, _, _, err := c.Read(ctx, "k"); got != want || err != nil {
			t.Errorf("without %d bytes, a read returns %d: %v", cut, got, err)
		}
		if _, err := c.CompareAndSet(ctx, "k", 8, 9); !errors.Is(err, harness.ErrConditionFailed) || len(err.Error()) > 200 {
			t.Errorf("without %d bytes, the history would get the mismatch %.300v", cut, err)
		}
		if got, _, err := holding(list[:len(list)-cut]).List(ctx, "k"); !slices.Equal(got, []int64{want}) || err != nil {
			t.Errorf("without %d bytes, the list is %v: %v", cut, got, err)
		}
	}

	// An append must not repair the damage by writing new padding.
	if _, err := holding(list[:len(list)-1]).Append(ctx, "k", 8); !errors.Is(err, harness.ErrMalformed) || !errors.Is(err, harness.ErrNotApplied) {
		t.Errorf("an append to a damaged list: %v", err)
	}
}
