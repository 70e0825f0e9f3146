package report

import (
	"cmp"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// phrasebook holds the phrases with which a datatype describes its operations, by function.
type phrasebook map[string]harness.Phrase

// standardPhrases describe the functions whose meaning the history format itself defines. A datatype may override them.
var standardPhrases = phrasebook{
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

// invocationOf returns as much of an operation as determines its access.
func invocationOf(op harness.OpResult) *history.Pair {
	return &history.Pair{F: op.F, Input: op.Input, Declared: op.Access}
}

// standardName returns the name by which an operation gets its standard wording, or "" if it does not do what its name suggests.
func standardName(op harness.OpResult) string {
	undeclared := history.Pair{F: op.F, Input: op.Input}
	if invocationOf(op).Access() != undeclared.Access() {
		return ""
	}
	return history.Function(op.F)
}

// lookup returns the phrase of an operation, or the zero value.
func (b phrasebook) lookup(op harness.OpResult) harness.Phrase {
	name := standardName(op)
	return cmp.Or(b[op.F], b[name], standardPhrases[name])
}

// fetches reports whether an operation fetches a value, so that a nil result means that there was none. Other operations,
// such as a delete, return nil because they have no result.
func fetches(op harness.OpResult) bool {
	access := invocationOf(op).Access()
	return access == history.Reads || access == history.Takes
}

// template chooses the text that fits the result of a successful operation.
func (b phrasebook) template(op harness.OpResult) string {
	phrase := b.lookup(op)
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
	return clean(text, maxPhraseLength)
}

// describe says what a node did in a successful operation, such as "returned 9 for k3".
func (b phrasebook) describe(op harness.OpResult, focus focus) string {
	value := func(v any) string { return focus.valueText(op, op.Key, v) }
	old, new, _ := history.Two(op.Input)
	return strings.NewReplacer(
		"{key}", cmp.Or(clean(op.Key, 40), "the object"),
		"{input}", value(op.Input),
		"{output}", value(op.Output),
		"{old}", value(old),
		"{new}", value(new),
		"{op}", opText(op, focus),
	).Replace(b.template(op))
}
