package judge

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// partitionedRun returns a run in which n2 writes every 100 ms, and fails from 3 s until a time. A fault lasts from 3 s to 6 s.
func partitionedRun(resumes time.Duration, effects history.Effects, affected ...string) facts.Record {
	const began, healed, end = 3 * time.Second, 6 * time.Second, 9 * time.Second
	rec := facts.Record{Info: record.RunInfo{Nodes: []string{"n1", "n2", "n3"}, Concurrency: 1, LoadEnd: end}}
	for at := time.Duration(0); at < end; at += 100 * time.Millisecond {
		index := 2 * len(rec.History.Pairs)
		p := history.Pair{Index: index, End: index + 1, F: "write", Input: int64(index), Node: "n2", Call: at, Return: at + time.Millisecond}
		p.Outcome = history.OK
		if at >= began && at < resumes {
			p.Outcome = history.Fail
		}
		rec.History.Pairs = append(rec.History.Pairs, p)
	}
	rec.History.Strikes = []history.Strike{
		{State: history.Healed, TookEffect: true, Effects: effects, Nodes: affected, Began: began, Start: began, Heal: healed, End: healed},
	}
	return rec
}

func TestFaultsThatAreTooShortForAFailoverAreNoted(t *testing.T) {
	const missing, observed = "none", "observed"
	partition := history.Effects{Partitions: true}
	elected := partitionedRun(6*time.Second, partition, "n1")
	elected.Events = []record.Event{{Kind: record.NodeLeads, Node: "n3", At: 5900 * time.Millisecond}}

	for name, c := range map[string]struct {
		rec  facts.Record
		want string
	}{
		"a short partition":   {partitionedRun(6*time.Second, partition, "n1"), missing},
		"a short crash":       {partitionedRun(7*time.Second, history.Effects{Restarts: true}, "n1"), missing},
		"writes resume":       {partitionedRun(5*time.Second, partition, "n1"), observed},
		"a late election":     {elected, observed},
		"a follower":          {partitionedRun(0, partition, "n1"), ""},
		"no majority remains": {partitionedRun(6*time.Second, partition, "n1", "n3"), ""},
		"clock skew":          {partitionedRun(6*time.Second, history.Effects{ShiftsClocks: true}, "n1"), ""},
	} {
		j := judged(t, c.rec)
		failover, notes := j.State.Metrics.Failover.String(), j.Account.Notes
		if failover != c.want || (len(notes) > 0) != (c.want == missing) {
			t.Errorf("%s: the failover is %q, want %q; the notes are %q", name, failover, c.want, notes)
		}
	}
}
