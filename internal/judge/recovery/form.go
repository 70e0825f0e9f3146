package recovery

import (
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/responses"
)

// rareTrait is the frequency up to which a trait, or its absence, is an exception.
const rareTrait = 0.1

// formChange is how the form of a response differs from the usual ones.
type formChange uint8

const (
	sameForm    formChange = iota
	minorChange            // it has gained fields or lost nested ones, as a response can when its data changes
	otherForm
)

// usualForms knows which traits the responses of a stream have. A field that gets content is no change, because data accumulates.
type usualForms struct {
	total           int
	present, filled map[responses.Trait]int
	changes         map[responses.Form]formChange // a cache
}

func usualFormsOf(forms map[responses.Form]int) usualForms {
	u := usualForms{present: map[responses.Trait]int{}, filled: map[responses.Trait]int{}, changes: map[responses.Form]formChange{}}
	for form, count := range forms {
		u.total += count
		for trait, hasContent := range form.Traits() {
			u.present[trait] += count
			if hasContent {
				u.filled[trait] += count
			}
		}
	}
	return u
}

func (u usualForms) isRare(count int) bool { return float64(count) <= rareTrait*float64(u.total) }

func (u usualForms) changeOf(form responses.Form) formChange {
	change, isKnown := u.changes[form]
	if isKnown {
		return change
	}

	traits := maps.Collect(form.Traits())
	changeBy := func(trait responses.Trait, isMinor bool) formChange {
		switch {
		case !isMinor:
			return otherForm
		case traits[responses.Trait{Request: trait.Request, Word: responses.MatchedWord}]:
			return sameForm
		}
		return minorChange
	}

	for trait, count := range u.filled {
		if isLost := u.isRare(u.total-count) && !traits[trait]; isLost {
			change = max(change, changeBy(trait, trait.IsNested()))
		}
	}
	for trait := range traits {
		if isNew := u.isRare(u.present[trait]); isNew && !trait.IsNested() {
			change = max(change, changeBy(trait, trait.IsField()))
		}
	}
	u.changes[form] = change
	return change
}

func (u usualForms) deviates(op *history.Pair) bool {
	return u.changeOf(responses.Form(op.Form)) != sameForm
}

// exceptions returns the share of the usual responses themselves that deviate.
func (u usualForms) exceptions(forms map[responses.Form]int) share {
	s := share{of: u.total}
	for form, count := range forms {
		if u.changeOf(form) != sameForm {
			s.count += count
		}
	}
	return s
}

// CommonForm returns the most frequent form of the responses, or "".
func (p StreamProfile) CommonForm() (common responses.Form) {
	for _, form := range slices.Sorted(maps.Keys(p.Forms)) {
		if p.Forms[form] > p.Forms[common] {
			common = form
		}
	}
	return common
}
