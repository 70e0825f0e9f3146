package resp

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
)

// Error is an error reply, in the server's words.
type Error = driver.Error

// NoPrimary is the first word of the error with which a router responds while it reaches no primary.
const NoPrimary = "NOPRIMARY"

// refusals lists the errors with which Redis rejects a command before it executes it, by their first word, with the
// reason. Every other error may come from a command that was partly executed.
var refusals = map[string]string{
	"READONLY":   "a replica rejects every write before it executes it",
	"NOREPLICAS": "min-replicas-to-write is checked before a write is executed",
	"MASTERDOWN": "a replica without its primary is configured not to serve stale data",
	"LOADING":    "the server is still loading its files and executes nothing",
	"MISCONF":    "the server could not save its files, and now rejects writes before it executes them",
	"OOM":        "the server checks its memory limit before it executes a write",
	"BUSY":       "a script is running, and nothing else is executed",
	NoPrimary:    "the router had no primary to forward it to",
}

// clusterRefusals lists the errors of Redis Cluster, which looks up the owner of a command's keys before it executes the command.
var clusterRefusals = map[string]string{
	"MOVED":       "another node owns the key",
	"ASK":         "the key has migrated to another node",
	"TRYAGAIN":    "only some of the keys have migrated",
	"CROSSSLOT":   "the keys are in different slots",
	"CLUSTERDOWN": "the node cannot reach a majority, or a slot has no owner",
}

// unsupported matches how servers reject a command that they lack, or that the user may not run. It is anchored, because the error of
// a script that fails halfway may quote such words.
var unsupported = regexp.MustCompile(`(?i)^NOPERM |^((ERR|Error):? )?((unknown|unsupported) (sub)?command\b|command (\S+ ){1,3}not supported)`)

// outcome wraps harness.ErrNotApplied around an error if the command certainly had no effect.
func outcome(err error) error {
	switch {
	case err == nil || errors.Is(err, harness.ErrNotApplied):
		return err
	case isUnsupported(err):
		return harness.NotApplied(fmt.Errorf("%w: %w", harness.ErrUnsupported, err))
	case Refused(err):
		return harness.NotApplied(err)
	}
	return harness.IndeterminateError(err)
}

// Refused reports whether err is a reply with which a server declined to execute a command that it has.
func Refused(err error) bool {
	code := codeOf(err)
	return refusals[code] != "" || clusterRefusals[code] != ""
}

func isUnsupported(err error) bool { return unsupported.MatchString(textOf(err)) }

// textOf returns the error reply in err, or "" if there is none.
func textOf(err error) string {
	var reply Error
	errors.As(err, &reply)
	return string(reply)
}

// codeOf returns the first word of the error reply in err.
func codeOf(err error) string {
	code, _, _ := strings.Cut(textOf(err), " ")
	return code
}
