package console

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/remedy"
)

func (c *Console) PrintError(err error, code int) {
	columns := math.MaxInt // in a log, each part stays on one line, where grep finds it
	if IsTerminal(c.Stderr) {
		columns = Width(c.Stderr)
	}
	fmt.Fprintf(c.Stderr, "%s\n  exit %d\n", ErrorText(err, columns, c.Wording), code)
}

// ErrorText lays out an error. It wraps the first line of what happened, of the cause and of the advice. Further lines quote commands,
// files or logs, and stay as they are. So does advice that is to be pasted. wording may be nil.
func ErrorText(err error, width int, wording report.Wording) string {
	what, why, do := partsOf(err)
	if wording != nil && !remedy.IsVerbatim(err) {
		do = wording.Reword(do)
		// Advice stays in the text if it has several lines, or if the error comes from a simulation's process.
		if before, given := remedy.CutAdvice(what); given != "" {
			what = before + remedy.Line(wording.Reword(given))
		}
	}
	if first, _, _ := strings.Cut(what, "\n"); wording != nil && errors.Is(err, harness.ErrRefused) { // other errors may quote the server
		what = wording.Reword(first) + what[len(first):]
	}

	part := func(label, text string) string {
		text = report.Advice(report.Printable(text)) // it may quote a file from anywhere
		first, rest, hasMore := strings.Cut(text, "\n")
		if utf8.RuneCountInString(label+first) <= width {
			return label + text
		}
		if hasMore {
			rest = "\n" + rest
		}
		return Hanging(label, first, width) + rest
	}

	text := part("! ", what)
	if why != "" {
		text += "\n" + part(remedy.WhyLabel, why)
	}
	switch {
	case do != "" && remedy.IsVerbatim(err):
		text += remedy.Line(report.Printable(do))
	case do != "":
		text += "\n" + part(remedy.DoLabel, do)
	}
	return text
}

// partsOf returns what happened, its cause and the advice. A part stays in what if another error has added text after it.
func partsOf(err error) (what, why, do string) {
	what = err.Error()
	if rest, found := strings.CutSuffix(what, remedy.Line(remedy.Of(err))); found {
		what, do = rest, remedy.Of(err)
	}
	explained, _ := errors.AsType[advice.Error](err)
	if rest, found := strings.CutSuffix(what, remedy.WhyLine(explained.Why)); found {
		what, why = rest, explained.Why
	}
	return what, why, do
}

// Suggest adds a command to a refusal as its advice. A comment goes on the next line.
func Suggest(refusal advice.Error, command cmdline.Command, comment ...string) error {
	lines := append([]string{command.Typed()}, comment...)
	return remedy.Verbatim(refusal.Try(strings.Join(lines, remedy.NextLine)))
}
