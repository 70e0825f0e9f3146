package clients

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/responses"
)

// reportResponses tells the harness what an application's responses to a call were like. err is the outcome of the call.
func (o *operation) reportResponses(ctx context.Context, call template.Call, err error) {
	if !o.IsApplication {
		return
	}
	if err != nil { // a poll may get 404 until the work is done
		responses.Report(ctx, responses.Summary{IsRejection: o.lastResponse.IsRejection() && !errors.Is(err, harness.ErrPending)})
		return
	}

	summary := responses.Summary{MatchedAtOnce: call.Waits() && !o.hasWaited}
	if call.IsNamed() { // the results of a datatype vary with its data, and have their own checker
		for i, t := range call.Requests() {
			words := o.previous[i].FormWords()
			if t.HasPick() {
				words = append(words, responses.MatchedWord)
			}
			summary.Form = summary.Form.Then(words)
		}
	}
	responses.Report(ctx, summary)
}
