package report

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// withDelayedMinority returns a run in which every operation on n1 during the partition, from 3 s to 9 s, ends in the given way.
func withDelayedMinority(outcome history.Type, returnOf func(call time.Duration) time.Duration) Input {
	in := partitioned(minority{servesReads: true, servesWrites: true}, 6*time.Second, 0, 2*time.Millisecond)
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.Node == "n1" && p.Call >= 3*time.Second && p.Call < 9*time.Second {
			p.Outcome = outcome
			p.Return = returnOf(p.Call)
		}
	}
	in.Results.MeasureServed(in.History, in.Info)
	return in
}

func afterHalfASecond(call time.Duration) time.Duration { return call + 500*time.Millisecond }

func afterTheHeal(time.Duration) time.Duration { return 9*time.Second + time.Millisecond }

func TestASlowSuccessIsShownAsSlowAndAFailureAsUnavailable(t *testing.T) {
	slow := []string{
		"1 partition fault 0% / 0% 0% / 0% available, but slow 100% / 100% 0% / 0%", "reads 0% (another 100% slow)", "reads 100% (100% slow)",
		"ssssss ssssss oooooo", "served writes on both sides", `<path class="delayed" d=`,
	}
	unavailable := []string{
		"1 partition fault 100% / 100% 0% / 0%", "kv ...... ...... oooooo", "served one side at most",
	}
	for name, c := range map[string]struct {
		in           Input
		want, banned []string
	}{
		"slow successes": {withDelayedMinority(history.OK, afterHalfASecond), slow, unavailable},
		"timeouts":       {withDelayedMinority(history.Info, afterHalfASecond), unavailable, slow},
	} {
		text := everyReportOf(t, c.in)
		for _, want := range c.want {
			if !strings.Contains(text, want) {
				t.Errorf("%s: no report has %q", name, want)
			}
		}
		for _, banned := range c.banned {
			if strings.Contains(text, banned) {
				t.Errorf("%s: a report has %q", name, banned)
			}
		}
	}
}

// everyReportOf returns the screens and pages of a run and of its comparison, with single spaces.
func everyReportOf(t *testing.T, in Input) string {
	t.Helper()
	var screen strings.Builder
	if err := Text(&screen, in, TextOptions{}); err != nil {
		t.Fatal(err)
	}
	c := &Comparison{Targets: []*Compared{targetWith("kv", in)}, Require: "linearizable"}
	c.Finish()
	screen.WriteString(screenOf(t, c))
	return strings.Join(strings.Fields(screen.String()+rendered(t, HTML, in)), " ")
}

func TestARequestThatWaitsForTheHealIsNotMerelySlow(t *testing.T) {
	in := withDelayedMinority(history.OK, afterTheHeal)
	if got := unservedDuring(hitSide, in.Results.Faults...); value(got.down[0]) < 0.9 || got.wasSlow() {
		t.Errorf("got %q", got.labelled())
	}
}

func TestTheLastRequestsOfASlowNodeAreSlowToo(t *testing.T) {
	in := withDelayedMinority(history.OK, func(call time.Duration) time.Duration {
		if call >= 8*time.Second {
			return call + 1500*time.Millisecond
		}
		return afterHalfASecond(call)
	})
	if got := unservedDuring(hitSide, in.Results.Faults...); got.down.pair() != "0% / 0%" {
		t.Errorf("got %q", got.labelled())
	}
}

func TestASlowMismatchIsSlowOnlyIfOtherWritesSucceed(t *testing.T) {
	for outcome, want := range map[history.Type]string{history.OK: "0% / 0%", history.Info: "100% / 100%"} {
		in := withDelayedMinority(outcome, afterHalfASecond)
		for i := range in.History.Pairs {
			if p := &in.History.Pairs[i]; p.Node == "n1" && p.Stores() && p.Call > 4*time.Second && p.Call < 8*time.Second {
				p.Outcome = history.Fail
				p.ConditionFailed = true
			}
		}
		in.Results.MeasureServed(in.History, in.Info)

		if got := unservedDuring(hitSide, in.Results.Faults...); got.down.pair() != want {
			t.Errorf("among writes that end with %s, got %q", outcome, got.labelled())
		}
	}
}

func TestTheChartOfClientsDrawsSlowResponsesApart(t *testing.T) {
	in := withDelayedMinority(history.OK, afterHalfASecond)
	if paths := clientsPictureOf(in).Paths; paths[slowPath] == "" || paths[harness.NoAnswer] != "" {
		t.Errorf("the clients have the paths %q", paths)
	}
}

func TestThePictureDrawsSlowResponsesApart(t *testing.T) {
	in := withDelayedMinority(history.OK, afterHalfASecond)
	c := &Comparison{Targets: []*Compared{targetWith("kv", in)}}
	c.Finish()
	reads := c.picture()[0][0].Sides[hitSide].Strips[0]
	if reads.Paths[0] != "" || reads.Paths[3] != "M10 0h80v1h-80z" || reads.Served.Text != "100%" {
		t.Errorf("the comparison has %+v", reads)
	}
}

func TestTheReleasedKeysStillLeaveOutSlowResponses(t *testing.T) {
	in := withDelayedMinority(history.OK, afterHalfASecond)
	if got := in.Results.Faults[0].Served.Reads.Hit; *got != 0 {
		t.Errorf("served.reads is %v", *got)
	}
	metrics := metricsOf(in)
	if timely, all := metrics["minority_reads_served"], metrics["minority_reads_responded"]; timely.String() != "0%" || all.Text != "100%" {
		t.Errorf("the metrics are %v and %v", timely, all)
	}
}

func TestEarlierResultsGetTheirSlowResponsesAndKeepTheRest(t *testing.T) {
	in := withDelayedMinority(history.OK, afterHalfASecond)
	served := &in.Results.Faults[0].Served
	served.SlowReads = harness.Sides{}
	served.SlowWrites = harness.Sides{}
	served.StoppedMS = new(123.0)

	in.completeServed()
	if got := in.Results.Faults[0].Served; value(got.SlowReads.Hit) != 1 || value(got.StoppedMS) != 123 {
		t.Errorf("got %+v", got)
	}
}
