package history

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// reform brings the values into one form if what was read fits what was written only then: the file was misread, and
// the system is not wrong.
func (h *guesser) reform() {
	at := placesIn(h.Pairs)
	if at.grows && !at.whole && h.openLists() {
		at = placesIn(h.Pairs)
	}
	if !at.known || at.whole {
		return
	}
	varied, lists := false, false
	h.values(at, func(_ place, v any, _ bool) {
		lists = lists || IsList(v)
		varied = varied || lists || v != plain(v, every)
	})
	if !varied {
		return
	}
	odd, fits := h.unwritten(at)
	if at.sums || len(odd) > 0 && !h.fit(at, odd, lists) && !fits && h.Unclear == "" {
		h.makeNumbers(at)
	}
}

// takeEmptyValues takes a read of "", [] or false for a read of nothing, unless such a value was written. It is how
// many clients return a missing key, and no change to the type of a written value.
func (h *guesser) takeEmptyValues() {
	at := placesIn(h.Pairs)
	if !at.known || at.whole || at.grows {
		return
	}

	isEmpty := func(v any) bool { return v != nil && plain(v, nothing) == nil }
	var read any
	written := false
	h.values(at, func(_ place, v any, writes bool) {
		if isEmpty(v) && writes {
			written = true
		} else if isEmpty(v) {
			read = v
		}
	})
	if read == nil || written {
		return
	}

	emptied := func(v any) any {
		if isEmpty(v) {
			return nil
		}
		return v
	}
	if h.convert(func(p *Pair) { at.change(p, emptied) }) {
		h.noteForm(read, nil)
	}
}

// openLists makes lists of the answers "[1, 2]" and {"value": [1, 2]}, and reports whether there were any.
func (h *guesser) openLists() bool {
	if slices.ContainsFunc(h.Pairs, func(p Pair) bool { return roleOf(p.F) == adds && IsList(p.Input) }) {
		return false
	}
	listIn := func(p *Pair) any {
		if roleOf(p.F) != reads || p.Outcome != OK {
			return nil
		}
		list, _ := opened(p.Output)
		return list
	}
	first := slices.IndexFunc(h.Pairs, func(p Pair) bool { return listIn(&p) != nil })
	if first < 0 {
		return false
	}

	example := h.Pairs[first]
	converted := h.convert(func(p *Pair) {
		if list := listIn(p); list != nil {
			p.Output = list
		}
	})
	if converted {
		h.noteForm(example.Output, listIn(&example))
	}
	return converted
}

// noteForm notes that a value was taken for another one.
func (h *History) noteForm(v, means any) {
	h.note("guessed that %s means %s, because otherwise the reads do not match the writes (--no-guess compares values exactly)",
		described(v), described(means))
}

func described(v any) string {
	if v == nil {
		return "no value"
	}
	return fmt.Sprintf("the %s %s", kindOf(v), appendValue(nil, v, 0))
}

// sight is a value at a place.
type sight struct {
	place
	value any
}

func (s sight) identity(f form) sight { return sight{s.place, Identity(f.of(s.value))} }

// unwritten returns what was read, but never written in this form, and reports whether anything else was read.
func (h *History) unwritten(at places) (odd []sight, others bool) {
	wrote, seen := make(map[sight]struct{}, len(h.Pairs)/2), map[sight]bool{}
	h.values(at, func(of place, v any, writes bool) {
		if writes {
			wrote[sight{of, Identity(v)}] = struct{}{}
		}
	})
	h.values(at, func(of place, v any, writes bool) {
		if writes || v == nil {
			return
		}
		s := sight{of, Identity(v)}
		if _, ok := wrote[s]; ok {
			others = true
		} else if !seen[s] {
			seen[s] = true
			odd = append(odd, sight{of, v})
		}
	})
	return odd, others
}

// match is a value that was read, with one that was written there and differs only in its form.
type match struct{ read, written sight }

// matches returns what fits if all values are brought into a form.
func (h *History) matches(at places, odd []sight, f form) (all []match) {
	wrote := map[sight]any{}
	for _, s := range odd {
		wrote[s.identity(f)] = nil
	}
	h.values(at, func(of place, v any, writes bool) {
		if !writes || v == nil {
			return
		}
		s := sight{of, v}.identity(f)
		if _, wanted := wrote[s]; wanted {
			wrote[s] = v
		}
	})
	for _, s := range odd {
		same := s.identity(f)
		if written := wrote[same]; written != nil || same.value == nil {
			all = append(all, match{s, sight{s.place, written}})
		}
	}
	return all
}

// fit brings the values into the form in which most of what was read fits what was written, and reports whether
// anything does. If that form would discard a part of a value, the history is unclear instead.
func (h *guesser) fit(at places, odd []sight, lists bool) bool {
	part, all := 0, h.matches(at, odd, form{on: every})
	if lists && len(all) < len(odd) {
		part, all = h.partOf(at, odd, all)
	}
	if len(all) == 0 || part == 1 && isVersioned(odd) {
		return len(all) > 0
	}
	f, examples := form{part: part}, []match(nil)
	for i, m := range all {
		if on := m.changes(f); on != 0 || i == 0 {
			f.on |= on
			examples = append(examples, m)
		}
	}
	converted := h.convert(func(p *Pair) {
		if part == 1 || part == 2 {
			keepVersion(p, 2-part)
		}
		at.change(p, f.of)
	})
	if !converted {
		return true
	}

	for _, m := range examples {
		v := m.read.value
		if m.read.identity(f) == m.read.identity(form{}) {
			v = m.written.value
		}
		h.noteForm(v, f.of(v))
	}
	return true
}

// partOf looks for the part of lists that fits more often than the whole. If there are several, the history is unclear.
func (h *History) partOf(at places, odd []sight, whole []match) (part int, all []match) {
	same := false
	all = whole
	for i := 1; i <= 4; i++ {
		more := h.matches(at, odd, form{every, i})
		if len(more) > len(all) {
			part, all, same = i, more, false
		} else if len(more) == len(all) && part > 0 {
			same = true
		}
	}
	if same {
		h.Unclear = fmt.Sprintf("reads return lists such as %s, and it is unclear which element is the written value",
			appendValue(nil, all[0].read.value, 0))
		return 0, nil
	}
	return part, all
}

// changes returns the changes that a match needs besides those of a form.
func (m match) changes(f form) change {
	same := func(on change) bool { return m.read.identity(form{on, f.part}) == m.written.identity(form{on, f.part}) }
	if same(f.on) {
		return 0
	}
	on := change(every)
	for i := range changes {
		if less := on &^ (1 << i); same(less) {
			on = less
		}
	}
	return on
}

// isVersioned reports whether all values are [value revision], as the model versioned-register has them.
func isVersioned(odd []sight) bool {
	return !slices.ContainsFunc(odd, func(s sight) bool {
		_, revision, ok := Two(s.value)
		return !ok || !isWhole(revision)
	})
}

// makeNumbers makes numbers of the values if all of them spell one. Counters need numbers, and a text that fits nothing
// is at least shown as what it is.
func (h *guesser) makeNumbers(at places) {
	f, numbers, example := form{on: spelt | nothing}, true, any(nil)
	h.values(at, func(_ place, v any, _ bool) {
		n := f.of(v)
		numbers = numbers && (n == nil || kindOf(n) == "number")
		if example == nil && Identity(n) != Identity(v) {
			example = v
		}
	})
	if !numbers || example == nil {
		return
	}
	if h.convert(func(p *Pair) { at.change(p, f.of) }) {
		h.noteForm(example, f.of(example))
	}
}

// Misread says how all that was read differs from all that was written, as in "the written values are numbers, but reads
// return strings". The reads were then probably misunderstood, so a value that was never written is not evidence of a
// violation. It returns "" if any read has the same type as a write.
func (h History) Misread() string {
	at := placesIn(h.Pairs)
	if !at.known || at.whole || at.sums {
		return ""
	}
	written, read := map[string]bool{}, map[string]bool{}
	h.values(at, func(_ place, v any, writes bool) {
		switch {
		case v == nil:
		case writes:
			written[kindOf(v)] = true
		default:
			read[kindOf(v)] = true
		}
	})
	for kind := range read {
		if written[kind] {
			return ""
		}
	}
	if len(written) == 0 || len(read) == 0 {
		return ""
	}
	list := func(kinds map[string]bool) string {
		return strings.Join(slices.Sorted(maps.Keys(kinds)), "s and ") + "s"
	}
	return fmt.Sprintf("the written values are %s, but reads return %s", list(written), list(read))
}
