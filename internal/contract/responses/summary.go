// Package responses lets the client of an application tell the harness what the responses to a call were like. The harness records that in
// the history, and compares it before and after a fault.
package responses

import "context"

// Summary describes the responses to one call.
type Summary struct {
	Form Form // of a call that succeeded, or ""
	// IsRejection is true if the call failed with a status that blames the request, such as 409 or 429. An application can respond in that
	// way by design, as when it has run out of stock.
	IsRejection bool
	// MatchedAtOnce is true if the call waits for background work, and the first response that the application served showed it as done.
	MatchedAtOnce bool
}

type summaryKey struct{}

// Collect returns a context for one call, and the summary that its client fills in.
func Collect(ctx context.Context) (context.Context, *Summary) {
	summary := new(Summary)
	return context.WithValue(ctx, summaryKey{}, summary), summary
}

// Report sets the summary of a call, if its context comes from [Collect]. A client must call it before the call returns.
func Report(ctx context.Context, s Summary) {
	if summary, isWanted := ctx.Value(summaryKey{}).(*Summary); isWanted {
		*summary = s
	}
}
