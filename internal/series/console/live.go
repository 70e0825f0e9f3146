package console

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/series/runner"
)

// foundText says what the check of one history has found until now.
func foundText(found bool) string {
	if found {
		return "found an anomaly"
	}
	return "no anomaly yet"
}

// LiveView shows progress. On a terminal it redraws a few lines, and what is written to it stands above them. Elsewhere it prints a
// line after ten seconds, and then ever more rarely. It reads no keys, so that Ctrl-C still sends a signal.
type LiveView struct {
	mu       sync.Mutex
	w        io.Writer
	terminal bool
	width    func() int
	height   int      // 0 if it is unknown
	header   []string // stands above the progress, if there is room
	shown    []string // on the terminal at the moment
	due      time.Time
	pause    time.Duration // until the next line, if there is no terminal
}

const (
	firstLine  = 10 * time.Second
	rarestLine = 5 * time.Minute // some CI services end a job that says nothing for ten minutes
	redrawn    = 100 * time.Millisecond
)

// NewLiveView returns a view that writes to Stderr.
func (c *Console) NewLiveView() *LiveView {
	w := c.Stderr
	v := &LiveView{w: w, terminal: IsTerminal(w) && c.Styled(w), height: height(w), header: c.summary}
	v.width = func() int { return Width(w) }
	if !v.terminal {
		v.due, v.pause = time.Now().Add(firstLine), firstLine
	}
	return v
}

// Show replaces what is shown, unless that was done a moment ago.
func (v *LiveView) Show(p runner.Progress) {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch now := time.Now(); {
	case now.Before(v.due):
	case v.terminal:
		v.due = now.Add(redrawn)
		p.Earlier = slices.Concat(v.header, p.Earlier)
		lines := linesOf(p, v.width())
		if v.height > 1 { // lines that have scrolled off could not be erased
			lines = lines[max(len(lines)-(v.height-1), 0):]
		}
		_, _ = v.redraw("", lines)
	default:
		v.pause = min(2*v.pause, rarestLine)
		v.due = now.Add(v.pause)
		fmt.Fprintln(v.w, strings.Join(append([]string{"  " + p.String()}, p.Activities...), "\n    "))
	}
}

// linesOf returns what a terminal shows. None wraps, or else it could not be erased.
func linesOf(p runner.Progress, width int) []string {
	lines := append(slices.Clone(p.Earlier), "  "+busyStyle.Styled("▸")+" "+Shorten(p.String(), width))
	if p.Share > 0 {
		lines = append(lines, "    "+bar(p.Share, min(width-5, 60)))
	}
	for _, line := range slices.Concat(p.Activities, p.Details) {
		lines = append(lines, "    "+line)
	}
	for i := range lines {
		lines[i] = ansi.Truncate(lines[i], width-1, "…")
	}
	return lines
}

// redraw erases what is shown, prints a text that stays, and shows other lines below it. The cursor stays in the last of them.
func (v *LiveView) redraw(text string, lines []string) (int, error) {
	erase := ""
	if len(v.shown) > 0 {
		erase = "\r" + strings.Repeat(ansi.CUU1, len(v.shown)-1) + ansi.EraseScreenBelow
	}
	v.shown = lines
	return io.WriteString(v.w, erase+text+strings.Join(lines, "\n"))
}

// Write prints whole lines above what is shown.
func (v *LiveView) Write(text []byte) (int, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, err := v.redraw(string(text), v.shown)
	return len(text), err
}

// Clear removes what is shown from the terminal.
func (v *LiveView) Clear() {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, _ = v.redraw("", nil)
}

// Follow shows each second what now returns, until stop is called.
func (v *LiveView) Follow(now func() runner.Progress) (stop func()) {
	following, cancel := context.WithCancel(context.Background())
	var shows sync.WaitGroup
	shows.Go(func() {
		defer v.Clear()
		for harness.Wait(following, time.Second) {
			v.Show(now())
		}
	})
	return func() {
		cancel()
		shows.Wait()
	}
}

var (
	okStyle    = ansi.Style{}.ForegroundColor(ansi.Green)
	busyStyle  = ansi.Style{}.ForegroundColor(ansi.Blue)
	faultStyle = ansi.Style{}.ForegroundColor(ansi.Yellow)
	faintStyle = ansi.Style{}.Faint()
)

func bar(share float64, width int) string {
	full := min(max(int(share*float64(width)), 0), width)
	return strings.Repeat("█", full) + strings.Repeat("░", width-full)
}
