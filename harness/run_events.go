package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// eventLog writes events.jsonl, a line for each event as it happens. It may be used by several goroutines.
type eventLog struct {
	mu     sync.Mutex
	file   *os.File
	origin time.Time // zero until the load starts
	early  []Event   // those before origin, with their time since opened
	opened time.Time
	told   map[string]string // by node: the Log of its events
	err    error             // the first one of the file
}

func newEventLog(path string) (*eventLog, error) {
	file, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	return &eventLog{file: file, opened: time.Now(), told: map[string]string{}}, nil
}

// add records an event that happens now. It does nothing once the log is closed.
func (l *eventLog) add(e Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.told[e.Node] += e.Log
	if l.origin.IsZero() {
		e.At = time.Since(l.opened)
		l.early = append(l.early, e)
		return
	}
	e.At = time.Since(l.origin)
	l.write(e)
}

// begin sets time 0.
func (l *eventLog) begin(origin time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.origin = origin
	for _, e := range l.early {
		e.At -= origin.Sub(l.opened)
		l.write(e)
	}
	l.early = nil
}

func (l *eventLog) write(e Event) {
	if l.file == nil {
		return
	}
	line, err := json.Marshal(e)
	if err == nil {
		_, err = l.file.Write(append(line, '\n'))
	}
	if l.err == nil {
		l.err = err
	}
}

// close ends the record, and returns the first error.
func (l *eventLog) close() error {
	if l.origin.IsZero() {
		l.begin(time.Now())
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	err := errors.Join(l.err, l.file.Close())
	l.file = nil
	return wrap("write the events", err)
}

// quotedLogs returns what the events of a node have quoted from its log.
func (l *eventLog) quotedLogs(node string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.told[node]
}

// logSearchTimeout is how long the search of the nodes' logs may take at the end of a run.
const logSearchTimeout = 8 * time.Second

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
		r.searchBetweenFaults(ctx, node)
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

// transcriber is a cluster that knows when its nodes wrote each of their newest lines.
type transcriber interface {
	Transcript(ctx context.Context, node string) (nodelog.Transcript, error)
}

// searchBetweenFaults records the failures that a node has logged while no fault took away its disk or its memory. A
// failure that only the search of the whole log finds has no time, so any earlier fault of that kind excuses it.
func (r *run) searchBetweenFaults(ctx context.Context, node string) {
	cluster, hasTimes := r.cluster.(transcriber)
	if !hasTimes || r.lanes == nil {
		return
	}
	strikes := r.lanes.snapshot()
	starves := func(s history.Strike) bool { return s.MayEnd && slices.Contains(s.Nodes, node) }
	if !slices.ContainsFunc(strikes, starves) {
		return
	}
	// the other search reports an error
	log, _ := contain.Call(ctx, 0, func(ctx context.Context) (nodelog.Transcript, error) {
		return cluster.Transcript(ctx, node)
	})

	known := r.events.quotedLogs(node)
	isIgnored := func(header string) bool {
		return strings.Contains(known, nodelog.Redact(quoted([]string{header}), r.secrets.Redact))
	}
	isSpared := func(at time.Time) bool { return !facts.WasStarved(node, at.Sub(r.info.Origin), strikes) }
	for failure, at := range log.Failures(isSpared) {
		if !isIgnored(failure.Lines[0]) {
			r.event(Event{Kind: NodeLogged, Node: node, Log: quoted(failure.Excerpt()), Written: at.Sub(r.info.Origin)})
		}
	}
}

// failuresInLog returns the different failures in a node's log that no event has quoted yet.
func (r *run) failuresInLog(ctx context.Context, node string) ([]string, error) {
	log, err := r.openLog(ctx, node)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()

	known := r.events.quotedLogs(node)
	scanner := nodelog.Scanner{Ignore: func(line string) bool {
		return strings.Contains(known, nodelog.Redact(quoted([]string{line}), r.secrets.Redact))
	}}
	_, err = io.Copy(&scanner, log)

	var found []string
	for _, failure := range scanner.Failures() {
		text := quoted(failure.Excerpt())
		isSame := func(other string) bool { return crash.Describe(other, "") == crash.Describe(text, "") }
		if !slices.ContainsFunc(found, isSame) {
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

// quoteSubstitutes returns an observer that adds a note about the first value that a client replaced with a number.
func (r *run) quoteSubstitutes() padding.SubstituteObserver {
	var first sync.Once
	return func(text string, number int64) {
		first.Do(func() {
			note := fmt.Sprintf("a server returned the corrupt value %.200q; the history has %d in place of such values",
				r.secrets.Redact(text), number)
			r.events.add(Event{Kind: Noticed, Text: note})
		})
	}
}

// endOfLog returns the part of a node's log that is most likely to say why it does not work, or "".
func (r *run) endOfLog(ctx context.Context, node string) string {
	logs, hasLogs := r.cluster.(Logs)
	if !hasLogs {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, logSearchTimeout)
	defer cancel()
	log, _ := contain.Call(ctx, callGrace, func(ctx context.Context) (string, error) { return readEnd(logs.Logs(ctx, node)) })
	return nodelog.Redact(Excerpt(log), r.secrets.Redact)
}

// readEnd reads and closes a log, of which it keeps only the end.
func readEnd(log io.ReadCloser, err error) (string, error) {
	if err != nil {
		return "", err
	}
	defer func() { _ = log.Close() }()

	const keptBytes = 16 << 10
	var end []byte
	for chunk := make([]byte, keptBytes); err == nil; {
		var n int
		n, err = log.Read(chunk)
		end = append(end[max(0, len(end)-keptBytes):], chunk[:n]...)
	}
	return string(end), nil
}
