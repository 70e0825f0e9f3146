package history

import (
	"slices"
	"strings"
)

// misread returns an error if an operation has no value, but a field that is not understood and may be the value. It
// may not if it stands beside a value elsewhere: in a call, or in an answer to the same function.
func (d *records) misread(all []*record) problem {
	if len(d.strange) == 0 {
		return nil
	}
	beside := make(map[string]uint64) // by function; those of calls have no name
	for _, r := range all {
		switch {
		case r.Value == nil:
		case r.Type == Invoke:
			beside[""] |= r.strange
		default:
			beside[r.F] |= r.strange
		}
	}
	calls := make(map[int]*record) // by process
	for _, r := range all {
		if r.Type == Invoke {
			calls[r.Process] = r
			continue
		}
		f, strange, known := r.F, r.strange, r.Value != nil
		if call := calls[r.Process]; call != nil {
			f, strange, known = call.F, strange|call.strange, known || call.Value != nil
		}
		strange &^= beside[""] | beside[r.F]
		if r.Type == OK && !known && strange != 0 && !slices.Contains(withoutValue, Function(f)) {
			return r.bad(`the %s operation has no "value" field, and its value may be in an unknown field (%s)`, f, d.namesOf(strange))
		}
	}
	return nil
}

// withoutValue are functions that say all by their name.
var withoutValue = []string{"acquire", "release", "delete"}

// namesOf returns the names of fields that are not understood.
func (d *records) namesOf(strange uint64) string {
	var names []string
	for i, name := range d.strange {
		if strange&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return shorten(strings.Join(names, ", "))
}
