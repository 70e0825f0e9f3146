package nodelog

import (
	"regexp"
	"strings"
)

// color matches any control sequence of ECMA-48, because colors often come with others, such as the one that clears a line.
var color = regexp.MustCompile(`\x1b\[[0-?]*[ -/]*[@-~]`)

// WithoutColors removes the escape sequences with which servers such as NATS color their logs.
func WithoutColors(log string) string {
	if !strings.Contains(log, "\x1b[") {
		return log
	}
	return color.ReplaceAllString(log, "")
}
