package cli

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// statusLine says how far something has come that may take long. On a terminal it is one line, which is rewritten.
// Elsewhere a line is printed after ten seconds, and then ever more rarely. What is written to it stands above the
// line.
type statusLine struct {
	mu       sync.Mutex
	w        io.Writer
	terminal bool
	width    int
	shown    string // on the terminal at the moment
	due      time.Time
	pause    time.Duration // until the next line, if there is no terminal
}

const (
	firstLine  = 10 * time.Second
	rarestLine = 5 * time.Minute // some CI services end a job that says nothing for ten minutes
	redrawn    = 100 * time.Millisecond
)

func (c *console) newStatusLine() *statusLine {
	l := &statusLine{w: c.stderr, terminal: isTerminal(c.stderr) && c.styled(c.stderr), width: width(c.stderr)}
	if !l.terminal {
		l.due, l.pause = time.Now().Add(firstLine), firstLine
	}
	return l
}

// Show replaces the line, unless that was done a moment ago.
func (l *statusLine) Show(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch now := time.Now(); {
	case now.Before(l.due):
	case l.terminal:
		l.due = now.Add(redrawn)
		l.shown = "  " + shorten(text, l.width-3)
		fmt.Fprint(l.w, clearLine+l.shown)
	default:
		l.pause = min(2*l.pause, rarestLine)
		l.due = now.Add(l.pause)
		fmt.Fprintln(l.w, "  "+text)
	}
}

const clearLine = "\r\x1b[K"

// Write prints whole lines above the line.
func (l *statusLine) Write(text []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.shown == "" {
		return l.w.Write(text)
	}
	_, err := fmt.Fprintf(l.w, "%s%s%s", clearLine, text, l.shown)
	return len(text), err
}

// Clear removes the line from the terminal.
func (l *statusLine) Clear() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.shown != "" {
		fmt.Fprint(l.w, clearLine)
		l.shown = ""
	}
}

// followCheck shows how far the check of some operations is, until stop is called. Keys differ too much to tell how long the
// others will take, so it says when the check gives up.
func (l *statusLine) followCheck(ctx context.Context, ops int, limit time.Duration) (_ context.Context, stop func()) {
	var done atomic.Value
	done.Store("judging " + harness.Counted(ops, "operation"))
	options, began := harness.CheckOptionsOf(ctx), time.Now()
	options.Progress = func(keys, of int) { done.Store(fmt.Sprintf("%d of %s checked", keys, harness.Counted(of, "key"))) }
	following, cancel := context.WithCancel(ctx)
	var shows sync.WaitGroup
	shows.Go(func() {
		defer l.Clear()
		for harness.Wait(following, time.Second) {
			text := done.Load().(string)
			if left := limit - time.Since(began); left > 0 {
				text += timeLeft(left) + " at most"
			}
			l.Show(text)
		}
	})
	return options.With(ctx), func() {
		cancel()
		shows.Wait()
	}
}

func timeLeft(left time.Duration) string {
	return " · " + harness.HowLong(max(left, 0).Round(time.Second)) + " left"
}

// soFar is what the runs of a command have shown until now, in all its batches.
type soFar struct {
	line              *statusLine
	began             time.Time
	last              time.Time // when a run ended
	runs, found, mute int       // found a violation, gave no verdict
}

// follow shows the progress of a batch until stop is called. What is written to a.stderr in between stands above it.
func (a *app) follow() (s *soFar, stop func()) {
	if a.soFar == nil {
		a.soFar = &soFar{line: a.newStatusLine(), began: time.Now()}
	}
	stderr := a.stderr
	a.stderr = a.soFar.line
	return a.soFar, func() {
		a.soFar.line.Clear()
		a.stderr = stderr
	}
}

func (s *soFar) add(e jobResult) {
	s.runs, s.last = s.runs+1, time.Now()
	switch {
	case e.results.Verdict == harness.Invalid:
		s.found++
	case !e.gaveVerdict():
		s.mute++
	}
}

func (s *soFar) show(ctx context.Context, o batchOptions) {
	parts := []string{s.text(o, time.Now())}
	if s.line.terminal && ctx.Err() == nil {
		parts = append(parts, "Ctrl-C keeps what there is")
	}
	s.line.Show(strings.Join(parts, " · "))
}

// text says how many runs were made, what they found, and how long the others will take.
func (s *soFar) text(o batchOptions, now time.Time) string {
	text := harness.Counted(s.runs, "run")
	if o.runs > 0 {
		text = fmt.Sprintf("%d of %s", s.runs, harness.Counted(o.runs, "run"))
	}
	if s.found > 0 {
		text += " · " + harness.Counted(s.found, "violation")
	}
	if s.mute > 0 {
		text += fmt.Sprintf(" · %d without verdict", s.mute)
	}
	left, known := time.Duration(0), false
	if o.runs > 0 && s.runs > 0 {
		all := s.last.Sub(s.began) / time.Duration(s.runs) * time.Duration(max(o.runs-s.runs, 0))
		left, known = max(all-now.Sub(s.last), 0), true
	}
	if !o.until.IsZero() {
		if limit := max(o.until.Sub(now), 0); !known || limit < left {
			left, known = limit, true
		}
	}
	if known {
		text += timeLeft(left)
	}
	return text
}
