// This file describes targets for the reference, alike for the datastores and for the stores that are compiled into capsize.

package product

import (
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

// EntryOf returns the row of a target.
func EntryOf(name string, about harness.About) reference.Entry {
	return reference.Entry{Name: name, Facts: []reference.Fact{
		{Label: "description", Text: about.Summary},
		{Label: "promises", Text: PromisesEntry(about)},
	}}
}

// PromisesEntry returns the promised guarantees and the excluded faults, with links to the pages on which the vendor states them.
func PromisesEntry(about harness.About) string {
	text := reference.Code(about.Promises...)
	for page := range strings.FieldsSeq(about.Source) {
		text += fmt.Sprintf("; [source](%s)", page)
	}
	for _, e := range about.Exclusions {
		text += fmt.Sprintf("; excludes [%s](%s)", e, e.Source)
	}
	return text
}

// ParameterEntry returns the row of a tuning parameter.
func ParameterEntry(s harness.Setting) reference.Entry {
	return reference.Entry{Name: s.Name, Facts: []reference.Fact{
		{Label: "meaning", Text: s.Doc},
		{Label: "values", Text: reference.Code(s.Values...)},
	}}
}
