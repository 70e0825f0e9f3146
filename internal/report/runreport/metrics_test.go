package runreport

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

func TestTheWriteOutageIsNeitherAGapNorSlowness(t *testing.T) {
	for name, c := range map[string]struct {
		interval, latency time.Duration
		outcome           history.Type
		wantMS            float64 // 0 means until the heal
	}{
		"rare writes":    {900 * time.Millisecond, 200 * time.Millisecond, history.OK, 200},
		"slow writes":    {500 * time.Millisecond, 499 * time.Millisecond, history.OK, 499},
		"failing writes": {500 * time.Millisecond, 499 * time.Millisecond, history.Info, 0},
	} {
		in := reporttest.Valid(400)
		in.History.Pairs = nil
		for at := time.Duration(0); at < in.Info.LoadEnd; at += c.interval {
			for process, node := range reporttest.Nodes {
				index := 2 * len(in.History.Pairs)
				in.History.Pairs = append(in.History.Pairs, history.Pair{
					Index: index, End: index + 1, Process: process, Node: node, F: "write", Input: int64(index),
					Call: at, Due: at, Return: at + c.latency, Outcome: c.outcome,
				})
			}
		}
		in.Results.Faults = facts.WithServed(in.Results.Faults, in.History, in.Info, in.Results.WrongOps())

		got := MetricsOf(in)[MetricOutage]
		if (got.Detail == UntilHealed) != (c.wantMS == 0) || c.wantMS > 0 && got.value != c.wantMS {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestReadsThatMissOneWriteCountOnce(t *testing.T) {
	var h history.History
	for i, op := range []string{"read a", "read a", "read b", "write a", "write a"} {
		f, key, _ := strings.Cut(op, " ")
		h.Pairs = append(h.Pairs, history.Pair{Index: i, F: f, Key: key})
	}
	if reads, writes := lostBy(harness.Finding{Count: 3, Wrong: []int{0, 1, 2}}, h), lostBy(harness.Finding{Count: 2, Wrong: []int{3, 4}}, h); reads != 2 || writes != 2 {
		t.Errorf("the reads show %d lost writes, and the writes are %d", reads, writes)
	}
}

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
		in.Results.Faults = facts.WithServed(in.Results.Faults, in.History, in.Info, in.Results.WrongOps())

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
