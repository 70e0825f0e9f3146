package layout

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// ValueText formats a value of an operation. It accepts the types that history.Op allows, and those that encoding/json
// returns for them.
func ValueText(v any) string { return Clean(RawValue(v), MaxValueLength) }

// RawValue is [ValueText] without the final cleaning and truncation.
func RawValue(v any) string {
	switch v := v.(type) {
	case nil:
		return "nil"
	case string:
		return strconv.Quote(Clean(v, MaxValueLength))
	case float64:
		if v == math.Trunc(v) && math.Abs(v) < 1<<53 {
			return strconv.FormatInt(int64(v), 10)
		}
		return strconv.FormatFloat(v, 'g', -1, 64)
	case json.Number:
		return v.String()
	case []int64:
		return listText(len(v), func(i int) string { return strconv.FormatInt(v[i], 10) })
	case []any:
		return listText(len(v), func(i int) string { return RawValue(v[i]) })
	case map[string]any, map[string]int:
		text, err := json.Marshal(v)
		if err != nil {
			return fmt.Sprint(v)
		}
		return string(text)
	}
	return fmt.Sprint(v)
}

// OpText formats an operation, such as "write 12", "read -> 9" or "cas 3->5".
func OpText(op record.OpResult, focus Focus) string {
	f := Clean(op.F, 20)
	if StandardName(op) == "cas" {
		if old, new, ok := history.Two(op.Input); ok {
			return f + " " + focus.ValueText(op, op.Key, old) + "->" + focus.ValueText(op, op.Key, new)
		}
	}
	if text, ok := txnText(op, focus); ok {
		return text
	}
	text := f
	if op.Input != nil {
		text += " " + focus.ValueText(op, op.Key, op.Input)
	}
	if op.Output != nil && op.Outcome == history.OK && !reflect.DeepEqual(op.Input, op.Output) {
		text += " → " + focus.ValueText(op, op.Key, op.Output)
	} else if op.Input == nil && op.Outcome == history.OK && IsFetch(op) {
		text += " → nil"
	}
	return text
}

// txnText formats a transaction, such as "append k3 4 · r k0 -> [1 2]". Without a response it shows the invocation.
func txnText(op record.OpResult, focus Focus) (string, bool) {
	var parts []string
	ops, ok := MicroOps(op)
	for _, m := range ops {
		text := Clean(m.F, 20) + " " + KeyText(m.Key)
		switch answered := op.Outcome == history.OK && op.Output != nil; {
		case m.Reads() && answered:
			text += " → " + focus.ValueText(op, rawKey(m.Key), m.Value)
		case !m.Reads():
			text += " " + ValueText(m.Value)
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, " · "), ok
}

// MicroOps returns what a transaction did, with the results if they are known; ok is false if the operation is none.
func MicroOps(op record.OpResult) (all []history.MicroOp, ok bool) {
	value := op.Input
	if op.Outcome == history.OK && op.Output != nil {
		value = op.Output
	}
	steps, isList := value.([]any)
	for _, step := range steps {
		m, ok := history.MicroOpOf(step)
		if !ok {
			return nil, false
		}
		all = append(all, m)
	}
	return all, isList && IsTransaction(op)
}

// IsTransaction reports whether an operation is a transaction of the history format, whose input is a list of steps.
func IsTransaction(op record.OpResult) bool { return InvocationOf(op).Access() == history.Transacts }

// KeyText formats a key in a transaction, with quotes only if it needs them.
func KeyText(v any) string {
	if s, isText := v.(string); isText && s != "" && !strings.ContainsAny(s, " \"") {
		return Clean(s, MaxValueLength)
	}
	return ValueText(v)
}

// OutcomeNote returns the suffix for an operation that is not ok.
func OutcomeNote(op record.OpResult) string {
	switch op.Outcome {
	case history.OK:
		return ""
	case history.Fail:
		return " (failed)"
	}
	return " (indeterminate)"
}

// InvocationOf returns as much of an operation as determines its access.
func InvocationOf(op record.OpResult) *history.Pair {
	return &history.Pair{F: op.F, Input: op.Input, Declared: op.Access}
}

// StandardName returns the name by which an operation gets its standard wording, or "" if it does not do what its name suggests.
func StandardName(op record.OpResult) string {
	undeclared := history.Pair{F: op.F, Input: op.Input}
	if InvocationOf(op).Access() != undeclared.Access() {
		return ""
	}
	return history.Function(op.F)
}

// IsFetch reports whether an operation fetches a value, so that a nil result means that there was none. Other operations,
// such as a delete, return nil because they have no result.
func IsFetch(op record.OpResult) bool {
	access := InvocationOf(op).Access()
	return access == history.Reads || access == history.Takes
}
