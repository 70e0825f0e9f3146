package clients

import (
	"context"
	"slices"
	"sync"
)

// Exchange is a request that a template has produced, with its response. Neither contains a secret.
type Exchange struct {
	Node     string
	Request  string
	Response string // or why there is none
}

// transcript collects the exchanges of the calls that are made with a context. A nil transcript collects nothing.
type transcript struct {
	mu        sync.Mutex // a call that has been abandoned may still add to it
	exchanges []Exchange
}

type transcriptKey struct{}

// Transcribe runs calls, and returns what the templates have sent with the context that calls receives.
func Transcribe(ctx context.Context, calls func(context.Context)) []Exchange {
	t := new(transcript)
	calls(context.WithValue(ctx, transcriptKey{}, t))

	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.exchanges)
}

func withoutTranscript(ctx context.Context) context.Context {
	return context.WithValue(ctx, transcriptKey{}, (*transcript)(nil))
}

func transcriptIn(ctx context.Context) *transcript {
	t, _ := ctx.Value(transcriptKey{}).(*transcript)
	return t
}

// add leaves out an exchange that the transcript has already, as when a stale read is repeated.
func (t *transcript) add(e Exchange) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.Contains(t.exchanges, e) {
		t.exchanges = append(t.exchanges, e)
	}
}
