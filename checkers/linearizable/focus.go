package linearizable

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/consistency"
)

// explanation returns the sentence of an example as it is shown.
func (e *example) explanation() string {
	sentence := words.Upper(e.sentence)
	switch position, elements := e.hiddenDifference(); len(elements) {
	case 1:
		sentence += fmt.Sprintf(" Only one of the lists has an element at position %d: %s.", position+1, Spell(elements[0]))
	case 2:
		sentence += fmt.Sprintf(" At position %d, the older list has %s and the newer list has %s.",
			position+1, Spell(elements[0]), Spell(elements[1]))
	}
	return sentence
}

// focus returns what the sentence of an example is about. The reads of an example have only the elements that matter.
func (e *example) focus() consistency.Focus {
	focus := consistency.Focus{Missed: e.missed}
	_, focus.Elements = e.hiddenDifference()
	seen := map[any]bool{}
	for i := range e.ops {
		var elements []any
		switch op := &e.ops[i]; op.op.Kind {
		case ReadAll, ReadMembers:
			elements = Elements(op.Output)
		case Append, Add, Remove, Contains:
			elements = []any{op.Input}
		}
		for _, element := range elements {
			if !seen[Identity(element)] && len(focus.Elements) < maxFocusElements {
				seen[Identity(element)] = true
				focus.Elements = append(focus.Elements, element)
			}
		}
	}
	return focus
}

// maxFocusElements bounds the focus of an example that could not be shrunk in time.
const maxFocusElements = 16

// hiddenDifference is for a register whose values are long lists. It returns where the value that the wrong operation
// found first differs from the one that it missed, and their elements there; none if a sentence shows that much anyway.
func (e *example) hiddenDifference() (position int, elements []any) {
	var older, newer []any
	for i := range e.ops {
		switch op := e.ops[i].asCalled(); {
		case op.Recorded.Index == e.at:
			older = Elements(registerValue(op, 0))
		case e.missed != nil && op.Recorded.Index == *e.missed:
			newer = Elements(registerValue(op, 1))
		}
	}

	for position < min(len(older), len(newer)) && Same(older[position], newer[position]) {
		position++
	}
	if position < words.MaxSpelled {
		return 0, nil
	}
	return position, slices.Concat(older[position:min(position+1, len(older))], newer[position:min(position+1, len(newer))])
}

// registerValue returns what an operation read from a register or wrote to it. Of a compare-and-set it returns the old
// value for side 0, and the new one for side 1.
func registerValue(op *Operation, side int) any {
	switch {
	case op.op.Kind == CAS && len(Elements(op.Input)) == 2:
		return Elements(op.Input)[side]
	case op.op.Kind == Read || op.op.Kind == VersionedRead:
		return op.Output
	case op.op.Kind == Write:
		return op.Input
	}
	return nil
}
