package investigate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Only a Go test has the target and the checker of the runs that it creates. The command line therefore starts the test's binary with a
// request in the flag RequestFlag, and the test serves it instead of running. The binary inherits the terminal, and writes JSON lines of
// the type update to the descriptor updatesFD.
const (
	RequestFlag = "capsize.investigate"
	updatesFD   = 3
)

// update is a line of progress, an answer, or the final result.
type update struct {
	Progress *string   `json:",omitempty"`
	Answer   *Answer   `json:",omitempty"`
	Response *Response `json:",omitempty"`

	Error                              string      `json:",omitempty"`
	ErrorParts                         remedy.Text `json:",omitempty"`
	Refused, NotIdentical, Interrupted bool        `json:",omitempty"` // what the error wraps
}

// ServeDelegated serves the request in the value of [RequestFlag], in a test binary that the command line has started. The subject's
// progress goes to the command line.
func ServeDelegated(ctx context.Context, flagValue string, s Subject) error {
	closeOnExec(updatesFD)
	updates := json.NewEncoder(os.NewFile(updatesFD, "updates"))
	var request Request
	if err := json.Unmarshal([]byte(flagValue), &request); err != nil {
		return fmt.Errorf("invalid -%s: the flag is only for the capsize command", RequestFlag)
	}

	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()

	// The run may have had variables from an earlier request, which the test does not set itself.
	s.Test.Env = slices.Concat(request.StoredEnv, s.Test.Env, request.Env)
	s.Progress = func(text string) { _ = updates.Encode(update{Progress: &text}) }
	s.Answer = func(a Answer) { _ = updates.Encode(update{Answer: &a}) }

	response, err := Serve(ctx, s, request)
	if err == nil {
		return updates.Encode(update{Response: &response})
	}
	return updates.Encode(update{
		Error: err.Error(), ErrorParts: remedy.Describe(err),
		Refused: errors.Is(err, harness.ErrRefused), NotIdentical: errors.Is(err, ErrNotIdentical), Interrupted: errors.Is(err, context.Canceled),
	})
}

// errNoResponse means that the test binary exited without serving the request.
var errNoResponse = errors.New("the test ended without replaying the run")

// readUpdates reads what [ServeDelegated] writes.
func readUpdates(r io.Reader, to Subject) (Response, error) {
	for updates := json.NewDecoder(r); ; {
		var u update
		switch err := updates.Decode(&u); {
		case err != nil:
			return Response{}, errNoResponse
		case u.Progress != nil:
			to.Progress(*u.Progress)
		case u.Answer != nil && to.Answer != nil:
			to.Answer(*u.Answer)
		case u.Answer != nil:
		case u.Response != nil:
			return *u.Response, nil
		case u.Refused:
			return Response{}, advice.Refuse("%s", remedy.Stored(u.Error, u.ErrorParts))
		case u.NotIdentical:
			return Response{}, relayedError{remedy.Stored(u.Error, u.ErrorParts), ErrNotIdentical}
		case u.Interrupted:
			return Response{}, context.Canceled
		default:
			return Response{}, remedy.Errorf("%s", remedy.Stored(u.Error, u.ErrorParts))
		}
	}
}

// relayedError is an error of the test binary. Its text already includes that of its cause.
type relayedError struct {
	text  remedy.Text
	cause error
}

func (e relayedError) Error() string      { return e.text.String() }
func (e relayedError) Parts() remedy.Text { return e.text }
func (e relayedError) Unwrap() error      { return e.cause }
