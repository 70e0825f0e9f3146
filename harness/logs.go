package harness

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/capsize-dev/capsize/harness/internal/contain"
	"github.com/capsize-dev/capsize/internal/nodelog"
)

// logSearchTimeout is how long the search of the nodes' logs may take at the end of a run.
const logSearchTimeout = 8 * time.Second

// How much of a log an event quotes at most.
const (
	tailLines = 10
	lineBytes = 300
)

// logSummarizer is a cluster that searches the logs of its nodes while they are written. The summary of a node has the
// failures in its log, and is small however much the node wrote.
type logSummarizer interface {
	LogSummary(ctx context.Context, node string) (string, error)
}

// searchLogs records the nodes whose log has a panic, a failed assertion or a data race that no crash explains, and those
// whose log could not be searched to its end.
func (r *run) searchLogs() {
	if _, ok := r.cluster.(Logs); !ok || r.lost.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), logSearchTimeout)
	defer cancel()

	_ = AtOnce(len(r.nodes), func(i int) error {
		node := r.nodes[i].Name()
		failures, err := contain.Call(ctx, 0, func(ctx context.Context) ([]string, error) { return r.failuresInLog(ctx, node) })
		for _, failure := range failures {
			r.event(Event{Kind: NodeLogged, Node: node, Log: failure})
		}
		if err != nil {
			r.event(Event{Kind: LogUnread, Node: node, Text: err.Error()})
		}
		return nil
	})
}

// failuresInLog returns the first failure in a node's log that no event has quoted yet. If a fault could excuse that one,
// it also returns the first that no fault excuses.
func (r *run) failuresInLog(ctx context.Context, node string) ([]string, error) {
	log, err := r.openLog(ctx, node)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()

	known := r.events.quotedLogs(node)
	scanner := nodelog.Scanner{Ignore: func(line string) bool {
		return strings.Contains(known, r.secrets.Redact(quoted([]string{line})))
	}}
	_, err = io.Copy(&scanner, log)

	var found []string
	for _, failure := range scanner.Failures() {
		text := quoted(failure.Lines)
		if len(found) == 0 || nodelog.Unsound(text) && !slices.ContainsFunc(found, nodelog.Unsound) {
			found = append(found, text)
		}
	}
	return found, err
}

func (r *run) openLog(ctx context.Context, node string) (io.ReadCloser, error) {
	if cluster, ok := r.cluster.(logSummarizer); ok {
		summary, err := cluster.LogSummary(ctx, node)
		return io.NopCloser(strings.NewReader(summary)), err
	}
	return r.cluster.(Logs).Logs(ctx, node)
}

// unreadLogs describes the logs that could not be searched for failures, or returns "".
func unreadLogs(events []Event) string {
	var all []string
	for _, e := range events {
		if e.Kind == LogUnread {
			all = append(all, fmt.Sprintf("%s (%s)", e.Node, e.Text))
		}
	}
	return Listed(all, 1)
}

// Excerpt returns the part of a node's log that says why its process ended: a panic, a failed assertion or a data race
// with its stack, or else the last lines.
func Excerpt(log string) string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	if i := slices.IndexFunc(lines, isTrouble); i >= 0 {
		return quoted(lines[i:min(len(lines), i+nodelog.StackLines)])
	}
	return quoted(lines[max(0, len(lines)-tailLines):])
}

func isTrouble(line string) bool { return nodelog.Marker(line) != "" }

// quoted joins lines, without the control characters that a terminal would obey.
func quoted(lines []string) string {
	short := make([]string, len(lines))
	for i, line := range lines {
		short[i] = strings.ToValidUTF8(nodelog.Shorten(line, lineBytes), "")
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, strings.Join(short, "\n"))
}
