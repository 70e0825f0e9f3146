package harness

import (
	"context"
	"math"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// comparing is a checker whose objects can be read on every node: they agree if the last answers of all nodes are the same.
type comparing struct{ Checker }

func (comparing) Convergence() Checker {
	return CheckerFunc("same", Converges, func(_ context.Context, h history.History) (Verdict, error) {
		last := map[string]history.Pair{}
		for _, p := range h.Pairs {
			if p.Final {
				last[p.Node] = p
			}
		}
		for node, p := range last {
			if p.Output != last["n1"].Output {
				return Verdict{Validity: Invalid, Anomalies: []Anomaly{{Name: "divergence", Summary: node + " differs", Witness: []history.Pair{p}}}}, nil
			}
		}
		return Verdict{Validity: Valid, Reason: "all nodes agreed"}, nil
	})
}

// TestNodesHaveTimeToAgree: the final reads are repeated until all nodes answer alike, for as long as a run may take. Without
// such a promise they are made once.
func TestNodesHaveTimeToAgree(t *testing.T) {
	for name, c := range map[string]struct {
		promise     Guarantee
		wrong       int64 // how many answers of n3 to final reads differ from those of the others
		verdict     Validity
		least, most int // rounds of final reads
	}{
		"at once":      {Converges, 0, Valid, 1, 1},
		"soon":         {Converges, 3, Valid, 4, 4},
		"never":        {Converges, math.MaxInt64, Invalid, 8, 30},
		"not promised": {Durable, math.MaxInt64, Valid, 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			test := fakeTest(t)
			began, left := sync.OnceValue(time.Now), atomic.Int64{}
			left.Store(c.wrong)
			var hasRecovered atomic.Bool // the first response after the load belongs to the test of recovery
			test.Target = promising{fakeTarget{answer: func(ctx context.Context, node string, _ int) (Result, error) {
				final := time.Since(began()) > test.TimeLimit
				res, err := okAfter(ctx, 5*time.Millisecond)
				if final && node == "n3" && hasRecovered.Swap(true) && left.Add(-1) >= 0 {
					res.Value = int64(2)
				}
				return res, err
			}}, []Guarantee{c.promise}}
			test.Workload.Checker = comparing{test.Workload.Checker}
			res, err := inBubble(t, test)
			if err != nil || res.Verdict != c.verdict {
				t.Fatalf("%s: %s, %v", res.Verdict, res.Reason, err)
			}
			rounds := 0
			for _, p := range res.Recorded.History.Pairs {
				if p.Final && p.Node == "n3" {
					rounds++
				}
			}
			if rounds < c.least || rounds > c.most {
				t.Errorf("%d rounds of final reads, expected %d to %d", rounds, c.least, c.most)
			}
		})
	}
}

// TestARunThatWasCutShortSaysNothingAboutAgreement: its nodes may just not have had the time.
func TestARunThatWasCutShortSaysNothingAboutAgreement(t *testing.T) {
	checker := comparing{fakeWorkload(alwaysValid).Checker}
	h := history.History{Pairs: []history.Pair{
		{Node: "n1", Outcome: history.OK, Output: int64(1), Final: true}, {Index: 2, End: 3, Node: "n2", Outcome: history.OK, Output: int64(2), Final: true},
	}}
	for status, want := range map[string]Validity{"done": Invalid, "interrupted": Unknown, "running": Unknown, "stood still": Unknown} {
		info := RunInfo{Schema: record.RunSchema, Status: status, Promises: []Guarantee{Converges}, Nodes: []string{"n1", "n2"}}
		var events []Event
		if status == "stood still" {
			info.Status, events = "done", []Event{{Kind: Stalled, At: time.Second, For: time.Second}}
		}
		res := Judge(t.Context(), Recorded{Info: info, History: h, Events: events}, checker, Budget{})
		if res.Verdict != want || res.Checks[1].Verdict != want {
			t.Errorf("%s: %s (%s), %+v", status, res.Verdict, res.Reason, res.Checks)
		}
	}
}
