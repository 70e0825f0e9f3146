package parse

import (
	"context"

	"github.com/capsize-dev/capsize/internal/contract/padding"
)

// PaddedInteger is [Integer] for a stored value that may be padded. If the padding is damaged, it substitutes [padding.Corrupt] instead
// of returning an error, so that the checker reports the read even if a fault was active.
func PaddedInteger[T Text](ctx context.Context, stored T) (int64, error) {
	text := padding.Remove(ctx, stored)
	number, err := Integer(text)
	if err != nil && padding.IsOn(ctx) {
		return padding.Substitute(ctx, text, padding.Corrupt), nil
	}
	return number, err
}

// PaddedList is [List] for a stored value that may be padded. It treats damage as [PaddedInteger] does.
func PaddedList(ctx context.Context, stored []byte) ([]int64, error) {
	text := padding.Remove(ctx, stored)
	elements, err := List([]byte(text))
	if err != nil && padding.IsOn(ctx) {
		return []int64{padding.Substitute(ctx, text, padding.Corrupt)}, nil
	}
	return elements, err
}
