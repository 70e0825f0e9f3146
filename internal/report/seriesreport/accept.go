package seriesreport

import (
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultset"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// acceptIntroduction comes before the result of [acceptLines].
const acceptIntroduction = "To accept a failure, add its line to the plan, with your own note or link:"

// narrowIntroduction comes before the lines that limit accepted failures to their faults.
const narrowIntroduction = "To accept these failures only under the faults that they needed, replace their lines in the plan:"

// offersOf returns the lines that accept more failures, and those that narrow existing lines, as far as there are any.
func offersOf(more, narrower []acceptance) []figure.Offer {
	all := []figure.Offer{{Introduction: acceptIntroduction, Lines: acceptLines(more)}, {Introduction: narrowIntroduction, Lines: acceptLines(narrower)}}
	return slices.DeleteFunc(all, func(o figure.Offer) bool { return o.Lines == "" })
}

// acceptance is a line of a plan's key "accept".
type acceptance struct{ key, note string }

// acceptanceOf suggests how to accept an outcome under some faults. target is "" if the plan has only one.
func acceptanceOf(target string, id nights.Identity, faults string, bug record.BugReference, otherwise string) acceptance {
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
	if text == layout.Printable(text) && yaml.Load([]byte(text+": "+text), &read) == nil && len(read) == 1 && read[text] == text {
		return text
	}
	return strconv.Quote(text) // YAML has all of Go's escapes
}

// printOffers prints the lines that accept some failures. They are not indented, so that they can be pasted.
func printOffers(p *layout.Printer, offers []figure.Offer) {
	for _, o := range offers {
		p.Line("")
		p.Paragraph("  ", 2, p.Style.Plain, o.Introduction)
		p.Line(o.Lines)
	}
}
