package figure

import (
	"cmp"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// Phrasebook holds the phrases with which a datatype describes its operations, by function.
type Phrasebook map[string]harness.Phrase

// standardPhrases describe the functions whose meaning the history format itself defines. A datatype may override them.
var standardPhrases = Phrasebook{
	"read":   {Text: "returned {output} for {key}", IfEmpty: "returned no value for {key}"},
	"write":  {Text: "acknowledged writing {input} to {key}"},
	"cas":    {Text: "applied CAS {old} → {new} to {key}"},
	"delete": {Text: "acknowledged deleting {key}"},
	"append": {Text: "acknowledged appending {input} to {key}"},
	"add":    {Text: "acknowledged adding {input} to {key}"},
	"txn":    {Text: "committed {op}"},
}

// genericPhrase describes any other operation.
const genericPhrase = "acknowledged {op}"

// maxPhraseLength bounds a phrase, which may come from a results.json of unknown origin.
const maxPhraseLength = 200

// Lookup returns the phrase of an operation, or the zero value.
func (b Phrasebook) Lookup(op record.OpResult) harness.Phrase {
	name := layout.StandardName(op)
	return cmp.Or(b[op.F], b[name], standardPhrases[name])
}

// template chooses the text that fits the result of a successful operation.
func (b Phrasebook) template(op record.OpResult) string {
	phrase := b.Lookup(op)
	var special string
	switch op.Output {
	case nil:
		special = phrase.IfEmpty
	case false:
		special = phrase.IfFalse
	case true:
	default:
		special = phrase.IfValue
	}
	text := cmp.Or(special, phrase.Text, genericPhrase)

	// An imported history may use the function with another kind of input.
	if _, _, isPair := history.Two(op.Input); !isPair && (strings.Contains(text, "{old}") || strings.Contains(text, "{new}")) {
		return genericPhrase
	}
	return layout.Clean(text, maxPhraseLength)
}

// Describe says what a node did in a successful operation, such as "returned 9 for k3".
func (b Phrasebook) Describe(op record.OpResult, focus layout.Focus) string {
	value := func(v any) string { return focus.ValueText(op, op.Key, v) }
	old, new, _ := history.Two(op.Input)
	return strings.NewReplacer(
		"{key}", cmp.Or(layout.Clean(op.Key, 40), "the object"),
		"{input}", value(op.Input),
		"{output}", value(op.Output),
		"{old}", value(old),
		"{new}", value(new),
		"{op}", layout.OpText(op, focus),
	).Replace(b.template(op))
}
