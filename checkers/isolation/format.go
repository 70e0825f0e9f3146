package isolation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/checkers/internal/words"
)

// proveBy returns a proof that one transaction shows, with others that are needed to see it. The explanation begins
// with the name of the transaction.
func (h *txnHistory) proveBy(t int32, others []int32, format string, args ...any) proof {
	return proof{
		explanation: h.describe(t) + " " + fmt.Sprintf(format, args...), witness: append(others, t), impossible: t,
	}
}

// describe begins a sentence with a transaction.
func (h *txnHistory) describe(t int32) string { return words.Upper(h.timedTitle(t)) }

// title names a transaction: "process 2's transaction on n1".
func (h *txnHistory) title(t int32) string { return words.Whose(h.pairs[t], "transaction") }

// timedTitle names a transaction and says when it ran.
func (h *txnHistory) timedTitle(t int32) string {
	return fmt.Sprintf("%s (%s)", h.title(t), words.Lasted(h.pairs[t]))
}

// about adds the list elements that the explanation of a proof names.
func (h *txnHistory) about(p proof, elements ...valueID) proof {
	if !h.lists {
		return p
	}
	for _, id := range elements {
		p.elements = append(p.elements, h.valueOf(id))
	}
	return p
}

// describeOps says what a transaction did with a key. It also returns the elements at which a list that it read first
// departs from what it had read and appended before.
func (h *txnHistory) describeOps(t, key int32) (did string, elements []valueID) {
	var parts []string
	var expected []valueID // the end of the list, or all of it after a read
	whole := false
	for _, op := range h.opsOf(t) {
		switch {
		case op.key != key:
		case op.read && h.lists:
			text, list := "read "+h.formatResult(&op), h.listRead(&op)
			if note, differing := h.difference(list, expected, whole); len(list) > maxListed && note != "" {
				text += " (" + note + ")"
				elements = append(elements, differing...)
			}
			parts = append(parts, text)
			expected = slices.Clone(list)
			whole = true
		case op.read:
			parts = append(parts, "read "+h.formatResult(&op))
		case h.lists:
			parts = append(parts, "appended "+h.formatValue(op.value))
			expected = append(expected, op.value)
		default:
			parts = append(parts, "wrote "+h.formatValue(op.value))
		}
	}
	return strings.Join(parts, ", then "), elements
}

// difference says where a list first departs from the expected one, or returns "". Unless whole is set, only the end of
// the list is known.
func (h *txnHistory) difference(list, expected []valueID, whole bool) (note string, elements []valueID) {
	if !whole {
		list = list[max(len(list)-len(expected), 0):]
	}
	n := 0
	for n < min(len(list), len(expected)) && list[n] == expected[n] {
		n++
	}
	switch {
	case n < len(list) && n < len(expected):
		return fmt.Sprintf("with %s instead of %s", h.formatValue(list[n]), h.formatValue(expected[n])), []valueID{list[n], expected[n]}
	case n < len(expected):
		return "without " + h.formatValue(expected[n]), []valueID{expected[n]}
	case n < len(list):
		return "now including " + h.formatValue(list[n]), []valueID{list[n]}
	}
	return "", nil
}

// maxListed is the length of the longest list that a sentence spells out.
const maxListed = 4

func (h *txnHistory) formatValue(id valueID) string { return words.Spell(h.valueOf(id)) }

// formatResult formats what a read returned. Of a long list it says only how many elements it had, and the last one.
func (h *txnHistory) formatResult(op *microOp) string {
	if !h.lists {
		return h.formatValue(op.value)
	}
	list := h.listRead(op)
	if len(list) > maxListed {
		return fmt.Sprintf("a list of %d elements ending in %s", len(list), h.formatValue(list[len(list)-1]))
	}
	all := make([]any, len(list))
	for i, id := range list {
		all[i] = h.valueOf(id)
	}
	return words.Spell(all)
}

// formatRead formats a read with its result: "3 from key x".
func (h *txnHistory) formatRead(op *microOp) string {
	return fmt.Sprintf("%s from key %s", h.formatResult(op), h.formatKey(op.key))
}

// formatWrite names a write: "append of 3 to key x".
func (h *txnHistory) formatWrite(op *microOp) string {
	return fmt.Sprintf("%s of %s to key %s", h.writeNoun(), h.formatValue(op.value), h.formatKey(op.key))
}

func (h *txnHistory) writeNoun() string {
	if h.lists {
		return "append"
	}
	return "write"
}

func (h *txnHistory) formatKey(key int32) string { return spellKey(h.keys[key]) }

func spellKey(key any) string {
	if text, isText := key.(string); isText {
		return text
	}
	return words.Spell(key)
}
