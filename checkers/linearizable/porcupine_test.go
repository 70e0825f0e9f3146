package linearizable

import (
	"testing"

	"github.com/anishathalye/porcupine"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// TestPorcupine uses a register as a user of porcupine writes it.
func TestPorcupine(t *testing.T) {
	type input struct {
		put   bool
		value any
	}
	model := porcupine.Model{
		Init: func() any { return nil },
		Step: func(state, in, out any) (bool, any) {
			if i := in.(input); i.put {
				return true, i.value
			}
			return out == state, state
		},
	}
	d := Porcupine("mine", []Op{{F: "put"}, {F: "get", ReadOnly: true}}, model, func(op Operation) (in, out any) {
		return input{op.F == "put", op.Input}, op.Output
	})
	if err := d.Verify(boxOps...); err != nil {
		t.Error(err)
	}
	v, err := d.Checker(consistency.Budget{}).Check(t.Context(), history.History{Pairs: []history.Pair{
		{F: "put", Input: int64(1), Outcome: history.OK, Index: 0, End: 1},
		{F: "get", Output: int64(2), Outcome: history.OK, Index: 2, End: 3},
	}})
	if err != nil || v.Validity != consistency.Invalid {
		t.Errorf("%v, %s: %s", err, v.Validity, v.Reason)
	}
}
