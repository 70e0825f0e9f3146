package judge

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

func TestASystemThatNeedsAnOperatorIsNotAccused(t *testing.T) {
	rec := facts.Record{Info: record.RunInfo{Nodes: []string{"n1", "n2", "n3"}}}
	hit := func(node string) {
		rec.History.Strikes = append(rec.History.Strikes, history.Strike{State: history.Healed, Start: 1, Nodes: []string{node}})
	}
	excuse := func() string {
		outage := rules.State{Claims: []rules.Claim{{Rule: ruleWithID(t, "lasting-outage"), Lapse: &rules.Lapse{}}}}
		return strings.Join(applied(t, facts.Of(rec), outage, "outage-needing-operator").Doubts(ruleWithID(t, "lasting-outage")), "\n")
	}

	hit("n1")
	hit("n1")
	rec.Info.ManualRecovery = "https://example.com/bootstrap"
	if why := excuse(); why != "" {
		t.Errorf("after faults on one node: %s", why)
	}

	hit("n2")
	if why := excuse(); !strings.Contains(why, "example.com/bootstrap") {
		t.Errorf("after faults on two nodes: %q", why)
	}
	rec.Info.ManualRecovery = ""
	if why := excuse(); why != "" {
		t.Errorf("without such a page: %s", why)
	}
}

func TestStalledWorkDoesNotExplainTheLossOfAnAppliedWrite(t *testing.T) {
	const visible, waiting = 0, 2
	h := history.History{Pairs: []history.Pair{
		{Index: visible, F: "add", Key: "k", Input: int64(1), Outcome: history.OK},
		{Index: waiting, F: "add", Key: "k", Input: int64(2), Outcome: history.OK},
		{Index: 4, F: "read", Key: "k", Output: []int64{1}, Outcome: history.OK},
	}}
	f := facts.Of(facts.Record{Info: record.RunInfo{Application: &record.Application{}}, History: h})
	f.Info.UnderLoad.Relieved = time.Minute
	stalled := facts.Setback{Differences: []recovery.Difference{{Aspect: recovery.NoWork, MissedWrites: 1}}}
	stalled.To = time.Minute
	f.UnderLoad = func() facts.UnderLoad { return facts.UnderLoad{Setbacks: []facts.Setback{stalled}} }

	for write, want := range map[int]int{visible: 1, waiting: 0} {
		loss := rules.Claim{Finding: record.Finding{Guarantee: consistency.Durable, Wrong: []int{write}}, Rule: ruleWithID(t, "anomaly")}
		s := applied(t, f, rules.State{Claims: []rules.Claim{loss}}, "waiting-writes")
		findings, notes := s.Findings(), accountOf(s).Notes
		if len(findings) != want || len(notes) != 1 {
			t.Errorf("write %d: findings %+v, notes %q", write, findings, notes)
		}
	}
}
