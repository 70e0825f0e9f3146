package padding_test

import (
	"context"
	"strconv"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/padding"
)

func TestValuesReturnWithoutTheirPadding(t *testing.T) {
	for _, size := range []int{1, 2, 200, 16384, padding.MaxSize} {
		ctx := padding.WithSize(t.Context(), size)
		for _, value := range []string{"1", "123456", "[1,2,3]"} {
			stored := padding.Add(ctx, value)
			if len(stored) < size/2 || len(stored) > max(size, len(value)+1) {
				t.Errorf("size %d: %s takes %d bytes", size, value, len(stored))
			}
			if got := padding.Remove(ctx, stored); got != value {
				t.Errorf("size %d: %s returns as %s", size, value, got)
			}
		}
	}
}

func TestWithoutASizeNothingChanges(t *testing.T) {
	ctx := padding.WithSize(t.Context(), 0)
	if padding.Number(ctx, 7) != "7" || padding.Remove(ctx, "7|x") != "7|x" || padding.Verify(ctx, 7, "") != 7 {
		t.Error("a value was changed")
	}
}

// damaged returns what a broken server might make of the stored value 17.
func damaged(ctx context.Context) map[string]string {
	const page = 4096
	own, other := padding.Number(ctx, 17), padding.Number(ctx, 18)
	return map[string]string{
		"empty":           "",
		"no padding":      "17",
		"truncated":       own[:page],
		"one byte less":   own[:len(own)-1],
		"one byte more":   own + "A",
		"torn":            own[:page] + other[page:2*page] + own[2*page:],
		"zeroed page":     own[:page] + strings.Repeat("\x00", page) + own[2*page:],
		"swapped pages":   own[page:2*page] + own[:page] + own[2*page:],
		"another padding": "17" + other[2:],
		"another number":  "18" + own[2:],
	}
}

func TestDamageIsNeverANumber(t *testing.T) {
	var substituted string
	ctx := padding.WithSubstituteObserver(padding.WithSize(t.Context(), 20_000), func(text string, _ int64) { substituted = text })
	for name, stored := range damaged(ctx) {
		text := padding.Remove(ctx, stored)
		if _, err := strconv.Atoi(text); err == nil || len(text) > 200 || !strings.Contains(text, "damaged padding") {
			t.Errorf("%s: Remove returns %.300q", name, text)
		}

		substituted = ""
		if got := padding.Verify(ctx, 17, stored); got != padding.Corrupt || substituted == "" {
			t.Errorf("%s: Verify returns %d, and reports %q", name, got, substituted)
		}
	}

	if got := padding.Verify(ctx, 17, padding.Number(ctx, 18)); got != padding.Corrupt {
		t.Errorf("with the intact text of another value, Verify returns %d", got)
	}
	if got := padding.Verify(ctx, 17, padding.Number(ctx, 17)); got != 17 {
		t.Errorf("with its own text, Verify returns %d", got)
	}
}
