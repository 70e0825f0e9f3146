package run

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/report/internal/layout"
	"github.com/capsize-dev/capsize/harness/report/internal/reporttest"
)

func afterTheHeal(time.Duration) time.Duration { return 9*time.Second + time.Millisecond }

func TestARequestThatWaitsForTheHealIsNotMerelySlow(t *testing.T) {
	in := reporttest.WithDelayedMinority(history.OK, afterTheHeal)
	if got := unservedDuring(HitSide, in.Results.Faults...); layout.OrZero(got.down[0]) < 0.9 || got.wasSlow() {
		t.Errorf("got %q", got.labelled())
	}
}

func TestTheLastRequestsOfASlowNodeAreSlowToo(t *testing.T) {
	in := reporttest.WithDelayedMinority(history.OK, func(call time.Duration) time.Duration {
		if call >= 8*time.Second {
			return call + 1500*time.Millisecond
		}
		return reporttest.AfterHalfASecond(call)
	})
	if got := unservedDuring(HitSide, in.Results.Faults...); got.down.pair() != "0% / 0%" {
		t.Errorf("got %q", got.labelled())
	}
}

func TestASlowMismatchIsSlowOnlyIfOtherWritesSucceed(t *testing.T) {
	for outcome, want := range map[history.Type]string{history.OK: "0% / 0%", history.Info: "100% / 100%"} {
		in := reporttest.WithDelayedMinority(outcome, reporttest.AfterHalfASecond)
		for i := range in.History.Pairs {
			if p := &in.History.Pairs[i]; p.Node == "n1" && p.Stores() && p.Call > 4*time.Second && p.Call < 8*time.Second {
				p.Outcome = history.Fail
				p.ConditionFailed = true
			}
		}
		in.Results.MeasureServed(in.History, in.Info)

		if got := unservedDuring(HitSide, in.Results.Faults...); got.down.pair() != want {
			t.Errorf("among writes that end with %s, got %q", outcome, got.labelled())
		}
	}
}

func TestTheReleasedKeysStillLeaveOutSlowResponses(t *testing.T) {
	in := reporttest.WithDelayedMinority(history.OK, reporttest.AfterHalfASecond)
	if got := in.Results.Faults[0].Served.Reads.Hit; *got != 0 {
		t.Errorf("served.reads is %v", *got)
	}
	metrics := MetricsOf(in)
	if timely, all := metrics["minority_reads_served"], metrics["minority_reads_responded"]; timely.String() != "0%" || all.Text != "100%" {
		t.Errorf("the metrics are %v and %v", timely, all)
	}
}

func TestEarlierResultsGetTheirSlowResponsesAndKeepTheRest(t *testing.T) {
	in := reporttest.WithDelayedMinority(history.OK, reporttest.AfterHalfASecond)
	served := &in.Results.Faults[0].Served
	served.SlowReads = harness.Sides{}
	served.SlowWrites = harness.Sides{}
	served.StoppedMS = new(123.0)

	completeServed(&in)
	if got := in.Results.Faults[0].Served; layout.OrZero(got.SlowReads.Hit) != 1 || layout.OrZero(got.StoppedMS) != 123 {
		t.Errorf("got %+v", got)
	}
}
