package nodes

import (
	"context"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// quotedFailures remembers what the events of each node have quoted from its log.
type quotedFailures struct {
	mu     sync.Mutex
	byNode map[string][]string
}

// observe returns a function that remembers the excerpt of an event, and passes the event on.
func (q *quotedFailures) observe(report func(harness.Event)) func(harness.Event) {
	q.byNode = map[string][]string{}
	return func(e harness.Event) {
		if e.Log != "" {
			q.mu.Lock()
			q.byNode[e.Node] = append(q.byNode[e.Node], e.Log)
			q.mu.Unlock()
		}
		report(e)
	}
}

// has reports whether an event has quoted a failure, or another occurrence of it.
func (q *quotedFailures) has(node, excerpt string) bool {
	header, _, _ := strings.Cut(excerpt, "\n")
	description := crash.Describe(excerpt, "")

	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.ContainsFunc(q.byNode[node], func(quoted string) bool {
		return strings.Contains(quoted, header) || crash.Describe(quoted, "") == description
	})
}

// reportEarlierFailures reports the failures in the node's log, before the first fault that takes away its disk or its memory. Such a fault
// excuses what is found later, because a log does not say when a line was written.
func (l *nodeLogs) reportEarlierFailures(ctx context.Context) {
	n := l.node
	if l.searched.Swap(true) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	summary, _ := l.summarize(ctx) // the search at the end of the run reports an unreadable log

	var scanner nodelog.Scanner
	_, _ = io.WriteString(&scanner, summary)
	failures := scanner.Failures()
	if len(failures) == 0 {
		return
	}
	// The watcher may be about to report the failure as a crash, which other rules judge.
	if now, err := n.ProcessState(ctx); err != nil || now.ByItself {
		return
	}

	for _, failure := range failures {
		if excerpt := harness.Excerpt(failure.Text()); !n.cluster.quoted.has(n.name, excerpt) {
			n.cluster.env.Event(harness.Event{Kind: harness.NodeLogged, Node: n.name, Log: excerpt})
		}
	}
}
