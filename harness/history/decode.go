package history

import (
	"bytes"
	"fmt"
	"math"
	"strings"
	"time"
)

// decoder reads lines of JSON. It reflects on nothing and allocates only what the operation keeps.
type decoder struct {
	in    *interner
	b     []byte
	i     int
	seen  seen
	text  []byte  // a string with escapes, unescaped
	ints  []int64 // a list being read
	stack []any   // the elements of other lists that have not ended
	loose bool    // strings may hold control characters, as in EDN
}

// seen is a set of fields, and of what is unusual about them.
type seen uint16

const (
	seenIndex seen = 1 << iota
	seenTime
	seenProcess
	seenType
	seenF
	seenSeconds // the time has a fraction
	seenField   // one that capsize does not write
	seenPoint   // a value such as 12.0, which capsize writes only where all are of this type
)

// problem is an error while reading on: nil where there is none.
type problem = *ParseError

// fail is an error that names what stands at a place and what was expected there.
func (d *decoder) fail(at int, expected string) problem {
	return &ParseError{Column: at + 1, Text: fmt.Sprintf("found %s, expected %s", found(d.b, at), expected)}
}

func (d *decoder) space() {
	for d.i < len(d.b) && d.b[d.i] <= ' ' && strings.IndexByte(" \t\r\n", d.b[d.i]) >= 0 {
		d.i++
	}
}

// take skips space and one expected character.
func (d *decoder) take(c byte, expected string) problem {
	if d.i < len(d.b) && d.b[d.i] == c {
		d.i++
		return nil
	}
	d.space()
	if d.i >= len(d.b) || d.b[d.i] != c {
		return d.fail(d.i, expected)
	}
	d.i++
	return nil
}

// peek skips space and returns the next character, 0 at the end.
func (d *decoder) peek() byte {
	d.space()
	if d.i < len(d.b) {
		return d.b[d.i]
	}
	return 0
}

// line reads an operation from a line into op, which is empty.
func (d *decoder) line(line []byte, op *Op) problem {
	d.b, d.i, d.seen, d.stack = line, 0, 0, d.stack[:0]
	if p := d.take('{', `an operation such as {"i":0,"t":0,"p":0,"type":"invoke","f":"read"}`); p != nil {
		return p
	}
	if d.peek() != '}' {
		for {
			if p := d.field(op); p != nil {
				return p
			}
			if c := d.peek(); c == ',' {
				d.i++
				continue
			}
			break
		}
	}
	if p := d.take('}', "',' or '}'"); p != nil {
		return p
	}
	if d.space(); d.i < len(d.b) {
		return d.fail(d.i, "the end of the line")
	}
	for _, need := range [...]struct {
		field seen
		name  string
	}{{seenType, `"type"`}, {seenF, `"f"`}, {seenProcess, `"p" (the process)`}} {
		if d.seen&need.field == 0 {
			return &ParseError{Column: 1, Text: "the operation is missing the required field " + need.name}
		}
	}
	return nil
}

// field reads "name":value into op.
func (d *decoder) field(op *Op) problem {
	var known byte
	// Most names are one letter, written without space: this saves a tenth of the time.
	if b := d.b[d.i:]; len(b) > 4 && b[0] == '"' && b[1] >= 'a' && b[2] == '"' && b[3] == ':' {
		known = fieldOf(b[1:2])
		d.i += 4
	} else {
		name, p := d.string("a quoted field name")
		if p != nil {
			return p
		}
		known = fieldOf(name)
		if p := d.take(':', "':'"); p != nil {
			return p
		}
	}
	d.space()
	switch known {
	case 'i':
		d.seen |= seenIndex
		return d.count(&op.Index, "an index")
	case 't':
		d.seen |= seenTime
		return d.duration(&op.Time)
	case 'p':
		d.seen |= seenProcess
		return d.count(&op.Process, "a process number")
	case 'y':
		d.seen |= seenType
		return d.opType(&op.Type)
	case 'f':
		d.seen |= seenF
		return d.name(&op.F)
	case 'k':
		return d.name(&op.Key)
	case 'v':
		return d.value(op)
	}
	return d.rare(known, op)
}

// rare reads the fields that most lines are without.
func (d *decoder) rare(field byte, op *Op) problem {
	switch field {
	case 'n':
		return d.name(&op.Node)
	case 'e':
		return d.name(&op.Error)
	case 'r':
		return d.integer(&op.Revision, "a revision")
	case 'd':
		return d.duration(&op.Due)
	case 'F':
		return d.bool(&op.Final)
	case 'R':
		return d.bool(&op.Recovery)
	case 'h':
		return d.bool(&op.Hung)
	case 'a':
		return d.bool(&op.Aborted)
	case 'A':
		return d.bool(&op.Abandoned)
	case 'u':
		return d.bool(&op.ConditionFailed)
	case 'm':
		return d.bool(&op.Malformed)
	case 'L':
		return d.bool(&op.RateLimited)
	case 'W':
		return d.bool(&op.Pending)
	case 'J':
		return d.bool(&op.Rejected)
	case 'O':
		return d.bool(&op.MatchedAtOnce)
	case 'M':
		return d.name(&op.Form)
	}
	d.seen |= seenField
	return d.skip(0)
}

// fieldOf returns a letter for each field, and 0 for an unknown one.
func fieldOf(name []byte) byte {
	if len(name) == 1 {
		switch c := name[0]; c {
		case 'i', 't', 'p', 'f', 'k', 'v':
			return c
		}
		return 0
	}
	switch string(name) {
	case "type":
		return 'y'
	case "node":
		return 'n'
	case "err":
		return 'e'
	case "rev":
		return 'r'
	case "due":
		return 'd'
	case "final":
		return 'F'
	case "recovery":
		return 'R'
	case "hung":
		return 'h'
	case "aborted":
		return 'a'
	case "abandoned":
		return 'A'
	case "unmet":
		return 'u'
	case "malformed":
		return 'm'
	case "rate-limited":
		return 'L'
	case "work-pending":
		return 'W'
	case "request-rejected":
		return 'J'
	case "matched-at-once":
		return 'O'
	case "response-form":
		return 'M'
	}
	return 0
}

func (d *decoder) opType(t *Type) problem {
	at := d.i
	word, p := d.string("a type: invoke, ok, fail or info")
	if p != nil {
		return p
	}
	if t.UnmarshalText(word) != nil {
		return d.fail(at, "a type: invoke, ok, fail or info")
	}
	return nil
}

// name reads a string, and null as the empty one.
func (d *decoder) name(s *string) problem {
	if d.i < len(d.b) && d.b[d.i] == 'n' {
		*s = ""
		return d.word("null", "a string")
	}
	text, p := d.string("a string")
	if p == nil {
		*s, _ = d.in.text(text).(string)
	}
	return p
}

func (d *decoder) bool(v *bool) problem {
	if d.i < len(d.b) && d.b[d.i] == 't' {
		*v = true
		return d.word("true", "true or false")
	}
	*v = false
	return d.word("false", "true or false")
}

func (d *decoder) word(word, expected string) problem {
	if !bytes.HasPrefix(d.b[d.i:], []byte(word)) {
		return d.fail(d.i, expected)
	}
	if end := d.i + len(word); end < len(d.b) && isWord(d.b[end]) {
		return d.fail(d.i, expected)
	}
	d.i += len(word)
	return nil
}

// count reads an integer that cannot be negative.
func (d *decoder) count(n *int, what string) problem {
	var wide int64
	at := d.i
	if p := d.integer(&wide, what); p != nil {
		return p
	}
	if wide < 0 || wide > math.MaxInt {
		return d.fail(at, what+" that is not negative")
	}
	*n = int(wide)
	return nil
}

func (d *decoder) duration(t *time.Duration) problem {
	var nanos int64
	at := d.i
	if p := d.integer(&nanos, "a time in nanoseconds"); p != nil {
		return p
	}
	if nanos < 0 {
		return d.fail(at, "a time in nanoseconds that is not negative")
	}
	*t = time.Duration(nanos)
	return nil
}

// integer reads an integer and refuses every other number.
func (d *decoder) integer(n *int64, what string) problem {
	at := d.i
	v, _, whole, p := d.number()
	if p != nil {
		if d.i == at {
			return d.fail(at, what)
		}
		return p
	}
	if !whole {
		return d.fail(at, what+" (an integer)")
	}
	*n = v
	return nil
}
