package nodes

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// giveUp ends a wait with its latest error. If a replica is behind, the event quotes what its log says about the replication.
func (c *Cluster) giveUp(ctx context.Context, progress *catchup.Progress) error {
	return progress.GiveUp(func(e harness.Event) {
		lag, _ := errors.AsType[catchup.Lag](progress.Latest())
		if n := c.Node(lag.Node); n != nil && lag.Complaint != nil {
			if complaint := n.logs.lastLogged(ctx, lag.Complaint); complaint != "" {
				e.Text += " (its log says: " + complaint + ")"
			}
		}
		c.env.Event(e)
	})
}

// lastLogged returns the last match of a pattern in the end of what the server has logged since it last started, or "".
func (l *nodeLogs) lastLogged(ctx context.Context, pattern *regexp.Regexp) string {
	n := l.node
	const searchedLines, maxLength = 100, 300
	// The wait is over, and the harness allows only one more second.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), reportWait)
	defer cancel()

	server := n.made()[0].id
	now, err := n.cluster.host.State(ctx, server)
	if err != nil {
		return ""
	}
	var log strings.Builder
	_ = n.cluster.copyLog(ctx, &log, server, now.Started, searchedLines) // the lag is reported without the quote then

	matches := pattern.FindAllString(printable(nodelog.WithoutColors(log.String())), -1)
	if len(matches) == 0 {
		return ""
	}
	return nodelog.Shorten(strings.Join(strings.Fields(matches[len(matches)-1]), " "), maxLength)
}
