package harness_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestTriggersInsideANode(t *testing.T) {
	for text, wantError := range map[string]string{
		"0s after node renames":                        "",
		"2ms after n2 syncs .wal":                      "",
		"0s after node logs retry after n2 leads":      "",
		"0s after node reaches wal/wal.go:812":         "",
		"0s after node reaches a rare site":            "",
		"0s after node reaches wal.go":                 "expected a call site",
		"0s after node logs":                           "expected a part of the line",
		"1ms before node renames":                      `"before" is not possible`,
		"0s after leader logs elected":                 "expected the name of a node",
		"0s after node deletes":                        `"node renames"`,
		"0s after n1 logs " + strings.Repeat("x", 300): "too long",
	} {
		trigger, err := harness.ParseTrigger(text)
		if wantError == "" && (err != nil || trigger.String() != text) || wantError != "" && (err == nil || !strings.Contains(err.Error(), wantError)) {
			t.Errorf("%q: got %q and %v, want the error %q", text, trigger, err, wantError)
		}
	}
}
