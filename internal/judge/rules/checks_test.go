package rules_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

var _ = register(
	example{
		rule: "failed-check", fired: "invalid", missed: "unknown",
		says: "failed",
		build: func(fires bool) *run {
			r := application()
			r.Info.Invariants = []record.InvariantResult{{Name: "stock", Verdict: pick(fires, consistency.Invalid, consistency.Unknown)}}
			return r
		},
	},
	example{
		rule: "failed-check", fired: "valid", missed: "valid",
		says: "recovered late",
		build: func(fires bool) *run {
			r := application()
			r.Info.Invariants = []record.InvariantResult{{Name: "stock", Verdict: consistency.Valid, RecoveredAt: pick(fires, r.fault().End+60*sec, 0)}}
			return r
		},
	},
	example{
		rule: "checks-decided", fired: "unknown", missed: "valid",
		says: "was not decided",
		build: func(fires bool) *run {
			r := application()
			r.Info.Invariants = []record.InvariantResult{{Name: "stock", Verdict: pick(fires, consistency.Unknown, consistency.Valid)}}
			return r
		},
	},
)

func TestAFailedCheckNamesTheFaultsSinceItPassed(t *testing.T) {
	const before, between, after = 1 * sec, 14 * sec, 100 * sec
	for name, c := range map[string]struct {
		passed, failed time.Duration
		faults         []int
		says           string
	}{
		"the first":          {before, between, []int{0}, "first failed after"},
		"the second":         {between, after, []int{1}, "first failed after pause:db"},
		"late damage":        {after, after + sec, []int{1}, "first failed after pause:db"},
		"either":             {before, after, []int{0, 1}, "last passed before"},
		"no fault":           {0, before, nil, "before the first fault"},
		"an earlier release": {0, 0, nil, "The check still failed"},
	} {
		r := application()
		r.injectAt(between+sec, "pause:db", history.Effects{Pauses: true}, "db")
		r.Info.Invariants = []record.InvariantResult{{Name: "stock", Verdict: consistency.Invalid, PassedAt: c.passed, FailedAt: c.failed}}
		f := judgeRun(t.Context(), r).Findings[0]
		if !slices.Equal(f.Faults, c.faults) || !strings.Contains(f.Explanation, c.says) {
			t.Errorf("%s: faults %v: %s", name, f.Faults, f.Explanation)
		}
	}
}
