// Package padding lets clients store large values while the history keeps small ones. A client pads what it writes, and verifies and
// removes the padding of what it reads.
//
// The padding is a pseudorandom function of the value. Every client therefore computes the same bytes for a compare-and-set, a server
// cannot compress them away, and no part of one value's padding fits another value.
package padding

import (
	"context"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"strconv"
	"strings"
)

// MaxSize is the largest size in bytes. It fits into a TEXT column of MySQL.
const MaxSize = 60_000

// Corrupt stands for a damaged value in a history. No client writes it.
const Corrupt int64 = -1

// No protocol has to escape these characters.
const (
	separator = "|"
	alphabet  = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
)

type sizeKey struct{}

// WithSize returns a context whose calls store values of size/2 to size bytes. The lengths differ so that an overwrite may grow or shrink
// a value. With a size of 0, values have no padding.
func WithSize(ctx context.Context, size int) context.Context {
	if size == 0 {
		return ctx
	}
	return context.WithValue(ctx, sizeKey{}, size)
}

// IsOn reports whether the calls with a context pad their values.
func IsOn(ctx context.Context) bool { return ctx.Value(sizeKey{}) != nil }

// Add returns the text to store for a value, which must not contain "|".
func Add(ctx context.Context, value string) string {
	size, isOn := ctx.Value(sizeKey{}).(int)
	if !isOn {
		return value
	}

	hash := fnv.New64a()
	_, _ = hash.Write([]byte(value)) // it never fails
	source := rand.NewPCG(hash.Sum64(), 0)
	length := size - int(source.Uint64()%uint64(size/2+1))

	stored := append(make([]byte, 0, length), value+separator...)
	for len(stored) < length {
		stored = append(stored, alphabet[source.Uint64()%uint64(len(alphabet))])
	}
	return string(stored)
}

// Number is [Add] for a decimal number.
func Number(ctx context.Context, value int64) string { return Add(ctx, strconv.FormatInt(value, 10)) }

// Remove is the inverse of [Add]. If Add cannot have returned the stored text, the result is a short description of the damage, which is
// neither a number nor a list.
func Remove[T string | []byte](ctx context.Context, stored T) string {
	text := string(stored)
	if !IsOn(ctx) {
		return text
	}
	value, _, _ := strings.Cut(text, separator)
	if text != Add(ctx, value) {
		return describeDamage(ctx, value, text)
	}
	return value
}

// Verify is for a server that stores a number and its padded text side by side. It returns the number if the text belongs to it, and
// otherwise substitutes [Corrupt].
func Verify(ctx context.Context, value int64, stored string) int64 {
	if !IsOn(ctx) || stored == Number(ctx, value) {
		return value
	}
	return Substitute(ctx, describeDamage(ctx, strconv.FormatInt(value, 10), stored), Corrupt)
}

func describeDamage(ctx context.Context, value, stored string) string {
	written := Add(ctx, value)
	offset := 0
	for offset < min(len(stored), len(written)) && stored[offset] == written[offset] {
		offset++
	}
	return fmt.Sprintf("%.40s with damaged padding (%d bytes, expected %d; first difference at offset %d)",
		value, len(stored), len(written), offset)
}
