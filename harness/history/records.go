package history

import (
	"bytes"
	"io"
	"regexp"
	"strings"
)

// record is a line of a history, or what is as much: an operation begins or ends.
type record struct {
	Op
	seen         seen
	strange      uint64 // the fields that were not understood and may hold a value, as bits of records.strange
	line, column int
	span         *span // nil unless it has a field that may be a start or an end
	drained      bool  // an element that a drain took, at any time while it ran
	inferred     bool  // an invocation that has no line of its own
	hasSet       bool  // one of its fields has an EDN set
	seeks        bool  // a Kafka consumer returns to the beginning of its logs
}

// records reads the operations of others, one after the other. It keeps no more of the file than it needs for one of
// them.
type records struct {
	forms
	in          *lines
	read        func(*record) (at int, p problem) // the next operation in the window, and its place; -1 if there is none
	processes   map[string]int                    // those with names
	strange     []string                          // the names of the fields that were not understood
	used        uint64                            // those of them that were understood after all, as bits
	numberedOps []string                          // what the numbers in porcupine's field Op were taken for; nil if there were none
	unended     bool                              // the last line of a log has no newline

	counted, line, lineStart int // how far lines were counted, how many ended, and where the last one begins
}

func newRecords(in *lines, format string) *records {
	json := format == FormatJSONL
	d := &records{
		forms: forms{decoder: decoder{in: newInterner(), loose: !json}, json: json},
		in:    in, processes: make(map[string]int),
	}
	d.read = d.mapped
	if format == FormatLog {
		d.read = d.logged
	}
	return d
}

// next returns the next operation, and [io.EOF] at the end of the file. If the file ends within an operation, the error
// wraps [io.ErrUnexpectedEOF].
func (d *records) next() (r *record, err error) {
	for {
		from := d.i
		r = new(record)
		sets := d.sets
		at, p := d.read(r)
		r.hasSet = d.sets > sets
		end := d.i
		if p != nil {
			end = p.Column
		}
		const word = 16 // what ends so close to the end of the window may go on behind it
		if !d.in.eof && end+word > len(d.b) {
			if err := d.more(from); err != nil {
				return r, err
			}
			continue
		}
		switch {
		case p != nil:
			if p.Column > len(d.b) && laterOperation.Match(d.b[min(at, len(d.b)):]) {
				p = &ParseError{Column: at + 1, Text: "unterminated operation: expected a closing " +
					"quote or bracket before the next operation"}
			} else if p.Column > len(d.b) {
				p.Err = io.ErrUnexpectedEOF
			}
			return r, d.placed(p)
		case at < 0:
			return r, io.EOF
		}
		r.line, r.column = d.place(at)
		return r, nil
	}
}

// laterOperation finds a line that begins another operation. A file was not just cut short if one follows.
var laterOperation = regexp.MustCompile(`(?i)\n[ \t,]*(#\S+)?\{.*(type\W+(invoke|ok|fail|info)\b|"call")`)

// more reads on, and drops what stands before a place.
func (d *records) more(from int) (err error) {
	d.place(from)
	d.b, err = d.in.more(from)
	d.i, d.stack = 0, d.stack[:0]
	d.counted, d.lineStart = 0, d.lineStart-from
	return err
}

func (d *records) placed(p problem) problem {
	p.Name = d.in.name
	p.Line, p.Column = d.place(p.Column - 1)
	return p
}

// place returns the line and the column of a place, which must not be before the last one.
func (d *records) place(at int) (line, column int) {
	passed := d.b[d.counted:min(at, len(d.b))]
	if n := bytes.Count(passed, []byte("\n")); n > 0 {
		d.line, d.lineStart = d.line+n, d.counted+bytes.LastIndexByte(passed, '\n')+1
	}
	d.counted += len(passed)
	return d.line + 1, d.counted - d.lineStart + 1
}

const anOperation = `an operation such as {:type :invoke, :f :read, :value nil, :process 0}, in EDN or JSON`

// mapped reads an operation that is a map in EDN or JSON. The brackets around all of them say nothing.
func (d *records) mapped(r *record) (at int, p problem) {
	for {
		at = d.i
		if p := d.gap(0); p != nil {
			return at, p
		}
		at = d.i
		switch {
		case d.i == len(d.b):
			return -1, nil
		case strings.IndexByte("[]()", d.b[d.i]) >= 0:
			d.i++
			continue
		case d.b[d.i] == '#':
			d.token()
		}
		if d.i == len(d.b) || d.b[d.i] != '{' {
			return at, d.fail(d.i, anOperation)
		}
		if p := d.fields(0); p != nil {
			return at, p
		}
		return at, d.take(r, at)
	}
}
