package history

import (
	"fmt"
	"strings"
	"testing"
)

func logLine(process int, kind, f string, fields string) string {
	return fmt.Sprintf(`{"process":%d,"type":%q,"f":%q,%s}`, process, kind, f, fields) + "\n"
}

func TestJoinedLogsAreSorted(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want []string // operations, in order
		note string
	}{
		"logs of clients": {
			logLine(0, "invoke", "w", `"time":10`) + logLine(0, "ok", "w", `"time":20`) + logLine(0, "invoke", "w", `"time":60`) + logLine(0, "ok", "w", `"time":70`) +
				logLine(1, "invoke", "r", `"time":30`) + logLine(1, "ok", "r", `"time":40`),
			[]string{"0 w <nil> -> <nil> ok 0-1", "1 r <nil> -> <nil> ok 2-3", "0 w <nil> -> <nil> ok 4-5"},
			"2 concatenated logs, so the operations were sorted by time, which assumes that all processes share a clock",
		},
		"an index that all logs share": {
			logLine(0, "invoke", "w", `"index":0,"time":5`) + logLine(0, "ok", "w", `"index":3,"time":5`) +
				logLine(1, "invoke", "r", `"index":1,"time":5`) + logLine(1, "ok", "r", `"index":2,"time":5`),
			[]string{"0 w <nil> -> <nil> ok 0-3", "1 r <nil> -> <nil> ok 1-2"},
			"sorted by index",
		},
		"times of a slow clock: nobody knows what came first": {
			logLine(0, "invoke", "w", `"time":1`) + logLine(0, "ok", "w", `"time":2`) + logLine(0, "invoke", "w", `"time":2`) + logLine(0, "ok", "w", `"time":3`) +
				logLine(1, "invoke", "r", `"time":2`) + logLine(1, "ok", "r", `"time":2`),
			[]string{"0 w <nil> -> <nil> ok 0-2", "1 r <nil> -> <nil> ok 1-4", "0 w <nil> -> <nil> ok 3-5"},
			"sorted by time",
		},
		"times that step back a little": {
			logLine(0, "invoke", "w", `"time":10`) + logLine(1, "invoke", "r", `"time":9`) + logLine(0, "ok", "w", `"time":20`) + logLine(1, "ok", "r", `"time":21`),
			[]string{"0 w <nil> -> <nil> ok 0-2", "1 r <nil> -> <nil> ok 1-3"},
			"out of order and raised to the preceding timestamp",
		},
		"seconds, as of Python": {
			logLine(0, "invoke", "w", `"time":1700000000.5`) + logLine(0, "ok", "w", `"time":1700000001`) + logLine(1, "invoke", "r", `"time":1700000000.25`) + logLine(1, "ok", "r", `"time":1700000000.75`),
			[]string{"1 r <nil> -> <nil> ok 0-2", "0 w <nil> -> <nil> ok 1-3"},
			"sorted by time",
		},
		"dates": {
			logLine(0, "invoke", "w", `"time":"2026-01-01T10:00:00.5Z"`) + logLine(0, "ok", "w", `"time":"2026-01-01T10:00:01Z"`) +
				logLine(1, "invoke", "r", `"time":"2026-01-01 10:00:00.1"`) + logLine(1, "ok", "r", `"time":"2026-01-01T11:00:00.2+01:00"`),
			[]string{"1 r <nil> -> <nil> ok 0-1", "0 w <nil> -> <nil> ok 2-3"},
			"sorted by time",
		},
	} {
		h, _ := read(t, c.text, ReadOptions{})
		t.Run(name, func(t *testing.T) {
			same(t, c.want, operations(h))
			if notes := strings.Join(h.Notes, "\n"); !strings.Contains(notes, c.note) {
				t.Errorf("notes %s", notes)
			}
			if h.Pairs[0].Call > 100 {
				t.Errorf("the first call is at %v", h.Pairs[0].Call)
			}
		})
	}
}

// Two histories in a file have nothing in common: what one wrote, the other must not be blamed for.
func TestTwoHistoriesAreNotOne(t *testing.T) {
	text := string(sampleLines(100, 1))
	_, _, err := Read(strings.NewReader(text+text), "h", ReadOptions{})
	if err == nil || !strings.Contains(err.Error(), "expected a single history, or concatenated logs with distinct processes") {
		t.Error(err)
	}
	clients := logLine(0, "invoke", "w", `"time":10`) + logLine(0, "ok", "w", `"time":70`) + logLine(0, "invoke", "r", `"time":30`) + logLine(0, "ok", "r", `"time":40`)
	_, _, err = Read(strings.NewReader(clients), "h", ReadOptions{})
	if err == nil || err.Error() != "h:3:1: time 30ns appears after time 70ns: expected a single history, or concatenated logs with distinct processes" {
		t.Error(err)
	}
}
