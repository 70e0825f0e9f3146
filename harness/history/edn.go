package history

import (
	"bytes"
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
)

// forms reads EDN (github.com/edn-format/edn) as Clojure prints it, or JSON, and gives every value in the normal form
// of [Op.Value]: keywords and symbols are strings, sets and the [key value] of maps are sorted lists, and numbers that
// are neither integers nor floats of 64 bits stay as they are written. Nothing that differs becomes equal.
type forms struct {
	decoder
	json   bool // colons separate, and null is nil
	floats bool // 12.0 is not the integer 12
	keyed  bool // a value was marked as one of jepsen.independent
	sets   int  // how many sets were read
}

// gap skips what separates forms: space, commas, comments and discarded forms.
func (d *forms) gap(depth int) problem {
	for d.i < len(d.b) {
		switch c := d.b[d.i]; {
		case c == ';':
			line, _, _ := bytes.Cut(d.b[d.i:], []byte("\n"))
			d.i += len(line)
		case c <= ' ' && c != 0, c == ',', c == ':' && d.json:
			d.i++
		case bytes.HasPrefix(d.b[d.i:], []byte("#_")):
			d.i += 2
			if _, p := d.form(depth + 1); p != nil {
				return p
			}
		default:
			return nil
		}
	}
	return nil
}

// form reads a value.
func (d *forms) form(depth int) (any, problem) {
	if depth > MaxDepth {
		return nil, d.fail(d.i, "forms nested at most "+strconv.Itoa(MaxDepth)+" levels deep")
	}
	if p := d.gap(depth); p != nil {
		return nil, p
	}
	if d.i == len(d.b) {
		return nil, d.fail(d.i, "a value")
	}
	switch d.b[d.i] {
	case '(':
		return d.sequence(')', depth)
	case '[':
		from := d.i
		known := d.recall(depth)
		if d.i > from {
			return known.list, nil
		}
		list, p := d.sequence(']', depth)
		if p == nil {
			known.keep(d.b[from:d.i], list)
		}
		return list, p
	case '{':
		return d.mapping(depth)
	case '"':
		text, p := d.string("a string")
		if p != nil {
			return nil, p
		}
		return d.in.text(text), nil
	case '#':
		return d.tagged(depth)
	}
	return d.atom()
}

// upTo reads values up to a closing bracket, and leaves them on the stack.
func (d *forms) upTo(end byte, depth int) problem {
	for d.i++; ; {
		if p := d.gap(depth); p != nil {
			return p
		}
		switch {
		case d.i == len(d.b) || strings.IndexByte(")]}", d.b[d.i]) >= 0 && d.b[d.i] != end:
			return d.fail(d.i, "'"+string(end)+"'")
		case d.b[d.i] == end:
			d.i++
			return nil
		}
		v, p := d.form(depth + 1)
		if p != nil {
			return p
		}
		d.stack = append(d.stack, v)
	}
}

func (d *forms) sequence(end byte, depth int) (any, problem) {
	from := len(d.stack)
	p := d.upTo(end, depth)
	return d.pop(from), p
}

// pop takes what was pushed since the stack was so deep, as a list.
func (d *forms) pop(from int) any {
	list := d.stack[from:]
	d.stack = d.stack[:from]
	return d.listOf(list)
}

// listOf copies a list into normal form.
func (d *forms) listOf(list []any) any {
	if slices.ContainsFunc(list, func(v any) bool { _, isInt := v.(int64); return !isInt }) {
		return d.in.values.list(list)
	}
	d.ints = d.ints[:0]
	for _, v := range list {
		n, _ := v.(int64)
		d.ints = append(d.ints, n)
	}
	return d.in.integers.list(d.ints)
}

// mapping reads a map. Jepsen's bank moves money with {:from 0 :to 1 :amount 5}, which is [from to amount] here.
func (d *forms) mapping(depth int) (any, problem) {
	from := len(d.stack)
	if p := d.fields(depth + 1); p != nil { // it becomes a list of lists
		return nil, p
	}
	flat := d.stack[from:]
	transfer := make([]any, 3)
	for i := 0; i < len(flat) && len(flat) == 2*len(transfer); i += 2 {
		if at := slices.Index([]any{"from", "to", "amount"}, flat[i]); at >= 0 {
			transfer[at] = flat[i+1]
		}
	}
	if !slices.Contains(transfer, nil) {
		d.stack = d.stack[:from]
		return d.listOf(transfer), nil
	}
	entries := make([]any, 0, len(flat)/2)
	for entry := range slices.Chunk(flat, 2) {
		if name, ok := entry[0].(string); ok && d.json { // JSON has no other names, but accounts are numbers
			if n, ok := canonical(name); ok {
				entry[0] = n
			}
		}
		entries = append(entries, d.listOf(entry))
	}
	d.stack = d.stack[:from]
	return sorted(d.listOf(entries)), nil
}

// fields reads a map, and leaves its keys and values on the stack.
func (d *forms) fields(depth int) problem {
	at, from := d.i, len(d.stack)
	p := d.upTo('}', depth)
	if p == nil && (len(d.stack)-from)%2 != 0 {
		return &ParseError{Column: at + 1, Text: "found a map with an odd number of forms, expected a value for each key"}
	}
	return p
}

// tagged reads what begins with #. A tag says of which type its value is, which does not matter here.
func (d *forms) tagged(depth int) (any, problem) {
	d.i++
	switch {
	case d.i < len(d.b) && d.b[d.i] == '{':
		d.sets++
		set, p := d.sequence('}', depth)
		return sorted(set), p
	case d.i < len(d.b) && d.b[d.i] == '"': // a regular expression
		return d.form(depth + 1)
	case d.i < len(d.b) && d.b[d.i] == '#': // ##NaN and the infinities
		d.i++
		return d.in.text(d.token()), nil
	}
	tag := string(d.token())
	d.keyed = d.keyed || strings.HasPrefix(tag, "jepsen.independent") || strings.HasSuffix(tag, "MapEntry")
	return d.form(depth + 1)
}

// token reads up to the next delimiter.
func (d *forms) token() []byte {
	from := d.i
	for d.i < len(d.b) && !delimiters[d.b[d.i]] {
		d.i++
	}
	return d.b[from:d.i]
}

// atom reads a number, a keyword, a symbol, a character, true, false or nil.
func (d *forms) atom() (any, problem) {
	at := d.i
	word := d.token()
	if len(word) == 0 {
		return nil, d.fail(at, "a value")
	}
	digit := word[0]
	if len(word) > 1 && (digit == '-' || digit == '+') {
		digit = word[1]
	}
	if digit >= '0' && digit <= '9' {
		return d.quantity(word), nil
	}
	switch text := string(word); {
	case text == "true", text == "false":
		return text == "true", nil
	case text == "null" && d.json, text == "nil" && !d.json:
		return nil, nil
	case d.json:
		return nil, d.fail(at, "a value")
	}
	return d.in.text(bytes.TrimLeft(bytes.TrimLeft(word, ":"), `\`)), nil // one byte at a time is much faster
}

// quantity reads 12, -3N, 4.5, 1e3 and 2.50M. 12.0 is the integer 12: many languages print either for one number. It
// returns everything else, such as 1/3, as it is written.
func (d *forms) quantity(word []byte) any {
	n, err := strconv.ParseInt(string(bytes.TrimSuffix(word, []byte("N"))), 10, 64)
	if err == nil {
		return d.in.integer(n)
	}
	if !errors.Is(err, strconv.ErrRange) {
		f, err := strconv.ParseFloat(string(bytes.TrimSuffix(word, []byte("M"))), 64)
		switch {
		case err == nil && !d.floats && isExactInteger(f):
			return d.in.integer(int64(f))
		case err == nil:
			return f
		}
	}
	return d.in.text(word)
}

// isExactInteger reports whether a float is a whole number, and small enough to be exact.
func isExactInteger(f float64) bool { return f == math.Trunc(f) && math.Abs(f) < 1<<53 }

// number reads an index, a time or a process, whose type does not matter: "12" and 12.0 are 12. It returns everything
// that is no number as it is.
func (d *forms) number(v any) any {
	if text, ok := v.(string); ok && text != "" {
		v = d.quantity([]byte(strings.TrimSpace(text)))
	}
	if f, ok := v.(float64); ok && isExactInteger(f) {
		return int64(f)
	}
	return v
}

// delimiters are the bytes that end a word.
var delimiters = func() (is [256]bool) {
	for c := range byte(' ' + 1) {
		is[c] = true
	}
	for _, c := range []byte("()[]{}\";,") {
		is[c] = true
	}
	return is
}()

// canonical reads a number that is written as numbers are printed.
func canonical(text string) (int64, bool) {
	n, err := strconv.ParseInt(text, 10, 64)
	return n, err == nil && strconv.FormatInt(n, 10) == text
}

// sorted puts a list that has no order of its own into one: pairs by their first element, integers by size and before
// all others, and these as JSON writes them.
func sorted(list any) any {
	switch list := list.(type) {
	case []int64:
		slices.Sort(list)
	case []any:
		slices.SortStableFunc(list, func(a, b any) int {
			x, isInt := first(a).(int64)
			y, isToo := first(b).(int64)
			switch {
			case isInt && isToo:
				return cmp.Compare(x, y)
			case isInt:
				return -1
			case isToo:
				return 1
			}
			return bytes.Compare(appendValue(nil, a, 0), appendValue(nil, b, 0))
		})
	}
	return list
}
