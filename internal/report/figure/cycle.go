package figure

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// CycleRow is one step of a cycle of transactions: a read on one side missed the write on the other.
type CycleRow struct {
	Left, Right cell
	Back        bool // the read is on the right
}

// cell is what one transaction did. Name and When are "" if they are as in the row above.
type cell struct{ Name, When, Text, Note string }

// CycleOf returns the steps of a cycle in which each transaction missed what the next one wrote, or nil if the finding is
// anything else. Two transactions have a column each.
func CycleOf(f harness.Finding) []CycleRow {
	var rows []CycleRow
	for i, op := range f.Ops {
		next := f.Ops[(i+1)%len(f.Ops)]
		read, write, ok := missed(op, next)
		if !ok || len(f.Ops) < 2 {
			return nil
		}
		row := CycleRow{Left: read, Right: write}
		row.Left.Name, row.Left.When = transactionText(op)
		row.Right.Name, row.Right.When = transactionText(next)
		if i == 1 && len(f.Ops) == 2 {
			row = CycleRow{Left: cell{Text: write.Text}, Right: cell{Text: read.Text, Note: read.Note}, Back: true}
		}
		rows = append(rows, row)
	}
	return rows
}

// transactionText says where and when a transaction ran.
func transactionText(op record.OpResult) (name, when string) {
	name, when = fmt.Sprintf("Process %d", op.Process), layout.TimeAt(op.CallMS)
	if op.Node != "" {
		name += " on " + layout.Clean(op.Node, 20)
	}
	switch {
	case !isTimed(op):
		when = ""
	case op.ReturnMS != nil:
		when = strings.TrimSuffix(when, " s") + " to " + layout.TimeAt(*op.ReturnMS)
	}
	return name, when
}

// missed finds a read of one transaction that came before the other wrote to the same key. It finds none if the first one saw
// something else that the other wrote: then another anomaly is to be shown.
func missed(reader, writer record.OpResult) (read, write cell, ok bool) {
	steps, _ := layout.MicroOps(reader)
	written, _ := layout.MicroOps(writer)
	for i, r := range steps {
		sameKey := func(m history.MicroOp) bool { return layout.KeyText(m.Key) == layout.KeyText(r.Key) }
		if reader.Outcome != history.OK || !r.Reads() || slices.ContainsFunc(steps[:i], sameKey) {
			continue // it shows nothing of others, or the same again
		}
		theirs := slices.DeleteFunc(slices.Clone(written), func(m history.MicroOp) bool { return !sameKey(m) })
		if slices.ContainsFunc(theirs, func(m history.MicroOp) bool { return !m.Reads() && shows(r.Value, m) }) {
			return cell{}, cell{}, false
		}
		at := slices.IndexFunc(theirs, func(m history.MicroOp) bool { return !m.Reads() })
		if !ok && at >= 0 && precedes(r.Value, theirs) {
			w := theirs[at]
			read, write = cell{Text: "read " + layout.KeyText(r.Key), Note: missedNote(r.Value, w)},
				cell{Text: layout.Clean(w.F, 20) + " " + layout.ValueText(w.Value) + " to " + layout.KeyText(w.Key)}
			ok = true
		}
	}
	return read, write, ok
}

// missedNote says what a read returned that missed a write. The columns are narrow, so a long list is only counted.
func missedNote(read any, write history.MicroOp) string {
	const longest = 20
	text := layout.ValueText(read)
	if list, isList := history.Elements(read); isList && layout.IsAppend(write) && layout.Width(text) > longest {
		return prose.Counted(len(list), "element") + " without " + layout.ValueText(write.Value)
	}
	return "returned " + text
}

// precedes reports whether a value that was read is older than what a transaction wrote, whose steps on the key are given. The
// value of a register may as well be newer, unless it is the first one, or the one that the transaction found itself.
func precedes(value any, steps []history.MicroOp) bool {
	return value == nil || steps[0].Reads() && reflect.DeepEqual(steps[0].Value, value) ||
		slices.ContainsFunc(steps, layout.IsAppend)
}

// shows reports whether a value that was read is what a micro-operation wrote, or has it as an element.
func shows(read any, m history.MicroOp) bool {
	same := func(v any) bool { return reflect.DeepEqual(v, m.Value) }
	if list, isList := history.Elements(read); isList && layout.IsAppend(m) {
		return slices.ContainsFunc(list, same)
	}
	return same(read)
}
