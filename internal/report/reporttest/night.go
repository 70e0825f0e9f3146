package reporttest

import (
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

// Night returns a night with a failure that has spread to other faults, and a test without a verdict. All texts come from elsewhere.
func Night(hostile string) nights.Night {
	var history []nights.Run
	for night := range 3 {
		for seed := range uint64(10) {
			for _, faults := range []string{"partition", "kill"} {
				r := nights.Run{Night: fmt.Sprintf("2026-12-1%d 01:17:00", night), Cell: faults, Target: "db" + hostile, Faults: faults,
					Seed: seed, Verdict: harness.Valid}
				if seed < 4 && (faults == "partition" || night == 2) {
					r.Verdict, r.What, r.Command = harness.Invalid, "6 reads were stale"+hostile, "capsize run db"+hostile
					r.Failure = nights.Fingerprint{Target: r.Target, Guarantee: harness.Linearizable, Anomaly: "stale read", Faults: faults}
				}
				history = append(history, r)
			}
		}
	}
	history = append(history, nights.Run{Night: "2026-12-12 01:17:00", Cell: "mute" + hostile, Target: "mute", Faults: "kill",
		What: "nobody answered" + hostile})
	for i := range history {
		history[i].Migrate() // it derives the outcomes from the failure
	}
	plan := []nights.Cell{
		{Name: "partition"}, {Name: "kill"},
		{Name: "mute" + hostile, Target: "mute", Faults: "kill"},
		{Name: "late" + hostile, Target: "db" + hostile, Faults: "pause"},
	}
	began := time.Date(2026, 12, 12, 1, 17, 0, 0, time.UTC)
	return nights.Judge(nights.State{Name: "2026-12-12 01:17:00", Began: began, Spent: 232 * time.Minute, Finished: true,
		Plan: plan}, history)
}
