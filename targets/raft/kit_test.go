package raft

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/harnesstest"
)

// The clean target is held against the contracts that every target has.
func TestTargetKit(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a Raft cluster in real time")
	}
	t.Parallel()
	harnesstest.TargetKit{Answer: 500 * time.Millisecond}.Test(t, Targets()[0])
}
