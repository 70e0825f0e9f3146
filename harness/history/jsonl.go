package history

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"
)

// ReadJSONL reads history.jsonl; name is what errors call the file. It decodes on all processors, and beyond the
// history itself it needs a few MB, or a few times the memory of the longest line. A last line without a newline that
// cannot be read was cut short when its writer died: it is left out, with a note. Any other line that cannot be read is
// an error, and so is a file without a single operation.
//
// Operations share their values: callers must not change a list of the history.
func ReadJSONL(r io.Reader, name string) (History, error) {
	return readJSONL(r, name, 0)
}

// errForeign is about a file that others wrote. It may mean more than this reader takes from it.
var errForeign = errors.New("not written by capsize")

// readJSONL reads a history.jsonl, unless it has what shows that others wrote it.
func readJSONL(r io.Reader, name string, foreign seen) (History, error) {
	var (
		b        Builder
		invented int
		points   seen
		timed    bool
	)
	text, err := open(r, name)
	if err != nil {
		return History{}, err
	}
	in := newLines(text, name)
	for block, err := range decodeBlocks(in) {
		if err != nil {
			return History{}, err
		}
		for i := range block.ops {
			o := &block.ops[i]
			if o.seen&foreign&seenField != 0 {
				return History{}, errForeign
			}
			timed = timed || o.seen&seenTime != 0
			points |= o.seen & foreign & seenPoint
			if o.seen&(seenIndex|seenTime) != seenIndex|seenTime {
				invented++
				b.place(&o.Op, o.seen)
			}
			if err := b.Add(o.Op); err != nil {
				return History{}, &ParseError{Name: in.name, Line: o.line, Column: 1, Text: err.Error(), Err: err}
			}
		}
		if block.err != nil {
			return History{}, block.err
		}
		if p := block.torn; p != nil {
			if b.history.Lines == 0 {
				return History{}, p
			}
			b.Note("%s:%d: the last line is incomplete and was ignored (%s)", in.name, p.Line, p.Text)
		}
		b.expect(text.size, block.end)
	}
	if b.history.Lines == 0 {
		return History{}, emptyError(in)
	}
	if foreign != 0 && b.unkeyed || points != 0 && slices.ContainsFunc(b.history.Pairs, hasInteger) {
		return History{}, errForeign
	}
	text.note(&b)
	b.history.noteSome(invented, "line", `recorded without an index ("i") or a time ("t") and kept in file order`)
	b.history.Untimed = !timed
	return b.History(), nil
}

func hasInteger(p Pair) bool {
	_, in := p.Input.(int64)
	_, out := p.Output.(int64)
	return in || out
}

// place gives a line without an index or a time the next one.
func (b *Builder) place(op *Op, has seen) {
	if has&seenIndex == 0 {
		op.Index = b.next
	}
	if has&seenTime == 0 {
		op.Time = b.last + min(1, math.MaxInt64-b.last)
	}
}

// expect makes room for the operations to come in a file of a size, going by those in the bytes read so far. It looks
// again whenever twice as many were read. A size of 0 is unknown.
func (b *Builder) expect(size, read int64) {
	if b.history.Lines < max(b.look, 1<<10) {
		return
	}
	b.look = 2 * b.history.Lines
	pairs := float64(len(b.history.Pairs)) * float64(size) / float64(max(read, 1))
	const most = 100e6 // a file that begins with tiny lines must not ask for the world
	want := int(min(pairs*1.02+64, most))
	if want > cap(b.history.Pairs)*5/4 {
		b.history.Pairs = slices.Grow(b.history.Pairs, want-len(b.history.Pairs))
		usePages(b.history.Pairs)
	}
}

// refuseBinary returns an error for a file that is no text, before its contents confuse anyone.
func refuseBinary(in *lines, head []byte) error {
	if bytes.HasPrefix(head, []byte("PK\x03\x04")) {
		return in.errorAt(1, 1, "this is a zip archive: extract it first")
	}
	if at := bytes.IndexByte(head, 0); at >= 0 {
		if bytes.HasPrefix(head, []byte("JEPSEN")) {
			return in.errorAt(1, 1, "this is Jepsen's binary store, which capsize cannot read: check the test's history.edn or jepsen.log")
		}
		return in.errorAt(1, at+1, "found a NUL byte: this is a binary file, but a history must be text")
	}
	return nil
}

// emptyError is for a file with nothing in it.
func emptyError(in *lines) error {
	what := "the file is empty"
	if in.number > 0 {
		what = fmt.Sprintf("the file contains only blank lines (%d)", in.number)
	}
	e := in.errorAt(max(in.number, 1), 1, "%s: expected at least one operation", what)
	e.Err = ErrEmpty
	return e
}

// begin is the line of the invocation.
func (p *Pair) begin() Op {
	due := time.Duration(0)
	if p.Due != p.Call {
		due = p.Due
	}
	return Op{
		Index: p.Index, Time: p.Call, Process: p.Process, Type: Invoke, F: p.F, Key: p.Key, Value: p.Input,
		Node: p.Node, Due: due, Final: p.Final, Recovery: p.Recovery,
	}
}

// finish is the line of the completion.
func (p *Pair) finish() Op {
	return Op{
		Index: p.End, Time: p.Return, Process: p.Process, Type: p.Outcome, F: p.F, Key: p.Key, Value: p.Output,
		Node: p.Node, Error: p.Error, Revision: p.Revision, Hung: p.Hung, ConditionFailed: p.ConditionFailed, Aborted: p.Aborted,
		Abandoned: p.Abandoned, Malformed: p.Malformed, RateLimited: p.RateLimited, Pending: p.Pending,
		Rejected: p.Rejected, MatchedAtOnce: p.MatchedAtOnce, Form: p.Form,
	}
}
