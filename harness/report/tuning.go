package report

import (
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// A run records only the names and values of its tuning parameters, so reports supply the meanings of the built-in ones.
var (
	commonTuning = map[string]string{
		harness.SlowDisks: "maximum fsync latency",
		harness.SlowLinks: "maximum extra network latency",
	}
	raftTuning = map[string]string{
		"election":  "election timeout",
		"snapshots": "log entries between snapshots",
		"kept":      "log entries kept after a snapshot",
		"message":   "maximum log entries per message",
	}
)

// tuningOf describes each tuning parameter of a run: "disks=30ms (maximum fsync latency)".
func tuningOf(info harness.RunInfo) []string {
	system, _, _ := strings.Cut(info.Target, "/")
	var all []string
	for _, name := range slices.Sorted(maps.Keys(info.Tuning)) {
		meaning := commonTuning[name]
		if meaning == "" && system == "raft" {
			meaning = raftTuning[name]
		}

		text := clean(name, 40) + "=" + clean(info.Tuning[name], 120)
		if meaning != "" {
			text += " (" + meaning + ")"
		}
		all = append(all, text)
	}
	return all
}
