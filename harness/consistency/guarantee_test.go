package consistency

import "testing"

func TestGuaranteesInclude(t *testing.T) {
	all := Guarantees()
	for i, g := range all {
		if !g.Includes(g) {
			t.Errorf("%s does not include itself", g)
		}
		for _, earlier := range all[:i] {
			if g.Includes(earlier) {
				t.Errorf("%s includes %s, which is listed before it", g, earlier)
			}
		}
		if err := CheckGuarantee(g); err != nil {
			t.Error(err)
		}
	}
	for _, c := range []struct {
		strong, weak Guarantee
		want         bool
	}{
		{Linearizable, ReadYourWrites, true},
		{Linearizable, DefiniteErrors, true},
		{Sequential, ReadYourWrites, false}, // the order may put a write before one that had completed earlier
		{SnapshotIsolation, ReadUncommitted, true},
		{Sequential, Durable, false}, // a lost write may have its place before all later reads of other processes
		{Linearizable, Converges, true},
		{Sequential, Converges, false}, // a node may answer from an old state for ever
		{Durable, Converges, false},    // what one node has kept, others may never hear of
		{Converges, Durable, false},    // of two values of a register, one is given up
		{StrictSerializable, ReadCommitted, true},
		{Serializable, Causal, false}, // a serial order need not respect the order of each process
		{SnapshotIsolation, RepeatableRead, false},
		{Linearizable, StrictSerializable, false},
		{Linearizable, StaysUp, false},
	} {
		if got := c.strong.Includes(c.weak); got != c.want {
			t.Errorf("%s includes %s: %t", c.strong, c.weak, got)
		}
	}
}
