// Package words formats operations, values and times for the checkers' explanations.
package words

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Gap says how much time passed between the completion of one operation and the invocation of another. It returns ""
// if there was no measurable gap, or if the history has no times.
func Gap(first, then history.Pair) string {
	if d := then.Call - first.Return; d >= time.Microsecond && then.Timed() {
		return prose.HowLong(d)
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
	return "immediately after"
}

// MaxSpelled is how many elements of a list [Spell] writes.
const MaxSpelled = 12

// Spell writes a value as it stands in a history, a long list by its beginning.
func Spell(v any) string {
	if s, isText := v.(string); isText {
		return fmt.Sprintf("%.60q", s)
	}
	if v == nil {
		return "nil"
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

// Whose names an operation by its process and node: "process 2's transaction on n1". It omits a node that need not have seen it.
func Whose(p history.Pair, noun string) string {
	if p.Endpoint().Server() == "" {
		return fmt.Sprintf("process %d's %s", p.Process, noun)
	}
	return fmt.Sprintf("process %d's %s on %s", p.Process, noun, p.Node)
}

// IsAre returns the verb that agrees with a count.
func IsAre(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// Lasted says when an operation was under way.
func Lasted(p history.Pair) string {
	switch {
	case !p.Timed() && !p.Returned():
		return fmt.Sprintf("invoked at event %d, never completed", p.Index)
	case !p.Timed():
		return fmt.Sprintf("events %d to %d", p.Index, p.End)
	}
	if !p.Returned() {
		return fmt.Sprintf("invoked at %s, never completed", prose.At(p.Call))
	}
	return fmt.Sprintf("%s to %s", prose.At(p.Call), prose.At(p.Return))
}

// Upper begins a sentence.
func Upper(s string) string {
	if s != "" && s[0] >= 'a' && s[0] <= 'z' {
		return string(s[0]-'a'+'A') + s[1:]
	}
	return s
}
