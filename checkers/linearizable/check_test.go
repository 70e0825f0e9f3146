package linearizable

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// TestPanicReachesTheCaller: keys are checked in goroutines, where the harness could not recover from a mistake in a
// datatype.
func TestPanicReachesTheCaller(t *testing.T) {
	d := box()
	d.Apply = func(any, Operation) (any, bool) { panic("a mistake") }
	defer func() {
		if p := recover(); p != "a mistake" {
			t.Errorf("recovered %v", p)
		}
	}()
	pairs := []history.Pair{{F: "get", Outcome: history.OK, End: 1}}
	_, err := d.Checker(consistency.Budget{}).Check(t.Context(), history.History{Pairs: pairs})
	t.Error("no panic:", err)
}
