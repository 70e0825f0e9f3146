package doctor

import (
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

var marks = [...]string{Unsupported: "✗", Partial: "!", Full: "✓"}

// Print writes the findings, and then the uses, which therefore stay on the screen.
func (r Report) Print(c *console.Console) {
	uses := r.Uses()
	fixes := map[string]bool{}
	for _, use := range uses {
		fixes[use.Fix.String()] = true
	}
	for _, f := range r.Findings {
		fmt.Fprintln(c.Stdout, f.text(c, fixes))
	}

	fmt.Fprintln(c.Stdout, "\nOn this host, you can:")
	width := console.Width(c.Stdout)
	for i, use := range uses {
		fmt.Fprintln(c.Stdout, console.Hanging(fmt.Sprintf("%s %-19s ", marks[use.Support], use.Name), use.Scope, width))
		isSharedWithNext := i+1 < len(uses) && uses[i+1].Fix.String() == use.Fix.String()
		if len(use.Fix) > 0 && !isSharedWithNext {
			lines := strings.Split(c.Render(use.Fix), "\n")
			lines[0] = console.Hanging(remedy.Do.Prefix(), lines[0], width)
			fmt.Fprintln(c.Stdout, strings.Join(lines, "\n"))
		}
	}
	if _, isFatal := r.Fatal(); !isFatal {
		fmt.Fprintf(c.Stdout, "\nNext:  %s\n", cmdline.New("demo").Typed())
	}
}

// text leaves out advice that is among the fixes of the uses.
func (f Finding) text(c *console.Console, fixes map[string]bool) string {
	width := console.Width(c.Stdout)
	label := func(s Support) string { return fmt.Sprintf("%s %-10s ", marks[s], f.What) }
	if f.Err == nil {
		return console.Hanging(label(Full), f.Detail, width)
	}

	problem := f.Problem()
	if what, do := remedy.Describe(problem).Cut(remedy.Do); fixes[do.String()] {
		problem = remedy.Errorf("%s", what)
	}
	if f.Minor {
		return c.ErrorText(label(Partial), problem, width)
	}
	return c.ErrorText(label(Unsupported), problem, width)
}
