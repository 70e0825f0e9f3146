package lockstep_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// About one power loss in thirty keeps the count and loses the record.
func TestAPowerLossReordersUnsyncedWrites(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	var o outcome
	for seed := 1; seed <= 30 && o.results.Verdict != harness.Invalid; seed++ {
		p := crashes("unplug", "-disk counted -omit barrier")
		p.flags += fmt.Sprint(" --seed ", seed)
		o = p.run(t)
	}
	o.wantFinding(t, "a counted record is missing")
}

// Cassandra refuses to start if a file that a compaction has replaced comes back with another time.
func TestARemovedFileComesBackWithItsModificationTime(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	o := crashes("unplug", "-disk generations").run(t)
	o.wantVerdict(t, harness.Valid)
	if log := o.log(t, "n1"); !strings.Contains(log, "removing an old generation") {
		t.Errorf("no power loss has undone a removal:\n%s", log)
	}
}

func TestReservedSpaceSurvivesAFullDisk(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	o := plan{server: "store -reserve", schedule: []string{fault("fill:n1", 500*time.Millisecond, time.Second)}}.run(t)
	o.wantVerdict(t, harness.Unknown) // the server never noticed the fault
	if log := o.log(t, "n1"); strings.Contains(log, "cannot save") {
		t.Errorf("a write to reserved space has failed:\n%s", log)
	}
}

func TestAFullDiskRefusesWritesToAHole(t *testing.T) {
	testtier.System(t)
	inBothRuntimes(t, func(t *testing.T, runtimeFlag string) {
		p := plan{server: "store -sparse", flags: runtimeFlag + " --time-limit 4s", schedule: []string{fault("fill:n1", time.Second, time.Second)}}
		o := p.run(t)
		o.wantVerdict(t, harness.Valid)
		if log := o.log(t, "n1"); !strings.Contains(log, "no space left on device") {
			t.Errorf("no write has failed:\n%s", log)
		}
	})
}

// inBothRuntimes runs a test in simulation and with real processes. Its argument is the flag for the runtime.
func inBothRuntimes(t *testing.T, test func(t *testing.T, runtimeFlag string)) {
	t.Parallel()
	for _, runtime := range []string{"simulation", "native"} {
		t.Run(runtime, func(t *testing.T) {
			if runtime == "native" {
				nativetest.NeedUnplug(testtier.System(t))
			}
			t.Parallel()
			test(t, "--runtime "+runtime)
		})
	}
}

// InnoDB relies on this after a kill: its recovery does not sync the pages that it finds intact.
func TestAnySyncMakesADirectWriteDurable(t *testing.T) {
	testtier.Slow(t)
	inBothRuntimes(t, func(t *testing.T, runtimeFlag string) {
		p := plan{server: "store -disk direct", flags: runtimeFlag + " --time-limit 3s"}
		p.schedule = []string{fault("unplug:n1", time.Second, 100*time.Millisecond), fault("unplug:n1", 2*time.Second, 100*time.Millisecond)}
		p.run(t).wantVerdict(t, harness.Valid)

		p.server += " -omit sync"
		p.flags += " --failover 100ms" // the final reads need not wait long for late writes
		p.run(t).wantFinding(t, "lost")
	})
}

func TestAServerMayNotAcknowledgeWhatAFailedFsyncLost(t *testing.T) {
	testtier.Slow(t)
	inBothRuntimes(t, func(t *testing.T, runtimeFlag string) {
		p := plan{server: "store", flags: runtimeFlag + " --time-limit 3s", schedule: []string{fault("eio:n1:fsync", time.Second, time.Second)}}
		p.run(t).wantVerdict(t, harness.Valid)

		p.server = "store -omit rewrite"
		p.flags += " --failover 100ms" // the final reads need not wait long for late writes
		o := p.run(t)
		o.wantFinding(t, "lost")
		if log := o.log(t, "n1"); !strings.Contains(log, "retrying the sync") || strings.Contains(log, "cannot save") {
			t.Errorf("the first fsync must fail, and the second must succeed:\n%s", log)
		}
	})
}

// The store reads its log only when it starts, and then exits because of the error.
func TestAServerMayExitOnAReadError(t *testing.T) {
	inBothRuntimes(t, func(t *testing.T, runtimeFlag string) {
		o := plan{server: "store", flags: runtimeFlag + " --time-limit 4s", schedule: []string{
			fault("eio:n1:read", 500*time.Millisecond, 2500*time.Millisecond),
			`- {at: 1s, for: 10ms, fault: "kill:n1", lane: 1}`,
		}}.run(t)
		o.wantVerdict(t, harness.Valid)
		if log := o.log(t, "n1"); !strings.Contains(log, "panic: read log: input/output error") {
			t.Errorf("the read did not fail:\n%s", log)
		}
	})
}
