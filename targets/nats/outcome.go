package nats

import (
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
)

// codeTTLDisabled is the server's error for a message with a time to live in a stream that allows none.
const codeTTLDisabled jetstream.ErrorCode = 10166

// refusal is an error after which a published message certainly has no effect.
type refusal struct {
	err      error // matched with errors.Is, or else code is compared
	code     jetstream.ErrorCode
	mismatch bool // a condition of the put did not hold
	reason   string
}

// refusals returns all such errors. They repeat what the store says, and a history shows if that was not true. In
// 2.14.5 and 2.15.4 it is not always true of "wrong last sequence", with either code. For a moment after a partition
// heals, the old leader leads beside the new one. Both receive each message, and the client may get the old leader's
// refusal while the new leader stores the message. A checker reports that as an aborted read; see
// docs/evidence/nats-failover.md.
//
// Some errors are missing on purpose. The leader also returns "insufficient resources" and "store failed" if its own
// disk fails while the other replicas have stored the message. And the library also returns "connection closed" for a
// request that was already sent.
func refusals() []refusal {
	return []refusal{
		{err: jetstream.ErrNoStreamResponse, reason: "no responders: no subscriber received the message"},
		{code: jetstream.JSErrCodeStreamWrongLastSequence, mismatch: true,
			reason: "wrong last sequence: only the leader checks it, before the proposal"},
		{code: jetstream.JSErrCodeStreamWrongLastSequenceConstant, mismatch: true,
			reason: "wrong last sequence: another write of the key is in progress; checked before the proposal"},
	}
}

// withoutMismatch removes harness.ErrConditionFailed from the error of a compare-and-set that was refused because
// another write of the key is in progress. That write may still fail or take effect later, so the refusal says
// nothing about the value.
func withoutMismatch(err error) error {
	var answer *jetstream.APIError
	if errors.As(err, &answer) && answer.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequenceConstant {
		return fmt.Errorf("%w: %w", harness.ErrNotApplied, answer)
	}
	return err
}

// classify returns the error of a published message, wrapped according to its meaning.
func classify(err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, jetstream.ErrInvalidJSAck) {
		return fmt.Errorf("%w: %w", harness.ErrMalformed, err)
	}
	var answer *jetstream.APIError
	isAnswer := errors.As(err, &answer)
	for _, r := range refusals() {
		switch {
		case r.err != nil && errors.Is(err, r.err):
			return fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
		case r.err == nil && isAnswer && answer.ErrorCode == r.code && r.mismatch:
			return fmt.Errorf("%w: %w", harness.ErrConditionFailed, err)
		}
	}
	return harness.IndeterminateError(err)
}
