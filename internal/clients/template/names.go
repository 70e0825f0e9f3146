package template

import (
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// This file tells the calls of a datatype from named calls. No data is checked for a named call, so a doubtful name is refused.

// orRename ends the advice about a call that the user may not have meant as a datatype's.
const orRename = "; if only its success matters, give the call another name"

var (
	callName = regexp.MustCompile(`^[\pL\pN_][\pL\pN_.-]*$`)
	// datatypePlaceholder matches what shows that a template with an operation's name is meant as that operation.
	datatypePlaceholder = regexp.MustCompile(`\{(key|holder|offset|after)[|}]`)
)

// reservedNames always belong to a datatype. The names of the other operations are also everyday names of requests.
var reservedNames = []string{"read", "write", "cas", "append"}

// markNamed gives each definition that belongs to no datatype an operation of its own.
func markNamed(definitions []definition, setsUpKeys bool) error {
	certain := slices.DeleteFunc(slices.Clone(definitions), func(d definition) bool { return !d.isCertain(setsUpKeys) })
	for i, d := range definitions {
		if d.isCertain(setsUpKeys) || d.completes(certain) {
			continue
		}
		if err := d.checkName(certain); err != nil {
			return err
		}
		definitions[i].candidates = []Operation{{F: d.name, Result: Success}}
	}
	return nil
}

// isCertain reports whether a definition belongs to a datatype, whatever the other calls are.
func (d definition) isCertain(setsUpKeys bool) bool {
	hasKey := datatypePlaceholder.MatchString(d.source) || setsUpKeys && strings.Contains(d.source, "{"+FromFormed+":")
	return len(d.candidates) > 0 && (hasKey || strings.Contains(d.name, ".") || slices.Contains(reservedNames, d.name))
}

// completes reports whether a definition names an operation of a datatype that other calls describe.
func (d definition) completes(others []definition) bool {
	hasRead := slices.ContainsFunc(others, func(other definition) bool { return other.name == "read" })
	for _, other := range others {
		if other.name == "append" && hasRead { // it is a list's, which has no other operations
			continue
		}
		if other.name == "read" && len(others) > 1 { // it fits most datatypes, so the remaining calls decide
			continue
		}
		for _, op := range other.candidates {
			if slices.ContainsFunc(d.candidates, func(own Operation) bool { return own.Datatype == op.Datatype }) {
				return true
			}
		}
	}
	return false
}

// checkName refuses the name of a named call if it is invalid, or looks like a mistyped operation.
func (d definition) checkName(others []definition) error {
	if !callName.MatchString(d.name) {
		return advice.Refuse("invalid call name %q", d.name).Try("begin the name with a letter or a digit, and use only those and the characters _ - .")
	}
	if meant := d.meantOperation(others); meant != "" {
		return advice.Refuse("unknown operation %q in the calls (did you mean %q?)", d.name, meant).Try("rename it to " + meant + orRename)
	}

	datatype, _, isQualified := strings.Cut(d.name, ".")
	known := namesOf(filter(operations, func(op Operation) bool { return op.Datatype == datatype }))
	if isQualified && len(known) > 0 && datatypePlaceholder.MatchString(d.source) {
		return advice.Refuse("unknown operation %q in the calls", d.name).Try("use " + or(known) + orRename)
	}
	return nil
}

// meantOperation returns the name of which the definition's name is probably a misspelling, or "".
func (d definition) meantOperation(others []definition) string {
	if len(d.candidates) > 0 {
		return ""
	}

	name := strings.ToLower(d.name)
	for _, op := range operations {
		if isOneTypoFrom(name, op.Name()) {
			return op.Name()
		}
		if !isOneTypoFrom(name, op.F) && (len(name) < len("enque") || !strings.HasPrefix(op.F, name)) {
			continue
		}

		// Words such as "ready" and "cars" are one letter from an operation too, so the template has to fit.
		isDefined := slices.ContainsFunc(others, func(other definition) bool { return other.candidates[0].F == op.F })
		fits := strings.Contains(d.source, "{"+op.Placeholders[len(op.Placeholders)-1])
		if fits && !isDefined || sortedLetters(name) == sortedLetters(op.F) {
			return op.F
		}
	}
	return ""
}

// isOneTypoFrom reports whether two words differ by at most one added, missing or wrong letter, or by two swapped ones.
func isOneTypoFrom(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1 || len(a) == 2 && sortedLetters(a) == sortedLetters(b)
}

func sortedLetters(word string) string { return string(slices.Sorted(slices.Values([]rune(word)))) }

// IsNamed reports whether the operation belongs to no datatype.
func (o Operation) IsNamed() bool { return o.Datatype == "" }

// Named returns the named calls in the order of the plan.
func (c *Calls) Named() []Call {
	return slices.DeleteFunc(slices.Clone(c.all), func(call Call) bool { return !call.IsNamed() })
}
