package rules_test

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

var _ = register(
	example{
		rule: "wiped-majority", fired: "allowed", missed: "invalid",
		says: "the disks of a majority of the nodes were wiped",
		build: func(fires bool) *run {
			r := datastore()
			r.wipe(r.Info.Nodes[:pick(fires, 2, 1)]...)
			r.loseWrite()
			return r
		},
	},
	example{
		rule: "excluded-fault", fired: "allowed", missed: "invalid",
		says: "the promises of store do not cover power loss",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Exclusions = []consistency.Exclusion{{Fault: "unplug"}}
			r.unplug("n3")
			r.loseWrite()
			if !fires {
				r.event(record.Event{Kind: record.ReplicasInSync, Node: "n3", At: faultStart, InSync: "n1"})
			}
			return r
		},
	},
)

// expectVerdict checks the verdict on a run.
func expectVerdict(t *testing.T, name string, r *run, want string) {
	t.Helper()
	if j := judgeRun(t.Context(), r); j.Decision.Verdict.String() != want {
		t.Errorf("%s: want %s, got %s", name, want, describe(j))
	}
}

func TestWhatAPowerLossExcuses(t *testing.T) {
	discardNothing := func(r *run) { r.fault().Effects.DiscardedNothing = true }
	excludeKills := func(window time.Duration) func(*run) {
		return func(r *run) {
			r.Info.Exclusions = append(r.Info.Exclusions, consistency.Exclusion{Fault: "kill", Window: window})
		}
	}
	useMemory := func(r *run) { r.event(record.Event{Kind: record.StateOutsideDisk, Node: "n1", InMemory: true}) }
	syncWrites := func(r *run) { r.event(record.Event{Kind: record.WritesSynced, At: -sec}) }

	for name, c := range map[string]struct {
		changes []func(*run)
		want    string
	}{
		"it may have discarded something":          {nil, "allowed"},
		"it discarded nothing":                     {[]func(*run){discardNothing}, "invalid"},
		"it discarded nothing but /dev/shm":        {[]func(*run){discardNothing, useMemory}, "allowed"},
		"a kill may lose the write":                {[]func(*run){discardNothing, excludeKills(sec)}, "allowed"},
		"a kill may lose only more recent writes":  {[]func(*run){discardNothing, excludeKills(ms)}, "invalid"},
		"the servers sync":                         {[]func(*run){syncWrites}, "invalid"},
		"the servers sync, and kills are excluded": {[]func(*run){syncWrites, discardNothing, excludeKills(sec)}, "invalid"},
	} {
		r := datastore()
		r.Info.Exclusions = []consistency.Exclusion{{Fault: "unplug"}}
		r.unplug(r.Info.Nodes...)
		r.loseWrite()
		for _, change := range c.changes {
			change(r)
		}
		expectVerdict(t, name, r, c.want)
	}
}

func TestAPowerLossDidNotLoseWhatWasReadAfterIt(t *testing.T) {
	const kill = 12 * sec
	for name, c := range map[string]struct {
		nodes  []string
		lostAt time.Duration
		want   string
	}{
		"never read again":         {[]string{"n1"}, faultStart, "allowed"},
		"read after the restart":   {[]string{"n1"}, kill, "invalid"},
		"read from other replicas": {[]string{"n1", "n2", "n3"}, kill, "allowed"},
	} {
		r := newRun(sets, record.RunInfo{Target: "store", Nodes: c.nodes, Exclusions: []consistency.Exclusion{{Fault: "unplug"}}})
		r.unplug(c.nodes...)
		r.injectAt(kill, "kill", history.Effects{Restarts: true}, c.nodes...)
		r.hide(at(faultStart-200*ms), since(c.lostAt))
		expectVerdict(t, name, r, c.want)
	}
}

func TestLaterDamageDoesNotMakeAWipeOneOfAMajority(t *testing.T) {
	for damagedAt, want := range map[time.Duration]int{sec: 1, faultEnd + sec: 0} {
		r := datastore()
		r.wipe("n1")
		r.injectAt(damagedAt, "flip", history.Effects{Restarts: true, Damages: true}, "n2")
		r.History.Strikes[1].Damaged = []string{"n2"}
		if got := len(facts.MajorityWipes(r.Record)); got != want {
			t.Errorf("with damage at %v, there are %d such wipes", damagedAt, got)
		}
	}
}
