package harness

import (
	"errors"
	"syscall"

	"github.com/capsize-dev/capsize/internal/remedy"
)

// ErrorKind classifies the error of a failed run, so that reports can give advice without parsing its text. It is empty for
// any other error.
type ErrorKind string

// The kinds of errors.
const (
	ErrorDiskFull ErrorKind = "disk-full" // the disk that holds the run directory is full
	ErrorRefused  ErrorKind = "refused"   // the error wraps [ErrRefused]
	ErrorWithLog  ErrorKind = "with-log"  // the error quotes a node's log, which shows the cause
)

// ErrorKindOf classifies the error of a run.
func ErrorKindOf(err error) ErrorKind {
	switch {
	case errors.Is(err, syscall.ENOSPC):
		return ErrorDiskFull
	case errors.Is(err, ErrRefused):
		return ErrorRefused
	case remedy.QuotesLog(err):
		return ErrorWithLog
	}
	return ""
}
