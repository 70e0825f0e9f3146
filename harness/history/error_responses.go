package history

import (
	"slices"
	"strings"
)

// responseKind is what an error says about the state of a key.
type responseKind uint8

const (
	noResponse responseKind = iota // nothing: the operation failed
	keyAbsent                      // the key does not exist
	mismatch                       // the value is not the one that a compare-and-set expected
)

// response is the meaning of an error.
type response struct {
	kind    responseKind
	defined bool // by Maelstrom's protocol; otherwise the meaning is guessed from the name
}

// responses has the errors that are responses, by their squeezed names. Conflicts of versions are not among them: a
// client that reads and then writes conditionally gets one even if the value is as expected.
var responses = map[string]response{
	"keydoesnotexist":    {keyAbsent, true},
	"20":                 {keyAbsent, true},
	"preconditionfailed": {mismatch, true},
	"22":                 {mismatch, true},

	"notfound":      {kind: keyAbsent},
	"keynotfound":   {kind: keyAbsent},
	"nosuchkey":     {kind: keyAbsent},
	"nokey":         {kind: keyAbsent},
	"errnokey":      {kind: keyAbsent},
	"doesnotexist":  {kind: keyAbsent},
	"valuemismatch": {kind: mismatch},
	"casmismatch":   {kind: mismatch},
}

// responseOf returns the meaning of an error that is a name or a code, a list that begins with one, or a map that has
// one. It does not search messages: "leader not found" says nothing about a key.
func responseOf(text string) response {
	if fields, isMap := fieldsOf(spelled(text)); isMap {
		for _, name := range []string{"code", "name", "type", "error"} {
			if r, known := responses[squeezed(textOf(fields[name]))]; known {
				return r
			}
		}
		return response{}
	}

	if list, isList := strings.CutPrefix(text, "["); isList {
		if list, quoted := strings.CutPrefix(list, `"`); quoted {
			text, _, _ = strings.Cut(list, `"`)
		} else if end := strings.IndexAny(list, " ,]"); end >= 0 { // a log prints lists without quotes
			text = list[:end]
		}
	}
	return responses[squeezed(text)]
}

// takeErrors turns failures into responses if their error says what the operation found. A read or a compare-and-set of
// a key that does not exist is a read of nothing, and keeps its error. Unless guess is set, only Maelstrom's errors count.
func (h *History) takeErrors(guess bool) {
	if slices.ContainsFunc(h.Pairs, func(p Pair) bool { return roleOf(p.F) == other }) {
		return // a read of a bank, for example, is not the read of one key
	}

	meanings := make(map[string]response) // a history repeats few errors
	absent, mismatched := 0, 0
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if p.Outcome != Fail || p.Error == "" || p.Answered() {
			continue
		}
		r, known := meanings[p.Error]
		if !known {
			r = responseOf(p.Error)
			meanings[p.Error] = r
		}

		switch does := roleOf(p.F); {
		case !r.defined && !guess:
		case r.kind == keyAbsent && (does == reads || does == swaps):
			if does == swaps {
				p.F = "read"
			}
			p.Outcome = OK
			p.Input = nil
			p.Output = nil
			absent++
		case r.kind == mismatch && does == swaps:
			p.ConditionFailed = true
			mismatched++
		}
	}
	h.noteSome(absent, "failed operation", "checked as reading an absent key, because the error means that the key does not exist")
	h.noteSome(mismatched, "failed compare-and-set",
		"checked as finding a different value, because the error means that the precondition failed")
}
