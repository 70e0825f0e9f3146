package history

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"time"
)

// foreign builds a history from the operations of others, as leniently as Jepsen takes them itself: times may go
// backwards (the order of the lines is the order of events), an info may come without an invocation, and the nemesis is
// a process. What the file does not say is never held against a system.
type foreign struct {
	b             Builder
	nemesis       nemesisLog
	unusedProcess int          // the lowest number above those of all processes
	echoed        map[int]bool // see hints
	sets          bool         // see hints
	inferred      int          // invocations that the file does not have

	// Counts of lines, for the notes.
	lines, untimed, movedUp, strayInfos int
}

// readForeign reads a file of others in one of their formats.
func readForeign(in *source, name, format string, opts ReadOptions) (History, hints, error) {
	h := foreign{echoed: make(map[int]bool)}
	d := newRecords(newLines(in, name), format)
	d.floats = opts.exactTypes() && !d.json // JSON has one type of number
	all, err := h.records(d)
	if err != nil {
		return History{}, hints{}, err
	}

	takeRepeatedKeys(all)
	h.numberProcesses(all, d.processes)
	all, p := h.arrange(d, all)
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

	if names := d.namesOf(^d.used); names != "" {
		h.b.Note("ignored unknown fields: %s", names)
	}
	if ops := d.numberedOps; ops != nil {
		h.b.Note("guessed that Op 0 is %s, 1 is %s and 2 is %s, as in porcupine's tests", ops[0], ops[1], ops[2])
	}
	if d.unended {
		h.b.Note("the last line does not end in a newline, so its value may be truncated")
	}
	in.note(&h.b)
	return h.finish(), hints{keyed: d.keyed, sets: h.sets, echoed: h.echoed}, nil
}

// numberProcesses gives the processes that have names the lowest numbers above those in the file.
func (h *foreign) numberProcesses(all []*record, named map[string]int) {
	for _, r := range all {
		if r.seen&seenProcess != 0 && r.Process < firstNamed {
			h.unusedProcess = max(h.unusedProcess, r.Process+1)
		}
	}
	if len(named) == 0 {
		return
	}

	shift := h.unusedProcess - firstNamed
	h.unusedProcess += len(named)
	for _, r := range all {
		if r.Process >= firstNamed {
			r.Process += shift
		}
	}

	numbers := make([]string, len(named))
	for name, process := range named {
		numbers[process-firstNamed] = fmt.Sprintf("%s is %d", name, process+shift)
	}
	h.b.Note("assigned numbers to the named processes: %s", shorten(strings.Join(numbers, ", ")))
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
			h.b.Note("the file is truncated, so its incomplete last operation was ignored (%v)", err)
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
	op := r.Op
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
		if r.inferred && (r.span == nil || !r.span.hasInput) {
			h.echoed[op.Index] = true
		}
	case !waiting && op.Type == Info:
		h.strayInfos++
		return nil
	case waiting:
		if p := h.complete(&h.b.history.Pairs[open], &op, r); p != nil {
			return p
		}
	}
	if drain && op.Type != Invoke && op.Type != OK {
		return r.bad("this drain operation did not succeed, so the elements that it removed are unknown")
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
	if r.seen&seenF == 0 || call.F == "txn" || call.F == kafkaSeek && op.F == kafkaAssign {
		op.F = call.F
	}
	h.sets = h.sets || r.hasSet && op.Type == OK && roleOf(op.F) == reads
	call.Final = call.Final || op.Final
	call.Key = cmp.Or(call.Key, op.Key)
	if op.Key != "" && op.Key != call.Key {
		return r.bad("process %d invokes %s on key %q but completes it on key %q", op.Process, op.F, call.Key, op.Key)
	}
	return nil
}

// position returns an index and a time that never go backwards, whatever the file has.
func (h *foreign) position(r *record) (index int, at time.Duration) {
	index, at = h.b.next, h.b.last
	if r.seen&seenIndex != 0 {
		index = max(index, r.Index+h.inferred)
	}
	if r.inferred {
		h.inferred++
	} else {
		h.lines++
	}

	switch {
	case r.seen&seenTime == 0:
		if !r.inferred {
			h.untimed++
		}
		if h.b.next > 0 && at < math.MaxInt64 {
			at++
		}
	case r.Time >= at:
		at = r.Time
	case !r.inferred:
		h.movedUp++
	}
	return index, at
}

// finish returns the history.
func (h *foreign) finish() History {
	all := &h.b.history
	all.Untimed = h.untimed == h.lines
	all.noteSome(h.strayInfos, "info completion", "ignored because no matching invocation was found")
	if all.Order != ProcessOrder {
		all.noteSome(h.untimed, "line", untimedNote)
	}
	all.noteSome(h.movedUp, "timestamp", "out of order and raised to the preceding timestamp, because line order defines the order of events")

	var note string
	if all.Strikes, note = h.nemesis.strikes(h.b.last); note != "" {
		h.b.Note("%s", note)
	}
	return *all
}

const untimedNote = "recorded without a timestamp and kept in file order"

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
