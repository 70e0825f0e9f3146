package layout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// How much of a list is shown.
const (
	maxWholeList   = 12 // elements of a list that is not shortened
	maxFocusShown  = 8  // elements in the middle of a shortened list
	maxAbsentShown = 4
)

// Focus is the list elements that matter in a counterexample, the most important first.
type Focus []focusElement

type focusElement struct {
	key, text string // as rawKey and RawValue write them
	addedBy   int    // the Index of an operation; -1 if the checker named the element
}

// FocusOf returns the elements that the checker named, and those that the operations of the example added.
func FocusOf(f harness.Finding) (all Focus) {
	for _, e := range f.Focus.Elements {
		all = append(all, focusElement{f.Key, RawValue(e), -1})
	}
	for _, op := range f.Ops {
		if name := StandardName(op); name == "append" || name == "add" {
			all = append(all, focusElement{op.Key, RawValue(op.Input), op.Index})
		}
		steps, _ := MicroOps(op)
		for _, m := range steps {
			if IsAppend(m) {
				all = append(all, focusElement{rawKey(m.Key), RawValue(m.Value), op.Index})
			}
		}
	}
	return all
}

// rawKey writes the key of a step of a transaction as a finding has it.
func rawKey(key any) string {
	if text, isText := key.(string); isText {
		return text
	}
	return RawValue(key)
}

// ValueText formats what an operation read from a key, or wrote to it. A shortened list shows the elements that matter, or names them
// as absent.
func (all Focus) ValueText(op record.OpResult, key string, value any) string {
	var wanted []string
	for _, e := range all {
		if e.key == key && e.addedBy != op.Index && !slices.Contains(wanted, e.text) {
			wanted = append(wanted, e.text)
		}
	}
	list, _ := history.Elements(value)
	if len(wanted) == 0 || len(list) == 0 {
		return ValueText(value)
	}

	texts := make([]string, len(list))
	for i, e := range list {
		texts[i] = RawValue(e)
	}
	if whole := "[" + strings.Join(texts, " ") + "]"; len(texts) <= maxWholeList && len(whole) <= MaxValueLength {
		return Clean(whole, MaxValueLength)
	}
	return focusedList(texts, wanted)
}

// focusedList shortens a list to its first element, its last one, and the wanted ones.
func focusedList(texts, wanted []string) string {
	var shown []int
	var absent []string
	for _, w := range wanted {
		first := slices.Index(texts, w)
		if first < 0 {
			absent = append(absent, Clean(w, MaxValueLength))
			continue
		}
		shown = append(shown, first)
		if next := slices.Index(texts[first+1:], w); next >= 0 { // a duplicate
			shown = append(shown, first+1+next)
		}
	}
	shown = append(shown[:min(len(shown), maxFocusShown)], 0, len(texts)-1)
	slices.Sort(shown)

	note := prose.Counted(len(texts), "element")
	if len(absent) > 0 {
		note += ", without " + prose.Listed(absent, maxAbsentShown)
	}
	element := func(i int) string { return Clean(texts[i], MaxValueLength) }
	return fmt.Sprintf("%s (%s)", someElements(slices.Compact(shown), element), note)
}

// listText formats a list. It shows only both ends and the length of a long one.
func listText(n int, element func(int) string) string {
	if n > maxWholeList {
		ends := []int{0, 1, 2, 3, n - 4, n - 3, n - 2, n - 1}
		return fmt.Sprintf("%s (%s)", someElements(ends, element), prose.Counted(n, "element"))
	}
	all := make([]int, n)
	for i := range all {
		all[i] = i
	}
	return someElements(all, element)
}

// someElements writes the elements at ascending positions in brackets, with an ellipsis for each gap.
func someElements(positions []int, element func(int) string) string {
	var parts []string
	for n, i := range positions {
		if n > 0 && i > positions[n-1]+1 {
			parts = append(parts, "…")
		}
		parts = append(parts, element(i))
	}
	return "[" + strings.Join(parts, " ") + "]"
}

// IsAppend reports whether a step of a transaction appends to a list.
func IsAppend(m history.MicroOp) bool { return m.F == "append" }
