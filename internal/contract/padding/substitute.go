// This file lets a client return an impossible number in place of a stored value that it cannot parse, without losing the text.
//
// This is for protocols in which a value cannot be mistaken for an error message. The checker then proves a violation, whereas a
// malformed response during a fault only makes the run inconclusive.

package padding

import "context"

// SubstituteObserver is told of each substitution. It must be safe for concurrent use.
type SubstituteObserver func(text string, number int64)

type observerKey struct{}

// WithSubstituteObserver returns a context for the calls of a client.
func WithSubstituteObserver(ctx context.Context, observe SubstituteObserver) context.Context {
	return context.WithValue(ctx, observerKey{}, observe)
}

// Substitute returns a number that no client writes, and reports the text that it stands for. It does so even if ctx has ended.
func Substitute(ctx context.Context, text string, number int64) int64 {
	if observe, ok := ctx.Value(observerKey{}).(SubstituteObserver); ok {
		observe(text, number)
	}
	return number
}
