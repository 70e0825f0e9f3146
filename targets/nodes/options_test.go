package nodes

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/record"
)

func TestFindComplaint(t *testing.T) {
	options := record.Options{"flush_log": "7", "tickTime": "abc"}
	for log, want := range map[string][2]string{
		"flush_log set to 7\nunknown variable 'Flush-Log=7'\nusage: ...\n": {"flush_log", "unknown variable 'Flush-Log=7'"},
		"NumberFormatException: \"abc\"\n\tat parseInt\n":                  {"tickTime", `NumberFormatException: "abc"`},
		"flush_log set to 7\nfatal: out of memory after 7 s\n":             {},
	} {
		if name, line := findComplaint(log, options); [2]string{name, line} != want {
			t.Errorf("%q: got %q, %q, want %q", log, name, line, want)
		}
	}
}
