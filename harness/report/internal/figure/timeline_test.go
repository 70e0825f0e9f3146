package figure

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

func TestFaultSentence(t *testing.T) {
	sides := [][]string{{"n1"}, {"n2", "n3"}}
	for want, f := range map[string]harness.FaultResult{
		"n1 was partitioned from n2, n3":          {Fault: "partition:one", Sides: sides},
		"messages from n2, n3 to n1 were blocked": {Fault: "partition:deaf", Sides: sides, OneWay: [][2]string{{"n2", "n1"}, {"n3", "n1"}}},
		"patroni on n2, n3 was paused":            {Fault: "pause:majority:patroni", Nodes: sides[1]},
		"kill":                                    {Fault: "kill"},
	} {
		f.Effects = history.InferEffects(f.Fault)
		if f.Effects != (history.Effects{}) && len(f.Nodes)+len(f.Sides) > 0 {
			f.Fault = "renamed" // the sentence must come from the effects
		}
		if got := FaultSentence(f); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// TestCycleOf: two transactions are drawn as a cycle only if each certainly came before the other wrote.
func TestCycleOf(t *testing.T) {
	type steps = []any
	step := func(f, key string, value any) any { return []any{f, key, value} }
	r := func(key string, value any) any { return step("r", key, value) }
	w := func(key string, value int64) any { return step("w", key, value) }
	push := func(key string, value int64) any { return step("append", key, value) }
	for name, c := range map[string]struct {
		a, b    steps
		outcome history.Type // of the second one
		cycle   bool
	}{
		"each read a key before the other wrote":    {steps{r("x", nil), w("y", 1)}, steps{r("y", nil), w("x", 2)}, history.OK, true},
		"both replaced the same value":              {steps{r("x", int64(1)), w("x", 2)}, steps{r("x", int64(1)), w("x", 3)}, history.OK, true},
		"each list lacks an element":                {steps{r("x", []int64{7}), push("y", 1)}, steps{r("y", []int64{}), push("x", 2)}, history.OK, true},
		"a value of a third one may be newer":       {steps{r("x", int64(9)), w("y", 1)}, steps{r("y", nil), w("x", 2)}, history.OK, false},
		"one read what it wrote itself":             {steps{w("x", 1), r("x", int64(1))}, steps{r("x", nil), w("x", 3)}, history.OK, false},
		"one saw something of the other":            {steps{r("x", nil), w("y", 1), w("z", 1)}, steps{r("y", nil), r("z", int64(1)), w("x", 2)}, history.OK, false},
		"one saw only the beginning of the other":   {steps{r("x", []int64{}), push("y", 1), push("y", 2)}, steps{r("y", []int64{1}), push("x", 3)}, history.OK, false},
		"what one read is not known, and no answer": {steps{r("x", nil), w("y", 1)}, steps{r("y", nil), w("x", 2)}, history.Info, false},
	} {
		ops := []harness.OpResult{
			{F: "txn", Input: c.a, Output: c.a, Outcome: history.OK}, {F: "txn", Input: c.b, Output: c.b, Outcome: c.outcome},
		}
		if cycle := CycleOf(harness.Finding{Ops: ops}); (cycle != nil) != c.cycle {
			t.Errorf("%s: drawn as %+v", name, cycle)
		}
	}
}
