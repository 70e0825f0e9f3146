package harness

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

func TestTheEarliestViolationComesFirst(t *testing.T) {
	rec := soundRun()
	rec.Info.Schema = record.RunSchema
	rec.Info.Promises = []Guarantee{Linearizable}
	readAt := func(seconds time.Duration) history.Pair {
		return *call(&rec.History, "read", "n1", seconds*time.Second, seconds*time.Second+ms, history.OK)
	}
	anomaly := func(name string, g Guarantee, op history.Pair) Anomaly {
		return Anomaly{Name: name, Guarantee: g, Key: "k", Explanation: name, Witness: []history.Pair{op}, Impossible: op.Index}
	}
	aborted := anomaly("aborted read", Linearizable, readAt(5))
	lost := anomaly("lost write", Durable, readAt(11))
	stale := anomaly("stale read", Linearizable, readAt(8))
	early := readAt(2)
	stale.Proofs = []Proof{{Wrong: early.Index, Ops: []int{early.Index}, Key: "k", Explanation: "It was stale too."}}

	for want, anomalies := range map[string][]Anomaly{
		"stale read at 2.001s, rank 1; aborted read at 5.001s, rank 0; ":  {aborted, stale},
		"lost write at 11.001s, rank 0; aborted read at 5.001s, rank 1; ": {aborted, lost},
	} {
		checker := checked(func(context.Context, history.History) (Verdict, error) {
			return Verdict{Validity: Invalid, Anomalies: anomalies}, nil
		})
		got := ""
		for _, f := range Judge(t.Context(), rec, checker, Budget{}).Findings {
			got += fmt.Sprintf("%s at %s, rank %d; ", f.Name, f.At, f.Rank)
		}
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
