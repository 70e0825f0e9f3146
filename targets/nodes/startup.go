package nodes

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// startupError matches the errors of a server that does not listen yet, or that says that it is starting. A port that Docker
// publishes accepts the connection and then closes it. Drivers flatten these errors, so only their text is left.
var startupError = regexp.MustCompile(`(?i)connection refused|connection reset|broken pipe|\bEOF\b|` +
	`\bstarting\b|\bloading\b|\binitiali[sz]ing\b|not yet accepting|in recovery mode`)

// startupWatch tells a server that is still starting from one that is up but does not serve, by its responses to readiness
// requests. A server counts as starting until it responds otherwise, because many open their port before they replay their log.
type startupWatch struct {
	up   bool
	last string // the first line of the last error other than a timeout
}

// observe records the outcome of a request. A timeout says nothing either way.
func (w *startupWatch) observe(err error, timedOut bool) {
	if err == nil || timedOut {
		return
	}
	w.last, _, _ = strings.Cut(printable(err.Error()), "\n")
	w.up = !startupError.MatchString(w.last)
}

// report records an event if the node is still starting, so that the run does not accuse it of failing to recover.
func (w *startupWatch) report(n *Node) {
	if !w.up {
		n.cluster.env.Event(harness.Event{Kind: harness.NodeStarting, Node: n.name, Text: cmp.Or(w.last, "no response")})
	}
}
