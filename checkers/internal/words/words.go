// Package words says what operations did, and when, in the sentences of the checkers.
package words

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// Gap says how much time passed between the completion of one operation and the invocation of another. It returns ""
// if there was no measurable gap, or if the history has no times.
func Gap(first, then history.Pair) string {
	if d := then.Call - first.Return; d >= time.Microsecond && then.Timed() {
		return harness.HowLong(d)
	}
	return ""
}

// After says how long after something returned something else was called.
func After(first, then history.Pair) string {
	if gap := Gap(first, then); gap != "" {
		return gap + " after"
	}
	if !then.Timed() {
		return "after"
	}
	return "right after"
}

// MaxSpelled is how many elements of a list [Spell] writes.
const MaxSpelled = 12

// Spell writes a value as it stands in a history, a long list by its beginning.
func Spell(v any) string {
	if s, isText := v.(string); isText {
		return fmt.Sprintf("%.60q", s)
	}
	if v == nil {
		return "nothing"
	}
	if n, isWhole := v.(int64); isWhole {
		return strconv.FormatInt(n, 10)
	}
	all, isList := history.Elements(v)
	if !isList {
		return fmt.Sprint(v)
	}
	var parts []string
	for i, e := range all {
		if i == MaxSpelled {
			parts = append(parts, fmt.Sprintf("… %d more", len(all)-MaxSpelled))
			break
		}
		parts = append(parts, Spell(e))
	}
	return "[" + strings.Join(parts, " ") + "]"
}

// Who names the process and the node.
func Who(p history.Pair) string {
	if p.Node == "" {
		return fmt.Sprintf("process %d", p.Process)
	}
	return fmt.Sprintf("process %d on %s", p.Process, p.Node)
}

// Lasted says when an operation was under way.
func Lasted(p history.Pair) string {
	switch {
	case !p.Timed() && !p.Returned():
		return fmt.Sprintf("called at event %d, never returned", p.Index)
	case !p.Timed():
		return fmt.Sprintf("events %d to %d", p.Index, p.End)
	}
	if !p.Returned() {
		return fmt.Sprintf("called at %s, never returned", harness.At(p.Call))
	}
	return fmt.Sprintf("%s to %s", harness.At(p.Call), harness.At(p.Return))
}

// Upper begins a sentence.
func Upper(s string) string {
	if s != "" && s[0] >= 'a' && s[0] <= 'z' {
		return string(s[0]-'a'+'A') + s[1:]
	}
	return s
}
