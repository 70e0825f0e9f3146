package nemesis_test

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/nemesis"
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

func TestARecordedScheduleNamesTheRareEventThatTheSeedSelected(t *testing.T) {
	strike := func(when, event string, planned, began time.Duration) history.Strike {
		return history.Strike{
			Fault: "kill:one", State: history.Healed, When: when, Event: event,
			PlannedAt: planned * time.Second, PlannedFor: time.Second, Began: began * time.Second, Start: began * time.Second,
		}
	}
	lines := nemesis.Recorded(nemesis.All(), []history.Strike{
		strike("0s after node logs a rare line", "n2 logs sending snapshot", 5, 1),
		strike("0s after node renames", "n1 renames 17.tmp to 17.snap", 6, 8),
	}, nil)

	if lines[0].When != "0s after node logs sending snapshot" || lines[0].At != time.Second ||
		lines[1].When != "0s after node renames" || lines[1].At != 6*time.Second {
		t.Errorf("got %+v", lines)
	}
}
