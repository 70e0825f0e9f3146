package program

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// startupFailure is the error of a node whose process was started, but exited or never became ready.
type startupFailure interface {
	Unwrap() error // the exit, or the last error of a readiness request
	Log() string   // the last lines that the node's processes wrote
}

// remedy returns advice for the common reasons why a program does not serve in a node, or "" if the cause is unknown.
// It matches only text that the server or the operating system wrote.
func (t *target) remedy(err error, files named) string {
	var failure startupFailure
	if !errors.As(err, &failure) {
		return ""
	}
	var exit interface{ ExitCode() int }
	exited := errors.As(err, &exit)

	// The log and the response are searched separately. A healthy server may log "connection refused" about a peer,
	// and the response "404 Not Found" is not about a file.
	log := failure.Log()
	response := failure.Unwrap().Error()
	switch {
	case files.relative != "":
		return fmt.Sprintf("write {here}/%s instead of %s, because each node starts in its own empty directory",
			filepath.Clean(files.relative), files.relative)
	case t.source != nil && mentionsMissingCgo(log):
		return "the server needs cgo: use --runtime native with CGO_ENABLED=1, or select a pure Go implementation with -tags"
	case mentions(log, "read-only file system"):
		return "configure the server to store its files in {data}; a node can write only to {data} and /tmp"
	case t.speaksMaelstrom():
		return maelstromRemedy(err, log, exited)
	case exited && exit.ExitCode() == 0:
		return "run the server in the foreground, not as a daemon"
	case mentions(response, "connection refused"):
		return fmt.Sprintf("make the server listen on 0.0.0.0:%d, set its port with --port, or increase --start-timeout", t.access().Port)
	case t.canLogIn() && mentions(response, "auth", "wrongpass", "does not exist"):
		return "set the clients' credentials with --login USER:PASSWORD/DATABASE (each part is optional)"
	case mentions(log, "no such file", "not found"):
		return "if the missing file is in the host's /home, /root, /run or /tmp, share it with the nodes using --show PATH"
	}
	return ""
}

// canLogIn reports whether the clients of the plan use its login.
func (t *target) canLogIn() bool { return t.plan.Speaks != "etcd" && len(t.plan.Client) == 0 }

// mentions reports whether text contains one of the lower-case phrases, ignoring case.
func mentions(text string, phrases ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
}
