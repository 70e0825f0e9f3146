package nodes

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// tailLines is how many lines of a log an error message quotes.
const tailLines = 15

const noLog = "  (the log is empty)"

// quotedLog is the end of one or more logs, formatted for an error message.
type quotedLog struct {
	text     string
	hasLines bool // false if the text only says that the logs are empty or unreadable
}

// copyLog is Host.CopyLog without the secrets.
func (c *Cluster) copyLog(ctx context.Context, to io.Writer, id string, since time.Time, tail int) error {
	if c.spec.Redact == nil {
		return c.host.CopyLog(ctx, to, id, since, tail)
	}
	var text strings.Builder
	err := c.host.CopyLog(ctx, &text, id, since, tail)
	_, failed := io.WriteString(to, c.spec.Redact(text.String()))
	return errors.Join(err, failed)
}

// logSummarizer is a host that searches logs while they are written.
type logSummarizer interface {
	// SummarizeLog returns the failures and the last lines of what Host.CopyLog copies.
	SummarizeLog(ctx context.Context, id string, since time.Time) (string, error)
}

// summarizeLog returns the failures and the last lines that a process wrote since then, without the secrets.
func (c *Cluster) summarizeLog(ctx context.Context, id string, since time.Time) (summary string, err error) {
	if host, ok := c.host.(logSummarizer); ok {
		summary, err = host.SummarizeLog(ctx, id, since)
	} else {
		var log nodelog.Log
		err = c.host.CopyLog(ctx, &log, id, since, 0)
		summary = log.Summary(0)
	}
	return nodelog.Redact(summary, c.redact), err
}

// LogSummary returns the failures and the last lines in the logs of a node's processes, including those from before a wipe.
// Unlike [Cluster.Logs] it is small, however much the node wrote. It leaves out the router and a user's clients, whose
// failures are not the server's.
func (d *deployment) LogSummary(ctx context.Context, node string) (string, error) {
	n := named(d.allNodes, node)
	if n == nil {
		return "", fmt.Errorf("cannot read the logs of %s: no such node", node)
	}
	// A crash that is being reported comes first, or its panic would be taken for a failure of a running process.
	d.reporting.Lock()
	defer d.reporting.Unlock()
	return n.logs.summarize(ctx)
}

// Transcript returns the newest lines that a node's processes have written, with their times.
func (d *deployment) Transcript(ctx context.Context, node string) (log nodelog.Transcript, err error) {
	n := named(d.allNodes, node)
	for _, p := range n.made() {
		if !p.helper {
			err = cmp.Or(err, n.cluster.host.CopyLog(ctx, &log, p.id, time.Time{}, 0))
		}
	}
	return log.Redacted(n.cluster.redact), err
}

// nodeLogs reads and saves the logs of a node's processes.
type nodeLogs struct {
	node     *Node
	searched atomic.Bool // see reportEarlierFailures

	mu sync.Mutex // guards what follows
	// The summary of the logs of the processes that wipes have removed, and why it is incomplete.
	wipedLogs    string
	wipedLogsErr error
}

func (l *nodeLogs) summarize(ctx context.Context) (string, error) {
	n := l.node
	l.mu.Lock()
	all, failed := l.wipedLogs, l.wipedLogsErr
	l.mu.Unlock()

	for _, p := range n.made() {
		if p.helper {
			continue
		}
		summary, err := n.cluster.summarizeLog(ctx, p.id, time.Time{})
		all += summary + "\n"
		failed = cmp.Or(failed, err)
	}
	return all, failed
}

// keep saves the logs of processes that are about to be removed, and keeps their summary.
func (l *nodeLogs) keep(ctx context.Context) {
	summary, err := l.summarize(ctx)
	l.mu.Lock()
	l.wipedLogs, l.wipedLogsErr = summary, err
	l.mu.Unlock()
	l.save(ctx)
}

// logTail returns the last lines of a process's log, indented for an error message.
func (c *Cluster) logTail(ctx context.Context, id string) quotedLog {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), askLimit)
	defer cancel()
	var text bytes.Buffer
	if err := c.copyLog(ctx, &text, id, time.Time{}, nodelog.TraceLines); err != nil {
		return quotedLog{text: "  (cannot read the log: " + err.Error() + ")"}
	}
	return quoteTail(text.String())
}

// quoteTail indents the last lines of a log for an error message.
func quoteTail(log string) quotedLog {
	return quoteLog(strings.Join(tailOf(log, tailLines), "\n"))
}

func tailOf(log string, lines int) []string {
	return nodelog.Tail(strings.Split(strings.TrimSuffix(printable(log), "\n"), "\n"), lines)
}

// exitMessage returns the message of a failure in a log, or else the complaint that precedes a usage text, or else "".
func exitMessage(log string) string {
	var message, previous string
	lines := strings.Split(log, "\n")
	for i, line := range lines {
		line = strings.TrimRight(line, " ")
		if nodelog.Marker(line) != "" {
			return nodelog.Shorten(crash.PanicMessage(lines[i:]), maxComplaint)
		}
		isUsage := strings.HasPrefix(strings.ToLower(line), "usage")
		if message == "" && isUsage && complaint.MatchString(previous) {
			message = nodelog.Shorten(previous, maxComplaint)
		}
		previous = cmp.Or(line, previous)
	}
	return message
}

// nodeException matches an exception of Node.js with its first frame. Its stack and its properties follow.
var nodeException = regexp.MustCompile(`(?m)^(\w*Error\b.*)\n    at `)

// fatalLine returns the line near the end of a log that has the level fatal or an exception of Node.js, or "".
func fatalLine(log string) string {
	const nearEnd = 50 // lines, which leave room for a stack and a cleanup
	lines := tailOf(log, nearEnd)
	if from, to := nodelog.FatalLines(lines); from < to {
		return strings.TrimSpace(lines[from])
	}
	if found := nodeException.FindAllStringSubmatch(strings.Join(lines, "\n"), -1); found != nil {
		return found[len(found)-1][1]
	}
	return ""
}

// quoteLog indents a part of a log for an error message.
func quoteLog(text string) quotedLog {
	lines := strings.TrimSpace(printable(text))
	if lines == "" {
		return quotedLog{text: noLog}
	}
	return quotedLog{text: "  | " + strings.ReplaceAll(lines, "\n", "\n  | "), hasLines: true}
}

// printable removes colors and control characters, so that a log cannot send escape sequences to the terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, nodelog.WithoutColors(text))
}

// tails returns the last log lines of the processes of the node. Those of the server come last, where a short
// report still has them.
func (l *nodeLogs) tails(ctx context.Context) quotedLog {
	var all []string
	hasLines := false
	for i, p := range slices.Backward(l.node.made()) {
		switch tail := l.node.cluster.logTail(ctx, p.id); {
		case tail.text != noLog:
			all = append(all, fmt.Sprintf("  last lines of the %s log:\n%s", p.name, tail.text))
			hasLines = hasLines || tail.hasLines
		case i == 0: // an empty log is worth mentioning only for the server
			all = append(all, fmt.Sprintf("  (the %s log is empty)", p.name))
		}
	}
	return quotedLog{text: strings.Join(all, "\n"), hasLines: hasLines}
}

// saveLimit is how long saving the logs of one node may take.
const saveLimit = 10 * time.Second

// save appends the logs of the node's processes to files in the folder of the run, one for each process. Errors
// are only logged: a missing log is no reason to fail a run.
func (l *nodeLogs) save(ctx context.Context) {
	n := l.node
	if n.cluster.env.NodeDir == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, saveLimit)
	defer cancel()
	folder, err := n.cluster.env.NodeDir(n.name)
	if err != nil {
		n.cluster.env.Log.Warn("cannot save the node's logs", "node", n.name, "error", err)
		return
	}
	if err := n.saveSetup(folder); err != nil {
		n.cluster.env.Log.Warn("cannot save the node's configuration", "node", n.name, "error", err)
	}
	logs := n.made()
	if n.place.Sandbox != "" {
		logs = append(logs, process{name: "sandbox", id: n.place.Sandbox})
	}
	for _, p := range logs {
		if err := n.cluster.saveLog(ctx, filepath.Join(folder, p.name+".log"), p.id); err != nil {
			n.cluster.env.Log.Warn("cannot save a process's log", "node", n.name, "process", p.name, "error", err)
		}
	}
}

func (c *Cluster) saveLog(ctx context.Context, path, id string) error {
	var log nodelog.Transcript
	err := c.host.CopyLog(ctx, &log, id, time.Time{}, 0)
	log = log.Redacted(c.redact)
	if err != nil {
		_, _ = io.WriteString(&log, "\n[capsize could not save the rest of this log]\n")
	}
	return cmp.Or(err, appendTranscript(path, log))
}

// appendTranscript adds to a log, and to the file of its arrivals.
func appendTranscript(path string, log nodelog.Transcript) error {
	var size int64
	if earlier, err := os.Stat(path); err == nil {
		size = earlier.Size()
	}
	if err := appendFile(path, log.Text); err != nil || len(log.Arrivals) == 0 {
		return err
	}
	return appendFile(path+nodelog.TimesSuffix, log.FormatTimes(size))
}

func appendFile(path string, content []byte) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	return errors.Join(err, file.Close())
}

// Logs returns the logs of a node's processes, one after the other, since they were created.
func (d *deployment) Logs(ctx context.Context, node string) (io.ReadCloser, error) {
	n := named(d.allNodes, node)
	if n == nil {
		return nil, fmt.Errorf("cannot read the logs of %s: no such node", node)
	}
	var text bytes.Buffer
	for _, p := range n.made() {
		if err := n.cluster.copyLog(ctx, &text, p.id, time.Time{}, 0); err != nil {
			return nil, fmt.Errorf("cannot read the %s log of %s: %w", p.name, node, err)
		}
	}
	return io.NopCloser(&text), nil
}
