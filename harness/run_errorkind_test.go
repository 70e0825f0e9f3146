package harness

import (
	"errors"
	"fmt"
	"syscall"
	"testing"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/secret"
)

type quotingError struct{ error }

func (quotingError) QuotesLog() bool { return true }

// Redaction hides the cause of an error from errors.As, but must not change its kind.
func TestErrorKindSurvivesRedaction(t *testing.T) {
	t.Setenv("PW", "swordfish")
	for want, cause := range map[record.ErrorKind]error{
		record.ErrorDiskFull: syscall.ENOSPC,
		record.ErrorRefused:  ErrRefused,
		record.ErrorWithLog:  quotingError{errors.New("n1 exited")},
		"":                   errors.New("n1 exited"),
	} {
		err := fmt.Errorf("log in with swordfish: %w", cause)
		for _, err := range []error{err, secret.New("PW").Error(err)} {
			if got := ErrorKindOf(err); got != want {
				t.Errorf("%v: kind %q, want %q", err, got, want)
			}
		}
	}
}
