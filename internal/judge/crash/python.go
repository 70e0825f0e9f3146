package crash

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

var pythonFrame = regexp.MustCompile(`File "([^"]+)", line \d+, in (\S+)`)

func lastPythonFrameIn(lines []string) string {
	for _, line := range slices.Backward(lines) {
		if found := pythonFrame.FindStringSubmatch(line); found != nil {
			return path.Base(found[1]) + ":" + found[2]
		}
	}
	return ""
}

// tracebackIn returns the exception of the last traceback, whatever the name of its class.
func tracebackIn(lines []string) report {
	for i, line := range slices.Backward(lines) {
		if !strings.HasPrefix(strings.TrimSpace(line), "File ") || !pythonFrame.MatchString(line) {
			continue
		}
		source, rest := cutSource(lines[i+1:])
		if len(rest) == 0 || rest[0] == "" {
			break
		}
		return report{message: rest[0], place: lastPythonFrameIn(lines[i : i+1]), source: source}
	}
	return report{}
}

// cutSource returns the indented code that follows a frame, and the lines after it.
func cutSource(lines []string) (source string, rest []string) {
	end := 0
	for end < len(lines) && strings.HasPrefix(lines[end], "  ") {
		end++
	}
	return strings.Join(lines[:end], "\n"), lines[end:]
}
