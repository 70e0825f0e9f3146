package rules_test

import (
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// relapse makes n2 stay unready from the end of the load for some time.
func (r *run) relapse(length time.Duration) {
	r.Info.Aftermath.Relapses = []record.Relapse{{
		Node: "n2", Subject: "n2 was still not ready", Before: "n2 had been ready", From: loadEnd, To: loadEnd + length,
	}}
}

// standardRound replaces the run's fault with one for each situation, unless the fault is left out. n1 leads at first.
func (r *run) standardRound(leftOut string, isLed bool) {
	r.History.Strikes = nil
	inject := func(fault string, effects history.Effects, nodes ...string) {
		if fault != leftOut {
			r.injectAt(time.Duration(1+len(r.History.Strikes))*sec, fault, effects, nodes...)
			s := &r.History.Strikes[len(r.History.Strikes)-1]
			s.Paced, s.Heal, s.End = true, s.Start+500*ms, s.Start+500*ms
		}
	}
	inject("unplug:all", powerLoss, r.Info.Nodes...)
	for _, node := range pick(isLed, r.Info.Nodes[:1], r.Info.Nodes) {
		inject("kill:"+node, history.Effects{Restarts: true}, node)
		inject("pause:"+node, history.Effects{Pauses: true}, node)
		inject("partition:"+node, history.Effects{Partitions: true}, node)
	}
	if last := r.History.Strikes[len(r.History.Strikes)-1]; isLed {
		r.event(record.Event{Kind: record.NodeLeads, Node: "n1"})
		r.event(record.Event{Kind: record.NodeLeads, Node: "n2",
			At: pick(leftOut == "election", last.End+ms, last.End)})
	}
	inject("loss:n1", history.Effects{LosesPackets: true}, "n1")
	for _, node := range r.Info.Nodes {
		inject("roll:"+node, history.Effects{Restarts: true, Stops: true}, node)
	}
	inject("move:all", history.Effects{Restarts: true, Moves: true}, r.Info.Nodes...)
}

func TestASituationIsReachedOnlyByWhatHappened(t *testing.T) {
	for _, c := range []struct {
		leftOut string
		isLed   bool
		want    []string
	}{
		{"", true, nil},
		{"", false, nil},
		{"unplug:all", true, []string{"a power loss of all nodes"}},
		{"election", true, []string{"a failover from an isolated leader"}},
		{"kill:n1", true, []string{"a crash of the leader"}},
		{"partition:n2", false, []string{"the isolation of each node"}},
		{"pause:n3", false, []string{"a pause of each node"}},
		{"roll:n2", true, []string{"a rolling restart"}},
	} {
		r := datastore()
		r.standardRound(c.leftOut, c.isLed)
		if got := facts.Of(r.record()).UnreachedSituations(); !slices.Equal(got, c.want) {
			t.Errorf("without %q, and with isLed=%t, the run lacks %q, want %q", c.leftOut, c.isLed, got, c.want)
		}
	}
}

func TestReplicasThatStillDifferComeBeforeStaleReads(t *testing.T) {
	r := datastore()
	r.hide(at(10*sec), on("n2"))
	r.Info.Aftermath.ReplicasDiffered = true
	if j := judgeRun(t.Context(), r); len(j.Findings) < 2 || j.Findings[0].Name != consistency.Divergence {
		t.Errorf("the run is %s", describe(j))
	}
}

var _ = register(
	example{
		rule: "not-as-before", fired: "invalid", missed: "valid",
		says: "n2 was still not ready 22 s after the last fault healed",
		build: func(fires bool) *run {
			r := datastore()
			if fires {
				r.relapse(facts.MinOutage)
			}
			return r
		},
	},
	example{
		rule: "starved-nodes", fired: "unknown", missed: "invalid",
		says: "the host was overloaded",
		build: func(fires bool) *run {
			r := datastore()
			r.relapse(facts.MinOutage)
			// The wait lasts from the heal at 8 s until 30 s.
			r.Info.Starved = []record.Period{{From: 0, To: pick(fires, 19*sec+ms, 19*sec)}}
			return r
		},
	},
	example{
		rule: "unreached-situation", fired: "valid", missed: "valid",
		says: "untested: packet loss",
		build: func(fires bool) *run {
			r := datastore()
			r.standardRound(pick(fires, "loss:n1", ""), true)
			return r
		},
	},
	example{
		rule: "replica-turns", fired: "valid", missed: "valid",
		says: "untested: the data of n3, because other nodes won the elections",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Aftermath.TurnsFrom = finalStart
			r.Info.Aftermath.Unexamined = pick(fires, []string{"n3"}, nil)
			r.Info.Aftermath.WhyUnexamined = "other nodes won the elections"
			return r
		},
	},
	example{
		rule: "changed-address", fired: "invalid", missed: "invalid",
		says: "the address of n3 changed, and n2 kept the old one",
		build: func(fires bool) *run {
			r := datastore()
			r.inject("restart", history.Effects{Restarts: true, Moves: fires}, "n3")
			r.relapse(facts.MinOutage)
			r.Info.Aftermath.KeptOldAddress = []string{"n2"}
			return r
		},
	},
	example{
		rule: "ignored-condition", fired: "invalid", missed: "valid",
		says: "the server accepted a compare-and-set",
		build: func(fires bool) *run {
			r := datastore()
			r.promise(consistency.Nothing)
			r.Info.IgnoredCondition = pick(fires, &record.IgnoredCondition{Breach: "accepted a compare-and-set"}, nil)
			return r
		},
	},
)
