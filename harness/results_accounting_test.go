package harness_test

import (
	"context"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/workloads"
)

// oneByOne returns a history in which node n1 serves one operation on one key each second.
func oneByOne(pairs ...history.Pair) history.History {
	for i := range pairs {
		p := &pairs[i]
		p.Index, p.End = 2*i, 2*i+1
		p.Process, p.Node, p.Key = i, "n1", "k"
		p.Call = time.Duration(i) * time.Second
		p.Due, p.Return = p.Call, p.Call+time.Millisecond
	}
	return history.History{Pairs: pairs}
}

var (
	writeOfOne  = history.Pair{F: "write", Input: int64(1), Outcome: history.OK}
	readOfOne   = history.Pair{F: "read", Output: int64(1), Outcome: history.OK}
	garbledRead = history.Pair{F: "read", Outcome: history.Fail, Malformed: true, Error: `invalid response "q"`}
)

func judgeHistory(t *testing.T, h history.History, checker harness.Checker) harness.Results {
	return harness.Judge(t.Context(), harness.Recorded{History: h}, checker, harness.Budget{})
}

// passing returns a checker that calls every history valid, after filling in a ledger.
func passing(fill func(history.History) *harness.Ledger) harness.Checker {
	return harness.CheckerFunc("passing", "", func(_ context.Context, h history.History) (harness.Verdict, error) {
		return harness.Verdict{Validity: harness.Valid, Reason: "all is well", Ledger: fill(h)}, nil
	})
}

func TestEachOperationHasOneCount(t *testing.T) {
	h := oneByOne(writeOfOne, readOfOne,
		history.Pair{F: "cas", Input: []int64{5, 6}, Outcome: history.Fail, ConditionFailed: true},
		history.Pair{F: "write", Input: int64(2), Outcome: history.Fail},
		history.Pair{F: "write", Input: int64(3), Outcome: history.Info},
		history.Pair{F: "write", Input: int64(4), Outcome: history.Info, Malformed: true, Error: `invalid response "OJ"`})
	h.Keyless = []history.Pair{readOfOne}
	res := judgeHistory(t, h, workloads.Register().Checker)

	got := res.Accounting
	got.Reasons = nil
	want := record.Accounting{Checked: 3, Failed: 1, Indeterminate: 1, Malformed: 1, Unchecked: 1}
	if !reflect.DeepEqual(got, want) || res.Ops.Total != 7 {
		t.Errorf("got %+v of %d operations, want %+v", got, res.Ops.Total, want)
	}
	if res.Verdict != harness.Unknown || res.Vacuous || !strings.Contains(res.Reason, `"OJ"`) {
		t.Errorf("the verdict is %s: %s", res.Verdict, res.Reason)
	}
}

func TestACheckerCannotForgetAResponse(t *testing.T) {
	firstOnly := func(h history.History) *harness.Ledger {
		ledger := harness.NewLedger(h)
		ledger.Use(0)
		return ledger
	}
	for name, c := range map[string]struct {
		fill    func(history.History) *harness.Ledger
		verdict harness.Validity
		reason  string
	}{
		"forgotten": {firstOnly, harness.Unknown,
			"1 response was not checked, because the checker cannot interpret the result; operation 2 (read): the result was 1"},
		"skipped": {func(h history.History) *harness.Ledger {
			ledger := firstOnly(h)
			ledger.Skip(1, "reads may be stale")
			return ledger
		}, harness.Valid, "all is well; 1 response was not checked, because reads may be stale"},
		"no ledger": {func(history.History) *harness.Ledger { return nil }, harness.Valid, "all is well"},
		"the ledger of a filtered history": {func(h history.History) *harness.Ledger {
			h.Pairs = h.Pairs[:1]
			return firstOnly(h)
		}, harness.Valid, "all is well"},
	} {
		if res := judgeHistory(t, oneByOne(writeOfOne, readOfOne), passing(c.fill)); res.Verdict != c.verdict || res.Reason != c.reason {
			t.Errorf("%s: the verdict is %s: %s", name, res.Verdict, res.Reason)
		}
	}
}

func TestAnAcknowledgementMustBeLikeTheOthers(t *testing.T) {
	for want, results := range map[harness.Validity][]any{harness.Valid: {"OK", "OK", "OK"}, harness.Unknown: {nil, int64(1), "ERR"}} {
		var pairs []history.Pair
		for _, result := range results {
			write := writeOfOne
			write.Output = result
			pairs = append(pairs, write, readOfOne)
		}
		if res := judgeHistory(t, oneByOne(pairs...), workloads.Register().Checker); res.Verdict != want {
			t.Errorf("writes that returned %v are %s: %s", results, res.Verdict, res.Reason)
		}
	}
}

func TestMalformedReads(t *testing.T) {
	partition := history.Strike{Fault: "partition", State: history.Healed, Nodes: []string{"n1"}, Began: 1, Start: 1, End: time.Hour}
	flip := history.Strike{Fault: "flip", State: history.Healed, Damaged: []string{"n1"}, Start: 1500 * time.Millisecond}
	flip.Began, flip.End = flip.Start, flip.Start+1

	for name, c := range map[string]struct {
		pairs     []history.Pair
		strikes   []history.Strike
		verdict   harness.Validity
		guarantee harness.Guarantee
	}{
		"after a parsed read":    {[]history.Pair{writeOfOne, readOfOne, garbledRead}, nil, harness.Invalid, ""},
		"before any parsed read": {[]history.Pair{writeOfOne, garbledRead, readOfOne}, nil, harness.Unknown, ""},
		"during a partition":     {[]history.Pair{writeOfOne, readOfOne, garbledRead}, []history.Strike{partition}, harness.Unknown, ""},
		"on a damaged node": {
			[]history.Pair{writeOfOne, readOfOne, garbledRead}, []history.Strike{flip}, harness.Allowed, harness.DetectsDamage,
		},
	} {
		h := oneByOne(c.pairs...)
		h.Strikes = c.strikes
		res := judgeHistory(t, h, workloads.Register().Checker)

		quote := res.Reason
		if len(res.Findings) > 0 {
			quote = res.Findings[0].Explanation
			if f := res.Findings[0]; f.Name != "corrupt value" || f.Guarantee != c.guarantee {
				t.Errorf("%s: the finding is a %s that breaks %q", name, f.Name, f.Guarantee)
			}
		}
		if res.Verdict != c.verdict || !strings.Contains(quote, `"q"`) || res.Accounting.Malformed != 1 {
			t.Errorf("%s: the verdict is %s: %s", name, res.Verdict, quote)
		}
	}
}

func TestAFailedPowerMeasurementIsReported(t *testing.T) {
	for reason, try := range map[string]func() harness.Planted{
		"timed out": func() harness.Planted {
			time.Sleep(121 * time.Second)
			return harness.Found
		},
		"failed": func() harness.Planted { panic("a bug in the checker") },
	} {
		checker := harness.CheckerFunc("planting", "", func(context.Context, history.History) (harness.Verdict, error) {
			plant := func(int) []harness.Violation { return []harness.Violation{{Kind: consistency.LostWrite, Try: try}} }
			return harness.Verdict{Validity: harness.Valid, Plant: plant}, nil
		})
		synctest.Test(t, func(t *testing.T) {
			rec := harness.Recorded{History: oneByOne(writeOfOne)}
			file := harness.Judge(t.Context(), rec, checker, harness.Budget{})
			if file.Verdict != harness.Valid || len(file.Notes) != 1 || !strings.Contains(file.Notes[0], reason) {
				t.Errorf("a history file is %s, with the notes %q", file.Verdict, file.Notes)
			}

			rec.Info = harness.RunInfo{Schema: "capsize.run/1", Status: "done", Nodes: []string{"n1"}}
			run := harness.Judge(t.Context(), rec, checker, harness.Budget{})
			if run.Verdict != harness.Unknown || run.Vacuous || !strings.Contains(run.Reason, "detection power "+reason) {
				t.Errorf("a run is %s: %s", run.Verdict, run.Reason)
			}
		})
	}
}

func TestACorruptReadIsIncorrectRatherThanUnavailable(t *testing.T) {
	h := oneByOne(writeOfOne, readOfOne, garbledRead, readOfOne)
	res := judgeHistory(t, h, workloads.Register().Checker)
	answers := map[record.Answer]int{}
	for span := range res.ClientTime(h, harness.RunInfo{Concurrency: 1, LoadEnd: time.Minute}) {
		answers[span.Answer]++
	}
	if want := (map[record.Answer]int{record.RightAnswer: 3, record.WrongAnswer: 1}); !reflect.DeepEqual(answers, want) {
		t.Errorf("got %v, want %v", answers, want)
	}
}
