package figure

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// errorWithin is the number of lines before a failure in which an error is likely to be about it.
const errorWithin = 5

// LastError quotes the error that a node logged just before the panic or assertion of a finding, or returns "". A panic
// often has only the consequence, such as a nil pointer. The excerpt of any other crash has the last lines anyway.
func LastError(in Input, f harness.Finding) string {
	header, _, _ := strings.Cut(f.Log, "\n")
	isItsEvent := func(e harness.Event) bool { return e.Log != "" && strings.HasPrefix(f.Log, e.Log) }
	event := slices.IndexFunc(in.Events, isItsEvent)
	if f.Crash == "" || nodelog.Marker(header) == "" || event < 0 {
		return ""
	}

	node := in.Events[event].Node
	lines := LogLines(in, node)
	failure := slices.IndexFunc(lines, func(l LogLine) bool {
		return nodelog.Marker(l.Text) != "" && strings.Contains(header, l.Text)
	})
	for _, line := range slices.Backward(lines[max(failure-errorWithin, 0):max(failure, 0)]) {
		// A fatal line is the logger's own record of the panic. etcd logs a failed command as a warning with an error.
		level := nodelog.LevelOf(line.Text)
		if level == nodelog.Error || level == nodelog.Warning && strings.Contains(line.Text, `"error":`) {
			return layout.Clean(node+" had just logged: "+line.Message(), layout.MaxLineLength)
		}
	}
	return ""
}
