package lockstep_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func misbehave(t *testing.T, how, flags string) outcome {
	t.Helper()
	return plan{server: "store -misbehave " + how, flags: flags}.run(t)
}

// wantUnsimulated requires an unknown verdict, and an event whose text and stack together contain all the texts.
func (o outcome) wantUnsimulated(t *testing.T, texts ...string) {
	t.Helper()
	o.wantVerdict(t, harness.Unknown)
	events := o.events(harness.Unsimulated)
	if !slices.ContainsFunc(events, func(e harness.Event) bool { return e.Node == "n1" && containsAll(e.Text+e.Log, texts...) }) {
		t.Errorf("no unsimulated event of n1 contains %q: %+v", texts, events)
	}
}

func TestACrashAfterAnUnsupportedSystemCallIsNotAViolation(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for how, call := range map[string]string{
		"inotify": "inotify_init1", "exec": "execve", "ignored-option": "SO_RCVLOWAT", "ignored-timeout": "SO_RCVTIMEO",
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			o := misbehave(t, how, "")
			o.wantUnsimulated(t, call, "main.misbehave")
			if len(o.events(harness.NodeCrashed)) == 0 {
				t.Errorf("the server did not crash:\n%s", o.log(t, "n1"))
			}
			if !strings.Contains(o.output, call) {
				t.Errorf("the report does not name %s:\n%s", call, o.output)
			}
		})
	}
}

func TestACrashAfterAToleratedSystemCallIsAViolation(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	misbehave(t, "inotify", "--tuning tolerate=inotify_init1").wantFinding(t, "function not implemented", "main.crashOn")
}

func TestAnEndlessLoopIsStoppedWithItsStack(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	misbehave(t, "spin-atomic", "").wantUnsimulated(t, "main.spinOnAtomic")
}

func TestHarmlessBehaviorIsValid(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for _, how := range []string{"spin-gosched", "spin-mutex", "spin-clock", "assert-holds", "unused-timeout"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			o := misbehave(t, how, "")
			o.wantVerdict(t, harness.Valid)
			if log := o.log(t, "n1"); !strings.Contains(log, "continued after "+how) {
				t.Errorf("the server did not continue:\n%s", log)
			}
			if events := o.events(harness.Unsimulated); len(events) > 0 {
				t.Errorf("the run has unsimulated events: %+v", events)
			}
		})
	}
}

// wantReported requires that a misbehavior causes exactly one unsimulated event, which names the call. With "", it must cause none.
func wantReported(t *testing.T, isSupervised bool, how, call string) {
	t.Helper()
	o := plan{server: "store -misbehave " + how, isSupervised: isSupervised}.run(t)
	if log := o.log(t, "n1"); !strings.Contains(log, "continued after "+how) {
		t.Errorf("the server did not continue after %s:\n%s", how, log)
	}

	events := o.events(harness.Unsimulated)
	switch {
	case call == "" && len(events) > 0:
		t.Errorf("%s has caused the unsimulated events %+v", how, events)
	case call != "" && (len(events) != 1 || !strings.Contains(events[0].Text, call)):
		t.Errorf("%s has caused the unsimulated events %+v, want one about %s", how, events, call)
	}
}

func TestRemovingPagesIsReportedOnlyForAFile(t *testing.T) {
	testtier.System(t)
	inBothSimulators(t, func(t *testing.T, isSupervised bool) {
		wantReported(t, isSupervised, "remove-memory", "")
		wantReported(t, isSupervised, "remove-file-pages", "madvise with MADV_REMOVE")
	})
}

func TestSegmentationAndBatchedReceivesAreReportedWhenTheyAreUsed(t *testing.T) {
	testtier.System(t)
	inBothSimulators(t, func(t *testing.T, isSupervised bool) {
		wantReported(t, isSupervised, "one-segment", "")
		wantReported(t, isSupervised, "two-segments", "setsockopt with UDP_SEGMENT")
		wantReported(t, isSupervised, "recvmmsg", "recvmmsg")
	})
}

func TestAPanicIsAFindingWithItsStack(t *testing.T) {
	t.Parallel()
	misbehave(t, "panic", "").wantFinding(t, "panic: invalid argument", "main.crashOn", "misbehave.go:")
}

func TestAFailedAssertionIsAFindingWithItsStack(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	misbehave(t, "assert-fails", "").wantFinding(t, "the set is small", "main.misbehave", "misbehave.go:")
}
