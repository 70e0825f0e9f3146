package history

import (
	"strconv"
	"strings"
)

// change is a set of plain changes of form: the value stays what it is.
type change uint8

const (
	spelt   change = 1 << iota // "83" is 83, and ":a" is "a"
	boxed                      // [5] and {"value": 5} are 5
	nothing                    // "", [] and false are nil
	changes = iota
	every   = 1<<changes - 1
)

// form is a way to write values down.
type form struct {
	on   change
	part int // the part that counts of a list whose others are versions and the like, from 1; 0 for all
}

// of returns a value in the form.
func (f form) of(v any) any {
	if f.part > 0 {
		if list := elements(v); len(list) >= max(f.part, 2) {
			v = list[f.part-1]
			if value, ok := entryOf(v); ok {
				v = value
			}
		}
	}
	return plain(v, f.on)
}

func plain(v any, on change) any {
	switch v := v.(type) {
	case string:
		if on&spelt != 0 {
			if value := spelled(v); value != any(v) {
				return plain(value, on)
			}
		}
		if on&nothing != 0 && v == "" {
			return nil
		}
	case bool:
		if on&nothing != 0 && !v {
			return nil
		}
	case []int64, []any:
		list := elements(v)
		switch {
		case on&nothing != 0 && len(list) == 0:
			return nil
		case on&boxed == 0 || len(list) != 1:
			return eachOf(v, func(e any) any { return plain(e, on) })
		}
		if value, ok := entryOf(list[0]); ok {
			return plain(value, on)
		}
		return plain(list[0], on)
	}
	return v
}

// spelled returns the value that a text spells: a number, true, nil, or what else JSON has.
func spelled(text string) any {
	t := strings.TrimPrefix(strings.TrimSpace(text), ":")
	if t == "" {
		return t
	}
	if n, ok := canonical(t); ok {
		return n
	}
	switch t {
	case "true", "false":
		return t == "true"
	case "nil", "null", "None", "<nil>":
		return nil
	}
	switch last := t[len(t)-1]; {
	case last >= '0' && last <= '9' && t[0] <= '9':
		if f, err := strconv.ParseFloat(t, 64); err == nil {
			if n := int64(f); float64(n) == f {
				return n
			}
			return f
		}
	case strings.IndexByte(`[{"`, t[0]) >= 0:
		d := forms{decoder: decoder{in: new(interner), b: []byte(t)}, json: true}
		if v, p := d.form(0); p == nil && d.i == len(t) {
			return v
		}
	}
	return t
}

// entryOf takes an entry of a map apart, which is [name value].
func entryOf(v any) (value any, ok bool) {
	name, value, ok := Two(v)
	_, named := name.(string)
	return value, ok && named
}

// opened returns the list in a text, or in a map of one entry.
func opened(v any) (list any, ok bool) {
	if text, isText := v.(string); isText {
		list = spelled(text)
	} else if all, _ := v.([]any); len(all) == 1 {
		list, _ = entryOf(all[0])
	}
	if !IsList(list) {
		return nil, false
	}
	if inner, ok := opened(list); ok {
		return inner, true
	}
	return list, true
}

// kindOf names the kind of a value.
func kindOf(v any) string {
	switch v.(type) {
	case bool:
		return "boolean"
	case int64, float64:
		return "number"
	case string:
		return "string"
	}
	return "list"
}
