package mongodb

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/topology"

	"github.com/capsize-dev/capsize/harness"
)

// errorCode is the number of one of the server's errors.
type errorCode int

const (
	unauthorized         errorCode = 13
	authenticationFailed errorCode = 18
	alreadyInitialized   errorCode = 23
	namespaceExists      errorCode = 48
	invalidConfiguration errorCode = 93
	writeConflict        errorCode = 112
	notWritablePrimary   errorCode = 10107
)

func hasCode(err error, codes ...errorCode) bool {
	response, isResponse := errors.AsType[mongo.ServerError](err)
	return isResponse && slices.ContainsFunc(codes, func(code errorCode) bool { return response.HasErrorCode(int(code)) })
}

// ignore returns nil for an error with one of the codes.
func ignore(err error, codes ...errorCode) error {
	if hasCode(err, codes...) {
		return nil
	}
	return err
}

func isRejection(err error) bool { return hasCode(err, unauthorized, authenticationFailed) }

// isNotPrimary reports whether a member has refused a command before it began. With a write concern error, it has applied the command.
func isNotPrimary(err error) bool {
	response, isResponse := errors.AsType[mongo.CommandError](err)
	return isResponse && response.Code == int32(notWritablePrimary) && response.Raw.Lookup("writeConcernError").IsZero()
}

// driverError is an error of the driver with a shorter text. It hides the harness.ErrNotApplied of a failed connection attempt, which may
// have followed an attempt that took effect.
type driverError struct {
	text  string
	cause error
}

func (e driverError) Error() string { return e.text }

// Is matches only a timeout.
func (e driverError) Is(target error) bool {
	return target == context.DeadlineExceeded && errors.Is(e.cause, target)
}

// As finds the server's response.
func (e driverError) As(target any) bool {
	_, wantsResponse := target.(*mongo.ServerError)
	return wantsResponse && errors.As(e.cause, target)
}

// connectionDetails matches the number of a connection, and the ports that follow a timeout. They would keep equal errors from being
// counted together.
var connectionDetails = regexp.MustCompile(`\[-\d+\]|: client timed out .*`)

// indeterminate returns a [driverError], or nil for nil.
func indeterminate(err error) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	if selection, isSelection := errors.AsType[topology.ServerSelectionError](err); isSelection {
		text = describeSelection(selection)
	}
	text = strings.ReplaceAll(text, harness.ErrNotApplied.Error()+": ", "")
	return driverError{text: connectionDetails.ReplaceAllString(text, ""), cause: err}
}

// describeSelection replaces the driver's dump of its topology.
func describeSelection(err topology.ServerSelectionError) string {
	servers := err.Desc.Servers
	switch {
	case len(servers) != 1:
		return "the driver found no primary, or no member that fits its read preference"
	case servers[0].LastError != nil:
		return servers[0].LastError.Error()
	}
	return fmt.Sprintf("%s does not respond, or is not the primary", servers[0].Addr)
}
