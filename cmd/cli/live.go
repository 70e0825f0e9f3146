package cli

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
)

// progress is how far something has come that may take long: a run, a check, or many runs.
type progress struct {
	done, found, left string   // each may be ""
	share             float64  // of the work that is done; 0 if that is not known
	activities        []string // what each run in progress is doing, also without a terminal
	details           []string // further lines for a terminal
}

func (p progress) String() string {
	return strings.Join(slices.DeleteFunc([]string{p.done, p.found, p.left}, func(s string) bool { return s == "" }), " · ")
}

// foundText says what the check of one history has found until now.
func foundText(found bool) string {
	if found {
		return "found an anomaly"
	}
	return "no anomaly yet"
}

func timeLeft(left time.Duration) string {
	return harness.HowLong(max(left, 0).Round(time.Second)) + " left"
}

// liveView shows progress. On a terminal it redraws a few lines, and what is written to it stands above them. Elsewhere it prints a
// line after ten seconds, and then ever more rarely. It reads no keys, so that Ctrl-C still sends a signal.
type liveView struct {
	mu       sync.Mutex
	w        io.Writer
	terminal bool
	width    func() int
	shown    []string // on the terminal at the moment
	due      time.Time
	pause    time.Duration // until the next line, if there is no terminal
}

const (
	firstLine  = 10 * time.Second
	rarestLine = 5 * time.Minute // some CI services end a job that says nothing for ten minutes
	redrawn    = 100 * time.Millisecond
)

func (c *console) newLiveView() *liveView {
	w := c.stderr
	v := &liveView{w: w, terminal: isTerminal(w) && c.styled(w), width: func() int { return width(w) }}
	if !v.terminal {
		v.due, v.pause = time.Now().Add(firstLine), firstLine
	}
	return v
}

// Show replaces what is shown, unless that was done a moment ago.
func (v *liveView) Show(p progress) {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch now := time.Now(); {
	case now.Before(v.due):
	case v.terminal:
		v.due = now.Add(redrawn)
		_, _ = v.redraw("", p.lines(v.width()))
	default:
		v.pause = min(2*v.pause, rarestLine)
		v.due = now.Add(v.pause)
		fmt.Fprintln(v.w, strings.Join(append([]string{"  " + p.String()}, p.activities...), "\n    "))
	}
}

// lines returns what a terminal shows. None wraps, or else it could not be erased.
func (p progress) lines(width int) []string {
	lines := []string{"  " + busyStyle.Styled("▸") + " " + shorten(p.String(), width)}
	if p.share > 0 {
		lines = append(lines, "    "+bar(p.share, min(width-5, 60)))
	}
	for _, line := range slices.Concat(p.activities, p.details) {
		lines = append(lines, "    "+line)
	}
	for i := range lines {
		lines[i] = ansi.Truncate(lines[i], width-1, "…")
	}
	return lines
}

// redraw erases what is shown, prints a text that stays, and shows other lines below it. The cursor stays in the last of them.
func (v *liveView) redraw(text string, lines []string) (int, error) {
	erase := ""
	if len(v.shown) > 0 {
		erase = "\r" + strings.Repeat(ansi.CUU1, len(v.shown)-1) + ansi.EraseScreenBelow
	}
	v.shown = lines
	return io.WriteString(v.w, erase+text+strings.Join(lines, "\n"))
}

// Write prints whole lines above what is shown.
func (v *liveView) Write(text []byte) (int, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, err := v.redraw(string(text), v.shown)
	return len(text), err
}

// Clear removes what is shown from the terminal.
func (v *liveView) Clear() {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, _ = v.redraw("", nil)
}

// follow shows each second what now returns, until stop is called.
func (v *liveView) follow(now func() progress) (stop func()) {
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
