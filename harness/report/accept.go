package report

import (
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/internal/faultset"
)

// acceptIntroduction comes before the result of [acceptLines].
const acceptIntroduction = "To accept a failure, add its line to the plan, with your own note or link:"

// narrowIntroduction comes before the lines that limit accepted failures to their faults.
const narrowIntroduction = "To accept these failures only under the faults that they needed, replace their lines in the plan:"

// offer is some lines for a plan, and what they do.
type offer struct{ Introduction, Lines string }

// offersOf returns the lines that accept more failures, and those that narrow existing lines, as far as there are any.
func offersOf(more, narrower []acceptance) []offer {
	all := []offer{{acceptIntroduction, acceptLines(more)}, {narrowIntroduction, acceptLines(narrower)}}
	return slices.DeleteFunc(all, func(o offer) bool { return o.Lines == "" })
}

// acceptance is a line of a plan's key "accept".
type acceptance struct{ key, note string }

// acceptanceOf suggests how to accept an outcome under some faults. target is "" if the plan has only one.
func acceptanceOf(target string, id nights.Identity, faults string, bug harness.BugReference, otherwise string) acceptance {
	a := acceptance{key: string(id), note: otherwise}
	if target != "" {
		a.key = id.In(target)
	}
	a.key = faultset.Join(a.key, faults)
	if bug.Title != "" {
		a.note = bug.Title
	}
	return a
}

// acceptLines returns the key "accept" of a plan, or "" if it would be empty. An identity must stay exact, so what a terminal cannot show
// is escaped instead of being removed.
func acceptLines(all []acceptance) string {
	if len(all) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("accept:")
	for _, a := range all {
		b.WriteString("\n  " + yamlText(a.key) + ": " + yamlText(a.note))
	}
	return b.String()
}

// yamlText returns a text as one line of YAML, in quotes if it needs any.
func yamlText(text string) string {
	var read map[string]string
	if text == Printable(text) && yaml.Load([]byte(text+": "+text), &read) == nil && len(read) == 1 && read[text] == text {
		return text
	}
	return strconv.Quote(text) // YAML has all of Go's escapes
}

// accept prints the lines that accept some failures. They are not indented, so that they can be pasted.
func (p *basePrinter) accept(offers []offer) {
	for _, o := range offers {
		p.line("")
		p.paragraph("  ", 2, p.style.plain, o.Introduction)
		p.line(o.Lines)
	}
}
