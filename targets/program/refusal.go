package program

import (
	"errors"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
)

// explainRefusal gives the error of a project the advice of a datastore's family, if the error quotes one of that family's refusals to
// start. The advice replaces any other, which was given without knowing the cause. All families are tried, because a server that exits
// cannot be recognized, and may not be the one to which the clients connect.
func explainRefusal(err error) error {
	failure, quotesLog := errors.AsType[interface {
		error
		startupFailure
	}](err)
	if !quotesLog {
		return err
	}

	for _, protocol := range builtin.Protocols() {
		for _, refusal := range protocol.Family.Refusals {
			if strings.Contains(failure.Log(), refusal.Log) {
				return advice.Error{Err: withoutAdvice(err)}.Try(refusal.Advice)
			}
		}
	}
	return err
}

func withoutAdvice(err error) error {
	if advised, hasAdvice := errors.AsType[advice.Error](err); hasAdvice {
		return withoutAdvice(advised.Err)
	}
	return err
}
