package history

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"time"
)

// foreign builds a history from the operations of others, as leniently as Jepsen takes them itself: times may go
// backwards (the order of the lines is the order of events), an info may come without an invocation, and the nemesis is
// a process. What the file does not say is never held against a system.
type foreign struct {
	b       Builder
	nemesis nemesisLog
	counts  map[string]int // of the notes about what was guessed or left out
	invoked map[int]bool   // the processes that invoked something
	begun   []Pair         // operations without an invocation
	extra   int            // lines that the file does not have
}

// readForeign reads a file of others in one of their formats.
func readForeign(in *source, name, format string) (History, hints, error) {
	h := foreign{counts: make(map[string]int), invoked: make(map[int]bool)}
	d := newRecords(newLines(in, name), format)
	all, err := h.records(d)
	if err != nil {
		return History{}, hints{}, err
	}
	takeRepeatedKeys(all)
	p := cmp.Or(d.misread(all), h.order(all))
	h.b.history.Pairs = make([]Pair, 0, len(all)/2+1)
	for i := 0; p == nil && i < len(all); i++ {
		p = h.add(all[i])
		all[i] = nil // a long file must not need its memory twice
	}
	if p == nil && h.b.history.Lines == 0 {
		p = d.placed(d.fail(len(d.b), anOperation))
		p.Err = ErrEmpty
	}
	if p != nil {
		p.Name = name
		return History{}, hints{}, p
	}
	if len(d.strange) > 0 {
		h.b.Note("fields that are not understood were left out: %s", d.namesOf(math.MaxUint64))
	}
	if d.unended {
		h.b.Note("the last line has no newline: if it was cut short, so was its value")
	}
	in.note(&h.b)
	return h.finish(), hints{keyed: d.keyed, begun: len(h.begun)}, nil
}

// records reads all records of a file, up to one that was cut short.
func (h *foreign) records(d *records) (all []*record, err error) {
	for {
		r, err := d.next()
		switch {
		case err == nil:
			all = append(all, r)
			continue
		case errors.Is(err, io.ErrUnexpectedEOF) && len(all) > 0:
			h.b.Note("the file ends too early, and what it ends in was left out (%v)", err)
		case err != io.EOF:
			return nil, err
		}
		return all, nil
	}
}

// takeRepeatedKeys takes the key out of the values of a file in which each has it, as [Write] does for Jepsen, which
// knows no other place for it.
func takeRepeatedKeys(all []*record) {
	for _, r := range all {
		if key, _, ok := splitKey(r.Value); r.Key != "" && (!ok || key != r.Key) {
			return
		}
	}
	for _, r := range all {
		if r.Key != "" {
			_, r.Value, _ = splitKey(r.Value)
		}
	}
}

// bad is an error about an operation.
func (r *record) bad(format string, args ...any) problem {
	return &ParseError{Line: r.line, Column: r.column, Text: fmt.Sprintf(format, args...)}
}

// add takes the next operation.
func (h *foreign) add(r *record) problem {
	op, numbered := r.Op, r.seen&seenProcess != 0
	op.Index, op.Time = h.position(r)
	drain := op.F == "drain"
	if drain {
		op.F = "dequeue"
	}
	open, waiting := h.b.open[op.Process]
	switch {
	case op.Process == nemesis:
		h.nemesis.add(op.F, textOf(op.Value), op.Time)
		h.b.next, h.b.last = op.Index+1, op.Time
		return nil
	case op.Type == Invoke:
		h.invoked[op.Process] = true
	case !numbered || !waiting && !h.invoked[op.Process]:
		h.uninvoked(op)
		return nil
	case !waiting && op.Type == Info:
		h.counts["infos without an invocation were skipped"]++
		return nil
	case waiting:
		if p := h.complete(&h.b.history.Pairs[open], &op, r); p != nil {
			return p
		}
	}
	if drain && op.Type != Invoke {
		if op.Type != OK {
			return r.bad("found a drain that did not complete, so what it took is unknown")
		}
		h.drained(&op)
	}
	if err := h.b.Add(op); err != nil {
		p := r.bad("%s", err)
		p.Err = err
		return p
	}
	return nil
}

// complete fills in what only one of the two records of an operation says.
func (h *foreign) complete(call *Pair, op *Op, r *record) problem {
	if r.seen&seenF == 0 || call.F == "txn" {
		op.F = call.F
	}
	call.Key = cmp.Or(call.Key, op.Key)
	if op.Key != "" && op.Key != call.Key {
		return r.bad("process %d invokes %s of the key %s but completes that of %s", op.Process, op.F, call.Key, op.Key)
	}
	return nil
}

// position returns an index and a time that never go backwards, whatever the file has.
func (h *foreign) position(r *record) (index int, at time.Duration) {
	index, at = h.b.next, h.b.last
	if r.seen&seenIndex != 0 {
		index = max(index, r.Index+h.extra)
	}
	switch {
	case r.seen&seenTime == 0:
		h.counts["operations without a time were taken in the order of the file, 1 ns apart"]++
		if h.b.next > 0 && at < math.MaxInt64 {
			at++
		}
	case r.Time < at:
		h.counts["times that went backwards were moved up: the order of the file is the order of events"]++
	default:
		at = r.Time
	}
	return index, at
}

// uninvoked takes a completion without an invocation, as in a file that was cut, or that has nothing else.
func (h *foreign) uninvoked(op Op) {
	h.counts["operations without an invocation may have begun at any time before their completion"]++
	h.begun = append(h.begun, Pair{
		End: op.Index, F: op.F, Key: op.Key, Input: op.Value, Output: op.Value, Outcome: op.Type, Node: op.Node,
		Return: op.Time, Revision: op.Revision, Error: op.Error, Final: op.Final, ConditionFailed: op.ConditionFailed,
		Aborted: op.Aborted,
	})
	h.b.next, h.b.last = op.Index+1, op.Time
	h.b.history.Lines += 2
}

// drained makes a dequeue for each element that a drain took from a queue, and of the drain itself one that found it
// empty.
func (h *foreign) drained(op *Op) {
	for _, op.Value = range elements(op.Value) {
		h.uninvoked(*op)
		op.Index++
		h.extra++
	}
	op.Value = nil
}

// finish returns the history.
func (h *foreign) finish() History {
	all := &h.b.history
	if len(h.begun) > 0 {
		h.prepend(all)
	}
	for _, note := range slices.Sorted(maps.Keys(h.counts)) {
		h.b.Note("%d %s", h.counts[note], note)
	}
	var note string
	if all.Strikes, note = h.nemesis.strikes(h.b.last); note != "" {
		h.b.Note("%s", note)
	}
	return *all
}

// prepend lets the operations without an invocation begin before all others, each in a process of its own.
func (h *foreign) prepend(all *History) {
	n, process := len(h.begun), 0
	for i := range all.Pairs {
		p := &all.Pairs[i]
		process = max(process, p.Process+1)
		p.Index += n
		if p.End >= 0 {
			p.End += n
		}
	}
	for i := range h.begun {
		p := &h.begun[i]
		p.Process, p.Index, p.End = process+i, i, p.End+n
	}
	all.Pairs = append(h.begun, all.Pairs...)
}

// textOf writes a value where a name is wanted: a string as it is, everything else as JSON.
func textOf(v any) string {
	switch v := v.(type) {
	case nil:
		return ""
	case string:
		return v
	}
	return string(appendValue(nil, v, 0))
}
