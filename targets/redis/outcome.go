package redis

import (
	"errors"
	"fmt"
	"strings"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
)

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
	noPrimary:    "the router had no primary to forward it to",
}

// errUnconfirmed is the error of a write that the primary has, but too few replicas. A failover may lose it.
var errUnconfirmed = errors.New("the primary applied the write, but too few replicas confirmed it")

// errReplica is the error of a read that was answered by a replica.
var errReplica = errors.New("the node is not a primary")

// outcome wraps harness.ErrNotApplied around an error if the command certainly had no effect.
func outcome(err error) error {
	if err == nil || errors.Is(err, harness.ErrNotApplied) {
		return err
	}
	if refused(err) {
		return fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
	}
	return fmt.Errorf("outcome unknown: %w", err)
}

func refused(err error) bool {
	var answer driver.Error
	if !errors.As(err, &answer) {
		return false
	}
	word, _, _ := strings.Cut(answer.Error(), " ")
	return refusals[word] != ""
}
