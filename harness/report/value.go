package report

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// valueText formats a value of an operation. It accepts the types that history.Op allows, and those that encoding/json
// returns for them.
func valueText(v any) string { return clean(rawValue(v), longestValue) }

func rawValue(v any) string {
	switch v := v.(type) {
	case nil:
		return "nil"
	case string:
		return strconv.Quote(clean(v, longestValue))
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
		return listText(len(v), func(i int) string { return rawValue(v[i]) })
	case map[string]any, map[string]int:
		text, err := json.Marshal(v)
		if err != nil {
			return fmt.Sprint(v)
		}
		return string(text)
	}
	return fmt.Sprint(v)
}

// opText formats an operation, such as "write 12", "read -> 9" or "cas 3->5".
func opText(op harness.OpResult, focus focus) string {
	f := clean(op.F, 20)
	if standardName(op) == "cas" {
		if old, new, ok := history.Two(op.Input); ok {
			return f + " " + focus.valueText(op, op.Key, old) + "->" + focus.valueText(op, op.Key, new)
		}
	}
	if text, ok := txnText(op, focus); ok {
		return text
	}
	text := f
	if op.Input != nil {
		text += " " + focus.valueText(op, op.Key, op.Input)
	}
	if op.Output != nil && op.Outcome == history.OK && !reflect.DeepEqual(op.Input, op.Output) {
		text += " → " + focus.valueText(op, op.Key, op.Output)
	} else if op.Input == nil && op.Outcome == history.OK && fetches(op) {
		text += " → nil"
	}
	return text
}

// txnText formats a transaction, such as "append k3 4 · r k0 -> [1 2]". Without a response it shows the invocation.
func txnText(op harness.OpResult, focus focus) (string, bool) {
	var parts []string
	ops, ok := microOps(op)
	for _, m := range ops {
		text := clean(m.F, 20) + " " + keyText(m.Key)
		switch answered := op.Outcome == history.OK && op.Output != nil; {
		case m.Reads() && answered:
			text += " → " + focus.valueText(op, rawKey(m.Key), m.Value)
		case !m.Reads():
			text += " " + valueText(m.Value)
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, " · "), ok
}

// microOps returns what a transaction did, with the results if they are known; ok is false if the operation is none.
func microOps(op harness.OpResult) (all []history.MicroOp, ok bool) {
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
	return all, isList && isTransaction(op)
}

// isTransaction reports whether an operation is a transaction of the history format, whose input is a list of steps.
func isTransaction(op harness.OpResult) bool { return invocationOf(op).Access() == history.Transacts }

// keyText formats a key in a transaction, with quotes only if it needs them.
func keyText(v any) string {
	if s, isText := v.(string); isText && s != "" && !strings.ContainsAny(s, " \"") {
		return clean(s, longestValue)
	}
	return valueText(v)
}

// outcomeNote returns the suffix for an operation that is not ok.
func outcomeNote(op harness.OpResult) string {
	switch op.Outcome {
	case history.OK:
		return ""
	case history.Fail:
		return " (failed)"
	}
	return " (indeterminate)"
}
