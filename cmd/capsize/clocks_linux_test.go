package main

import (
	"maps"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness/record"
)

// Where the last write wins, the clocks decide which side of a cut loses its writes. Raft never looks at them.
func TestWrongClocksInVirtualTime(t *testing.T) {
	wrong := func(target, shift string) map[int]bool {
		res := capsizetest.Run(t, "run", target, "--runtime", "simulation", "--nemesis", "partition:n1|n2,n3 + clock:n1:"+shift, "-n", "3",
			"--time-limit", "10s", "--rate", "50", "--seed", "1", "--json", "--out", t.TempDir())
		seen := slices.ContainsFunc(res.Faults, func(f record.FaultResult) bool { return f.Lane == 1 && f.TookEffect })
		if res.Error != "" || seen != (target == "lww") {
			t.Errorf("%s saw a wrong clock: %v; %s", target, seen, res.Error)
		}
		return res.WrongOps()
	}
	if maps.Equal(wrong("lww", "+1h"), wrong("lww", "-1h")) {
		t.Error("the same writes are lost, whichever clock is ahead")
	}
	if ops := wrong("raft", "-1h"); len(ops) > 0 {
		t.Errorf("raft has wrong operations: %v", ops)
	}
}
