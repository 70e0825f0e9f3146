package figure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// IsOwnFailure reports whether a finding is a failed assertion or a failed test command.
func IsOwnFailure(f harness.Finding) bool {
	return testcommand.IsAssertionFinding(f.Name) || testcommand.IsTestFinding(f.Name)
}

// DrawOwnFailure shows the place and the details of an assertion, or the output of a command, in at most so many lines. The finding's
// faults follow.
func DrawOwnFailure(f harness.Finding, faults []record.FaultResult, width, most int) string {
	most = min(most, MaxStack)
	var lines []string
	for line := range strings.Lines(f.Log) {
		line = layout.Clean(strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "  "), layout.MaxSentenceLength)
		if strings.HasPrefix(line, "details: ") {
			lines = append(lines, layout.Wrap(line, width)...)
		} else {
			lines = append(lines, layout.Clip(line, width))
		}
	}
	switch {
	case len(lines) == 0:
	case testcommand.IsAssertionFinding(f.Name):
		lines = lines[1:min(len(lines), 1+most)] // the first repeats the message
	case nodelog.Marker(lines[0]) != "": // a panic says why at its start, and other output at its end
		lines = lines[:min(len(lines), most)]
	default:
		lines = lines[max(len(lines)-most, 0):]
	}

	const maxFaults = 3
	nearest, _ := NearestFaults(f, faults, maxFaults)
	slices.SortStableFunc(nearest, func(a, b record.FaultResult) int { return cmp.Compare(a.StartMS, b.StartMS) })
	if len(lines) > 0 && len(nearest) > 0 {
		lines = append(lines, "")
	}
	for _, fault := range nearest {
		span := "from " + layout.TimeAt(fault.StartMS)
		if fault.EndMS != nil {
			span = layout.TimeAt(fault.StartMS) + " to " + layout.TimeAt(*fault.EndMS)
		}
		lines = append(lines, layout.Clip(fmt.Sprintf("%s  %s", span, FaultText(fault)), width))
	}
	if len(lines) == 0 {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}
