package history

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

const (
	nemesis    = -1      // the process of the faults
	firstNamed = 1 << 30 // the first process that has a name, until all numbers in the file are known
)

// A history has no place for the field :seek-to-beginning? of a Kafka assign, so such an assign is a function of its own.
const kafkaAssign, kafkaSeek = "assign", "seek-to-beginning"

// errField is the cause of an error in an operation whose syntax is right.
var errField = errors.New("missing or invalid field")

// take makes a record of the fields on the stack. It returns an error if one that is needed is missing or not
// understood.
func (d *records) take(r *record, at int) problem {
	defer func() { d.stack = d.stack[:0] }()
	bad := func(format string, args ...any) problem {
		return &ParseError{Column: at + 1, Text: fmt.Sprintf(format, args...), Err: errField}
	}
	for field := range slices.Chunk(d.stack, 2) {
		if field[1] == nil {
			continue
		}
		if expected := d.set(r, textOf(field[0]), field[1]); expected != "" {
			return bad("invalid %s %s: expected %s", textOf(field[0]), excerpt([]byte(textOf(field[1]))), expected)
		}
	}
	if fields := d.porcupineOperation(r); fields != nil {
		if wrong := d.takePorcupine(r, fields); wrong != "" {
			return bad("%s", wrong)
		}
	}
	if r.seeks && r.F == kafkaAssign {
		r.F = kafkaSeek
	}
	missing := r.missing()
	if missing == "" {
		return nil
	}
	var names []string
	for field := range slices.Chunk(d.stack, 2) {
		if field[1] != nil {
			names = append(names, textOf(field[0]))
		}
	}
	return bad("the operation is missing the required field %q (fields present: %s)", missing,
		cmp.Or(shorten(strings.Join(names, ", ")), "none"))
}

// missing names a field that the record cannot do without.
func (r *record) missing() string {
	if r.isTxn() {
		r.F = "txn"
	}
	switch {
	case r.seen&seenType == 0:
		return "type"
	case r.Type == Invoke && r.seen&seenProcess == 0:
		return "process"
	case r.Type == Invoke && r.F == "" && r.seen&seenF == 0:
		return "f"
	}
	return ""
}

// isTxn tells a transaction by its value, such as [[:append :x 1] [:r :y nil]]. Elle's need no function, and Jepsen
// calls some of them read and write.
func (r *record) isTxn() bool {
	parts, _ := r.Value.([]any)
	for _, part := range parts {
		name, _ := first(part).(string)
		if len(elements(part)) < 2 || microFunction(name) == "" {
			return false
		}
	}
	empty, isList := r.Value.([]int64)
	return len(parts) > 0 || r.seen&seenF == 0 && r.strange == 0 && (r.Value == nil || isList && len(empty) == 0)
}

// set takes a field, by its name in Jepsen's files or in those of capsize. It returns what was expected if the value is
// not understood.
func (d *records) set(r *record, name string, v any) (expected string) {
	switch name = strings.ToLower(strings.TrimPrefix(name, "capsize/")); name {
	case "type":
		r.seen |= seenType
		if r.Type.UnmarshalText([]byte(strings.ToLower(strings.TrimPrefix(textOf(v), ":")))) != nil {
			return "invoke, ok, fail or info"
		}
	case "f":
		r.seen |= seenF
		r.F = textOf(v)
	case "process", "p":
		r.seen |= seenProcess
		r.Process = d.process(v)
	case "value", "v":
		r.Value = v
	case "key", "k":
		r.Key = textOf(v)
	case "index", "i":
		if n, ok := d.number(v).(int64); ok && n >= 0 && n <= maxIndex/2 { // any other says nothing
			r.seen |= seenIndex
			r.Index = int(n)
		}
	case "time", "t":
		r.seen |= seenTime
		return d.setTime(r, d.number(v))
	default:
		d.setRare(r, name, v)
	}
	return ""
}

// setRare takes a field that most records are without.
func (d *records) setRare(r *record, name string, v any) {
	switch name {
	case "node":
		r.Node = textOf(v)
	case "error", "err":
		r.Error = textOf(v)
	case "rev":
		r.Revision, _ = d.number(v).(int64)
	case "due":
		due, _ := d.number(v).(int64)
		r.Due = time.Duration(max(due, 0))
	case "final", "final?":
		r.Final = v == true
	case "recovery":
		r.Recovery = v == true
	case "seek-to-beginning?", "seek-to-beginning":
		r.seeks = v == true
	case "hung":
		r.Hung = v == true
	case "aborted":
		r.Aborted = v == true
	case "abandoned":
		r.Abandoned = v == true
	case "malformed":
		r.Malformed = v == true
	case "rate-limited":
		r.RateLimited = v == true
	case "work-pending":
		r.Pending = v == true
	case "request-rejected":
		r.Rejected = v == true
	case "matched-at-once":
		r.MatchedAtOnce = v == true
	case "response-form":
		r.Form = textOf(v)
	case "unmet":
		r.ConditionFailed = v == true
	default:
		r.setSpan(name, v)
		d.setStrange(r, name, v)
	}
}

// setStrange remembers a field that is not understood.
func (d *records) setStrange(r *record, name string, v any) {
	const most = 64
	at := slices.Index(d.strange, name)
	if at < 0 && len(d.strange) < most {
		at, d.strange = len(d.strange), append(d.strange, name)
	}
	if _, isBool := v.(bool); !isBool && at >= 0 { // yes or no is nobody's value
		r.strange |= 1 << at
	}
}

// setTime takes the time in nanoseconds. A fraction shows that it is in seconds, as Python has them.
func (d *records) setTime(r *record, v any) (expected string) {
	switch v := v.(type) {
	case int64:
		r.Time = time.Duration(v)
		return ""
	case float64:
		if math.Abs(v) < math.MaxInt64/1e9 {
			r.seen |= seenSeconds
			r.Time = time.Duration(v * 1e9)
			return ""
		}
	case string:
		for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05", time.DateTime} {
			if at, err := time.Parse(layout, v); err == nil {
				r.Time = time.Duration(at.UnixNano())
				return ""
			}
		}
	}
	return "a number of nanoseconds"
}

// process returns the number of a process, also of one that has a name.
func (d *records) process(v any) int {
	if n, ok := d.number(v).(int64); ok && n >= 0 && n < firstNamed {
		return int(n)
	}
	name := strings.TrimPrefix(textOf(v), ":")
	if name == "nemesis" {
		return nemesis
	}
	n, ok := d.processes[name]
	if !ok {
		n = firstNamed + len(d.processes)
		d.processes[name] = n
	}
	return n
}
