package history

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// porcupineFields holds the fields of a porcupine.Operation, or of its Input or Output, by their squeezed names.
type porcupineFields map[string]any

// take removes and returns the first of the named fields that is there.
func (f porcupineFields) take(names ...string) (value any, found bool) {
	for _, name := range names {
		if value, found = f[name]; found {
			delete(f, name)
			return value, true
		}
	}
	return nil, false
}

// leftover returns the name of a field that was not taken and has something other than Go's zero value, or "".
func (f porcupineFields) leftover() string {
	var names []string
	for name, v := range f {
		if !isGoZero(v) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return slices.Min(names)
}

// isGoZero reports whether a value is what a field of a Go struct has if nothing was assigned to it.
func isGoZero(v any) bool {
	return slices.Contains([]any{nil, false, int64(0), "", Identity([]int64{})}, Identity(v))
}

// fieldsOf returns the fields of a value that was a map in the file.
func fieldsOf(v any) (fields porcupineFields, isMap bool) {
	fields = porcupineFields{}
	for _, entry := range elements(v) {
		name, value, _ := Two(entry)
		text, named := name.(string)
		if !named {
			return porcupineFields{}, false
		}
		fields[squeezed(text)] = value
	}
	return fields, IsList(v)
}

// porcupineOperation returns the fields on the stack if they are those of a porcupine.Operation, and otherwise nil.
func (d *records) porcupineOperation(r *record) porcupineFields {
	if r.seen&seenType != 0 {
		return nil
	}
	fields := porcupineFields{}
	for field := range slices.Chunk(d.stack, 2) {
		fields[squeezed(textOf(field[0]))] = field[1]
	}
	if fields["input"] == nil || fields["call"] == nil {
		return nil
	}
	return fields
}

// takePorcupine completes a record from the fields of a porcupine.Operation. Porcupine leaves Input and Output to each
// model, so this understands the usual names. It returns what is wrong if a field is left that may change the meaning.
func (d *records) takePorcupine(r *record, fields porcupineFields) (wrong string) {
	for at, name := range d.strange {
		if slices.Contains([]string{"clientid", "input", "output"}, squeezed(name)) {
			d.used |= 1 << at
		}
	}
	r.strange = 0 // the value is in Input or Output, and not in Metadata
	if client := fields["clientid"]; client != nil {
		d.set(r, "process", client)
	}

	r.Type = OK
	r.seen |= seenType | seenF
	r.span.hasInput = true
	if wrong := d.takeInput(r, fields["input"]); wrong != "" {
		return wrong
	}
	if wrong := takeOutput(r, fields["output"]); wrong != "" {
		return wrong
	}

	// An operation that never returned has no usable end.
	switch end := d.number(fields["return"]); {
	case end == nil, end == int64(-1), end == int64(math.MaxInt64), end == int64(0) && d.number(fields["call"]) != int64(0):
		r.Type = Info
	}
	return ""
}

// numberedKV and numberedEtcd are the functions of the example models in porcupine's tests, which many have copied.
var (
	numberedKV   = []string{"get", "put", "append"}
	numberedEtcd = []string{"read", "write", "cas"}
)

// takeInput sets the function, the key and the input.
func (d *records) takeInput(r *record, v any) (wrong string) {
	input, _ := fieldsOf(v)
	op, found := input.take("op", "operation", "f", "type", "kind", "method")
	if !found {
		return fmt.Sprintf(`invalid Input %s: expected fields such as {"Op":"put","Key":"x","Value":1}`, excerpt([]byte(textOf(v))))
	}

	name, named := op.(string)
	if !named {
		numbered := numberedKV
		if _, etcd := input["arg1"]; etcd {
			numbered = numberedEtcd
		}
		n, isNumber := op.(int64)
		if !isNumber || n < 0 || n >= int64(len(numbered)) {
			return fmt.Sprintf(`invalid Op %s: expected a name such as "get" or "put"`, excerpt([]byte(textOf(op))))
		}
		name = numbered[n]
		d.numberedOps = numbered
	}
	r.F = strings.ToLower(name)
	if r.F == "set" {
		r.F = "put"
	}

	key, _ := input.take("key", "k")
	r.Key = textOf(key)

	switch roleOf(r.F) {
	case reads, takes:
		input.take("value", "val", "v", "arg1")
	case swaps:
		old, found := input.take("from", "old", "oldvalue", "expected", "arg1")
		updated, alsoFound := input.take("to", "new", "newvalue", "arg2", "value")
		if !found || !alsoFound {
			return "the compare-and-set is missing its old or new value: expected From and To in Input"
		}
		r.span.input = d.listOf([]any{old, updated})
	default:
		r.span.input, _ = input.take("value", "val", "v", "arg1")
	}

	if name := input.leftover(); name != "" {
		return fmt.Sprintf("unknown field %q in Input: expected Op, Key and Value", name)
	}
	return ""
}

// takeOutput sets the outcome and the output.
func takeOutput(r *record, v any) (wrong string) {
	output, isMap := fieldsOf(v)
	value, _ := output.take("value", "val", "v", "values")
	if !isMap {
		value = v
	}
	if exists, _ := output.take("exists", "found"); exists == false {
		value = nil
	}

	does := roleOf(r.F)
	succeeded, reported := output.take("ok", "success")
	unknown, _ := output.take("unknown", "timeout")
	failure, _ := output.take("err", "error")
	if failure != nil && failure != "" && squeezed(textOf(failure)) != "ok" {
		r.Error = textOf(failure)
	}
	if name := output.leftover(); name != "" {
		return fmt.Sprintf("unknown field %q in Output: expected Value, Ok, Exists, Unknown or Err", name)
	}

	if !reported {
		succeeded = value
	}
	switch {
	case unknown == true:
		r.Type = Info
	case r.Error != "" && (does == reads || does == swaps && responseOf(r.Error).kind != noResponse):
		r.Type = Fail
	case r.Error != "", does == writes && succeeded == false:
		r.Type = Info
	case does == swaps && succeeded == false:
		r.Type = Fail
		r.ConditionFailed = true
	case does == swaps && succeeded != true:
		return "the compare-and-set is missing its result: expected Ok in Output"
	}

	r.Value = value
	_, isBool := value.(bool)
	saysNothing := isGoZero(value) || isBool
	if (does == swaps || does == writes) && saysNothing || does == adds && saysNothing && !isBool {
		r.Value = r.span.input
	}
	return ""
}
