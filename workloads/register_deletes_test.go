package workloads_test

import (
	"testing"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

// Some deleted values return only after the load, when nothing but the final reads can see them.
func TestEveryLostDeleteIsCounted(t *testing.T) {
	w := workloads.RegisterDeletes()
	calls, final := w.New(load(0))
	s := newStore()
	var h history.History
	invoke := func(c harness.Call, worker int, isFinal bool) {
		result, err := w.Invoke(t.Context(), s, c)
		if err != nil {
			t.Fatal(err)
		}
		h.Pairs = append(h.Pairs, history.Pair{
			Index: 2 * len(h.Pairs), End: 2*len(h.Pairs) + 1, Process: worker,
			F: c.F, Key: c.Key, Input: c.Value, Output: result.Value, Outcome: history.OK, Final: isFinal,
		})
	}

	missed := map[string]int64{}
	for i, c := range take(t, calls, 1, 3000) {
		if c.F == "delete" && i >= 1000 && i < 1500 {
			missed[c.Key] = s.values[c.Key]
		}
		invoke(c, i%6, false)
	}
	for key, value := range missed {
		s.values[key] = value
	}
	for worker, reads := range drain(t, final, 6) {
		for _, c := range reads {
			invoke(c, 10+worker, true)
		}
	}

	v, err := w.Checker.Check(t.Context(), h)
	if err != nil {
		t.Fatal(err)
	}
	if len(missed) < 50 || len(v.Anomalies) == 0 || v.Anomalies[0].Name != linearizable.LostDelete || v.Anomalies[0].Count != len(missed) {
		t.Errorf("%d deletes were undone, but got %+v", len(missed), v.Anomalies)
	}
}
