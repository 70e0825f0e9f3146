package containerstest

import (
	"errors"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// ErrAny is the wanted error if the outcome of the call is indeterminate, whatever the error.
var ErrAny = errors.New("unknown")

// Outcome compares the error of a call with the wanted one: nil, [ErrAny], or an error that it must wrap. Both must
// also agree on harness.ErrNotApplied and harness.ErrConditionFailed.
func Outcome(t testing.TB, err, want error) {
	t.Helper()
	says := func(what error) bool { return errors.Is(err, what) == errors.Is(want, what) }
	same := errors.Is(err, want) && says(harness.ErrNotApplied) && says(harness.ErrConditionFailed)
	switch {
	case want == nil && err != nil:
		t.Errorf("got %v, want no error", err)
	case want == ErrAny && (err == nil || errors.Is(err, harness.ErrNotApplied)):
		t.Errorf("got %v, want an indeterminate error", err)
	case want != nil && want != ErrAny && !same:
		t.Errorf("got %v, want %v", err, want)
	}
}
