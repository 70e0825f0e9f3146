package console

import (
	"fmt"
	"math"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// PrintError prints an error with the exit code that it causes.
func (c *Console) PrintError(err error, code int) {
	c.KeepSummary()
	columns := math.MaxInt // in a log, each part stays on one line, where grep finds it
	if IsTerminal(c.Stderr) {
		columns = Width(c.Stderr)
	}
	fmt.Fprintf(c.Stderr, "%s\n  exit %d\n", c.ErrorText("! ", err, columns), code)
}

// Render words a text for this user. The result is safe to print, even if it quotes a file from anywhere.
func (c *Console) Render(text remedy.Text) string {
	return layout.Printable(text.Render(cmdline.Program(), c.Naming))
}

// ErrorText lays out an error after a mark. It wraps the first line of what happened, of the cause and of the advice. Further lines quote
// commands, files or logs, and stay as they are. So does advice that is to be pasted.
func (c *Console) ErrorText(mark string, err error, width int) string {
	var lines []string
	for _, section := range remedy.Describe(err).Sections() {
		label := mark
		if section.Label != "" {
			label = layout.Printable(section.Label.Prefix())
		}

		own := strings.Split(c.Render(section.Text), "\n")
		if section.Verbatim {
			own[0] = label + own[0]
		} else {
			own[0] = Hanging(label, own[0], width)
		}
		lines = append(lines, own...)
	}
	return strings.Join(lines, "\n")
}

// Suggest adds a command to a refusal as its advice. A comment goes on the next line.
func Suggest(refusal advice.Error, command cmdline.Command, comment ...string) error {
	below := ""
	for _, line := range comment {
		below += remedy.NextLine + line
	}
	return remedy.Verbatim(refusal.Tryf("%s%s", command, below))
}
