package maelstrom

import (
	"cmp"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
)

// The error codes that capsize sends, or that mean more to it than a failure.
const (
	NotSupported       = 10
	MalformedRequest   = 12
	KeyDoesNotExist    = 20
	PreconditionFailed = 22
)

// codes has the error codes that Maelstrom defines. meaning is nil for those that leave the outcome open, as all other codes do.
var codes = map[int]struct {
	name    string
	meaning error
}{
	0:                  {"timeout", nil},
	1:                  {"node-not-found", harness.ErrNotApplied},
	NotSupported:       {"not-supported", harness.NotApplied(harness.ErrUnsupported)},
	11:                 {"temporarily-unavailable", harness.ErrNotApplied},
	MalformedRequest:   {"malformed-request", harness.ErrNotApplied},
	13:                 {"crash", nil},
	14:                 {"abort", harness.ErrNotApplied},
	KeyDoesNotExist:    {"key-does-not-exist", harness.ErrNotApplied},
	21:                 {"key-already-exists", harness.ErrNotApplied},
	PreconditionFailed: {"precondition-failed", harness.ErrNotApplied},
	30:                 {"txn-conflict", harness.ErrAborted},
}

// Error is an error response. It wraps harness.ErrNotApplied if its code is definite.
type Error struct {
	Code int    `json:"code"`
	Text string `json:"text"`
}

func (e Error) Error() string {
	text := fmt.Sprintf("error %d (%s)", e.Code, cmp.Or(codes[e.Code].name, "custom"))
	if e.Text != "" {
		text += ": " + e.Text
	}
	return text
}

func (e Error) Unwrap() error { return codes[e.Code].meaning }

func (e Error) body() Body { return Body{"type": "error", "code": e.Code, "text": e.Text} }
