package history

import (
	"bytes"
	"fmt"
	"hash/maphash"
	"math"
)

// value reads the field v.
func (d *decoder) value(op *Op) (p problem) {
	if d.i < len(d.b) && d.b[d.i] == '[' {
		op.Value, p = d.list(listKey{text: op.Key}, 1)
	} else {
		op.Value, p = d.scalar()
	}
	return p
}

// scalar reads a value that is no list.
func (d *decoder) scalar() (any, problem) {
	if d.i >= len(d.b) {
		return nil, d.fail(d.i, "a value")
	}
	switch c := d.b[d.i]; {
	case c == '"':
		text, p := d.string("a string")
		if p != nil {
			return nil, p
		}
		return d.in.text(text), nil
	case c == 'n':
		return nil, d.word("null", "a value")
	case c == 't' || c == 'f':
		var v bool
		p := d.bool(&v)
		return v, p
	case c == '-' || c >= '0' && c <= '9':
		n, f, whole, p := d.number()
		if p != nil {
			return nil, p
		}
		if whole {
			return d.in.integer(n), nil
		}
		if f == math.Trunc(f) {
			d.seen |= seenPoint
		}
		return f, nil
	}
	return nil, d.fail(d.i, "a value: null, true, false, a number, a string or a list of these")
}

// list reads a list of what belongs to a key.
func (d *decoder) list(of listKey, depth int) (list any, p problem) {
	from := d.i
	known := d.recall(depth)
	if d.i > from {
		return known.list, nil
	}
	if list, p = d.elements(of, depth); p == nil && d.seen&seenPoint == 0 {
		known.keep(d.b[from:d.i], list)
	}
	return list, p
}

// recall reads a list if the same text was read lately. If not, it returns where to keep the list.
func (d *decoder) recall(depth int) *phrase {
	const micro = 2 // how deep the micro-operations of transactions are
	text := d.b[d.i:]
	end := bytes.IndexByte(text, ']') + 1 // that of an inner list tells as much
	if depth > micro || end > maxTextSize || d.in.phrases == nil {
		return nil
	}
	known := &d.in.phrases[maphash.Bytes(textSeed, text[:end])%phraseCount]
	if known.list != nil && bytes.HasPrefix(text, known.text) {
		d.i += len(known.text)
	}
	return known
}

// elements reads a list whose text is not known.
func (d *decoder) elements(of listKey, depth int) (any, problem) {
	if depth > MaxDepth {
		return nil, d.fail(d.i, fmt.Sprintf("lists nested at most %d levels deep", MaxDepth))
	}
	d.i++
	switch c := d.peek(); {
	case c == ']':
		d.i++
		return []int64{}, nil
	case c == '-' || c >= '0' && c <= '9':
		if list := d.integers(of); list != nil {
			return list, nil
		}
	}
	for from := len(d.stack); ; {
		d.space()
		v, p := d.element(from, depth)
		if p != nil {
			return nil, p
		}
		d.stack = append(d.stack, v)
		switch d.peek() {
		case ',':
			d.i++
		case ']':
			d.i++
			list := d.in.values.list(d.stack[from:])
			d.stack = d.stack[:from]
			return list, nil
		default:
			return nil, d.fail(d.i, "',' or ']'")
		}
	}
}

// element reads an element of a list of which the others are on the stack. In a micro-operation a key is in front of
// its value.
func (d *decoder) element(from, depth int) (any, problem) {
	switch {
	case d.i >= len(d.b) || d.b[d.i] != '[':
		return d.scalar()
	case len(d.stack) == from:
		return d.list(listKey{}, depth+1)
	}
	return d.list(listKeyOf(d.stack[len(d.stack)-1]), depth+1)
}

// integers reads the elements of a list if all are integers. Elsewhere it returns nil, and stays where it is.
func (d *decoder) integers(of listKey) any {
	at := d.i
	text, _, closed := bytes.Cut(d.b[at:], []byte("]"))
	if !closed {
		return nil
	}
	d.ints = d.ints[:0]
	if n := bytes.Count(text, []byte(",")) + 1; n <= shortList || d.in.grown == nil {
		if !d.appendIntegers() {
			d.i = at
			return nil
		}
		return d.in.integers.list(d.ints)
	}
	grown := d.in.grownOf(of)
	if list := grown.beginning(text); list != nil {
		d.i += len(text) + 1
		return list
	}
	goesOn := grown.continues(text)
	if goesOn {
		d.i += len(grown.text) + 1
	}
	if !d.appendIntegers() {
		d.i = at
		return nil
	}
	if !goesOn {
		grown.list, grown.text = nil, grown.text[:0]
	}
	d.in.longest += len(text) - len(grown.text)
	return grown.grow(text, d.ints)
}

// appendIntegers reads up to the end of a list. It returns false if there is anything else than integers.
func (d *decoder) appendIntegers() bool {
	for {
		d.space()
		n, _, whole, p := d.number()
		c := d.peek()
		if p != nil || !whole || c != ',' && c != ']' {
			return false
		}
		d.ints = append(d.ints, n)
		if d.i++; c == ']' {
			return true
		}
	}
}

// skip reads a value of any kind and forgets it.
func (d *decoder) skip(depth int) problem {
	if depth > MaxDepth {
		return d.fail(d.i, fmt.Sprintf("values nested at most %d levels deep", MaxDepth))
	}
	switch d.peek() {
	case '[':
		return d.skipMany(']', depth)
	case '{':
		return d.skipMany('}', depth)
	case '"':
		_, p := d.string("a string")
		return p
	case 'n':
		return d.word("null", "a value")
	case 't', 'f':
		var v bool
		return d.bool(&v)
	}
	end := d.i
	for end < len(d.b) && isWord(d.b[end]) {
		end++
	}
	if !isFloat(d.b[d.i:end]) {
		return d.fail(d.i, "a value")
	}
	d.i = end
	return nil
}

// skipMany skips a list or an object, which ends with a brace.
func (d *decoder) skipMany(end byte, depth int) problem {
	if d.i++; d.peek() == end {
		d.i++
		return nil
	}
	for {
		if end == '}' {
			if _, p := d.string("a quoted field name"); p != nil {
				return p
			}
			if p := d.take(':', "':'"); p != nil {
				return p
			}
		}
		if p := d.skip(depth + 1); p != nil {
			return p
		}
		switch d.peek() {
		case ',':
			d.i++
		case end:
			d.i++
			return nil
		default:
			return d.fail(d.i, fmt.Sprintf("',' or '%c'", end))
		}
	}
}
