// Package console prints errors, notes and progress, on a terminal or in a log. A [Console] is the [runner.Display] of the command line.
package console

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Console is what the user sees, and how.
type Console struct {
	Stdout  io.Writer
	Stderr  io.Writer
	Color   string // auto, always, never
	Verbose bool
	Naming  remedy.Naming // nil unless the command uses a plan file

	// ErasesSummary makes a terminal show the routine lines of a project's summary only with the progress, so that a verdict has room.
	ErasesSummary bool

	summary []string // those lines
	soFar   *soFar   // what the batches of the command have shown; nil before the first
}

// PrintJSON prints one value as indented JSON.
func (c *Console) PrintJSON(v any) error {
	encoder := json.NewEncoder(c.Stdout)
	encoder.SetIndent("", "  ")
	return encoder.Encode(v)
}

// Styled reports whether colours can be written to a stream.
func (c *Console) Styled(w io.Writer) bool {
	switch {
	case c.Color == "always":
		return true
	case c.Color == "never", os.Getenv("NO_COLOR") != "", os.Getenv("TERM") == "dumb":
		return false
	case os.Getenv("CLICOLOR_FORCE") != "" && os.Getenv("CLICOLOR_FORCE") != "0":
		return true
	}
	return IsTerminal(w)
}

// IsTerminal reports whether a stream is a terminal.
func IsTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// Width returns the width of the terminal, at most 100, or 80 if there is no terminal.
func Width(w io.Writer) int {
	if f, ok := w.(*os.File); ok {
		if columns, _, err := term.GetSize(int(f.Fd())); err == nil && columns >= 40 {
			return min(columns, 100)
		}
	}
	return 80
}

// height returns the lines of the terminal, or 0 if there is none.
func height(w io.Writer) (lines int) {
	if f, ok := w.(*os.File); ok {
		_, lines, _ = term.GetSize(int(f.Fd())) // it is 0 after an error
	}
	return lines
}

// PrintSteps prints what the user can do next.
func PrintSteps(w io.Writer, steps ...string) {
	fmt.Fprintln(w, remedy.Do.Prefix()+strings.Join(steps, remedy.NextLine))
}

// Warn prints an error that occurred while results were written. The verdict is not affected.
func (c *Console) Warn(err error) {
	if err != nil {
		fmt.Fprintf(c.Stderr, "! cannot update the run's files (the verdict is not affected): %v\n", err)
	}
}

// Note tells the user about something that they may not expect, unless the text is empty.
func (c *Console) Note(text string) {
	if text != "" {
		fmt.Fprintln(c.Stderr, Hanging("note: ", text, Width(c.Stderr)))
	}
}

// Logger returns a logger that writes to Stderr if Verbose is set.
func (c *Console) Logger() *slog.Logger {
	if !c.Verbose {
		return slog.New(slog.DiscardHandler)
	}
	return slog.New(slog.NewTextHandler(c.Stderr, nil))
}
