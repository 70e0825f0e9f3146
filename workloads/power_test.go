package workloads_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/workloads"
)

// recordCalls makes calls one after the other on a correct store, and returns what a run would have recorded.
func recordCalls(t *testing.T, w harness.Workload, calls []harness.Call, workers func(i int) int) history.History {
	t.Helper()
	var h history.History
	client := newStore()
	for i, call := range calls {
		client.worker = workers(i)
		p := history.Pair{
			Index: 2 * i, End: 2*i + 1, Process: client.worker, F: call.F, Key: call.Key, Input: call.Value, Outcome: history.OK,
		}
		result, err := w.Invoke(t.Context(), client, call)
		p.Output, p.Revision = result.Value, result.Revision
		if err != nil {
			p.Outcome, p.ConditionFailed = history.Fail, errors.Is(err, harness.ErrConditionFailed)
		}
		h.Pairs = append(h.Pairs, p)
	}
	return h
}

// Every workload shows nearly every violation if nothing disturbs it, and the same history gives the same shares.
func TestEveryWorkloadWouldShowViolations(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates a run of each workload")
	}
	kinds := map[string][]string{
		"append": {"duplicate", "lost write", "reordered", "stale read"}, "queue": {"duplicate", "lost write", "reordered"},
		"unordered-queue": {"duplicate", "lost write"},
		"list-append":     {"lost write", "missed write"}, "rw-register": {"lost write", "missed write"},
		"bank": {"missed write"}, "long-fork": {"lost write", "missed write"},
		"g-set": {"lost write"}, "g-counter": {"lost write"}, "broadcast": {"lost write"}, "unique-ids": {"duplicate"},
	}
	each(t, func(t *testing.T, w harness.Workload) {
		if w.Name == "g-set" || w.Name == "broadcast" { // each read returns every element
			testtier.Slow(t)
		}
		calls, final := w.New(load(0))
		all := take(t, calls, 1, 3000)
		loaded := len(all)
		for _, more := range drain(t, final, 10) {
			all = append(all, more...)
		}
		h := recordCalls(t, w, all, func(i int) int { return i % 10 })
		for i := loaded; i < len(all); i++ {
			h.Pairs[i].Final = true
		}
		v, err := w.Checker.Check(t.Context(), h)
		if err != nil || v.Validity != harness.Valid {
			t.Fatalf("the history is %s: %s, %v", v.Validity, v.Reason, err)
		}
		before := fmt.Sprint(h.Pairs)
		power := v.Power(t.Context(), h)
		want := kinds[w.Name]
		if want == nil {
			want = []string{"lost write", "stale read"}
		}
		if got := slices.Sorted(maps.Keys(power.Noticed)); !slices.Equal(got, want) {
			t.Errorf("planted %q, expected %q", got, want)
		}
		for kind, share := range power.Noticed {
			if share < 0.8 {
				t.Errorf("only %.2f of each %s would be noticed", share, kind)
			}
		}
		if again := v.Power(t.Context(), h); !reflect.DeepEqual(again, power) {
			t.Errorf("measured again: %v, and before %v", again, power)
		}
		if fmt.Sprint(h.Pairs) != before {
			t.Error("the history was changed")
		}
	})
}

// A correct object of a user's own is valid, whatever its functions are called: here one that counts what is put into
// it.
func TestNamesDoNotSayWhatADatatypeDoes(t *testing.T) {
	for _, names := range [][2]string{{"append", "read"}, {"push", "size"}, {"enqueue", "dequeue"}, {"acquire", "contains"}, {"transfer", "read"}} {
		put, count := names[0], names[1]
		length := linearizable.Datatype[int64]{
			Name: "length",
			Ops:  []linearizable.Op{{F: put}, {F: count, ReadOnly: true}},
			Apply: func(n int64, op linearizable.Operation) (int64, bool) {
				if op.F == put {
					return n + 1, true
				}
				return n, op.Output == n
			},
		}
		var h history.History
		for i := range 1000 {
			p := history.Pair{Index: 2 * i, End: 2*i + 1, F: put, Input: "x", Outcome: history.OK}
			if i%2 == 1 {
				p.F, p.Input, p.Output = count, nil, int64(i/2+1)
			}
			h.Pairs = append(h.Pairs, p)
		}
		info := harness.RunInfo{Schema: record.RunSchema, Nodes: []string{""}, Kinds: names[:]}
		res := harness.Judge(t.Context(), harness.Recorded{Info: info, History: h}, length.Checker(harness.Budget{}), harness.Budget{})
		if res.Verdict != harness.Valid || res.Noticed["stale read"] < 0.9 {
			t.Errorf("%s and %s: %s: %s; noticed %v", put, count, res.Verdict, res.Reason, res.Noticed)
		}
	}
}

// In these runs every kind of operation succeeded many times, and nothing could have been found wrong.
func TestARunThatCouldNotShowAViolationIsUnknown(t *testing.T) {
	turn := func(write, read harness.Call) func(i int) harness.Call {
		return func(i int) harness.Call {
			call := []harness.Call{write, read}[i%2]
			if call.Key = fmt.Sprint(call.Key, i); call.F != "read" {
				call.Value = int64(i)
			}
			return call
		}
	}
	for name, c := range map[string]struct {
		workload harness.Workload
		call     func(i int) harness.Call
		say      string
	}{
		"no key is both written and read": {workloads.Register(), turn(harness.Call{F: "write", Key: "w"},
			harness.Call{F: "read", Key: "r"}), "a lost write could have gone undetected: " +
			"the checker missed 100% of the planted violations of that type; use fewer keys"},
		"no list that grows is read": {workloads.Append(), turn(harness.Call{F: "append", Key: "w"},
			harness.Call{F: "read", Key: "r"}), "use fewer keys"},
	} {
		calls := make([]harness.Call, 54_908)
		for i := range calls {
			calls[i] = c.call(i)
		}
		h := recordCalls(t, c.workload, calls, func(i int) int { return i % 10 })
		info := harness.RunInfo{Schema: record.RunSchema, Nodes: []string{""}, Kinds: []string{calls[0].F, "read"}}
		res := harness.Judge(t.Context(), harness.Recorded{Info: info, History: h}, c.workload.Checker, harness.Budget{})
		if res.Verdict != harness.Unknown || !strings.Contains(res.Reason, c.say) {
			t.Errorf("%s: %s: %s", name, res.Verdict, res.Reason)
		}
	}
}

func TestPowerIsMeasuredWhereNothingWentWrong(t *testing.T) {
	w := workloads.Register()
	op := func(f, key string, value any) harness.Call { return harness.Call{F: f, Key: key, Value: value} }
	calls := []harness.Call{
		op("write", "x", int64(1)), op("write", "x", int64(2)), op("read", "x", nil),
		op("write", "y", int64(3)), op("read", "y", nil),
	}
	stale := recordCalls(t, w, calls, func(int) int { return 0 })
	stale.Pairs[2].Output = int64(1)
	other := harness.CheckerFunc("other", harness.Linearizable, func(context.Context, history.History) (harness.Verdict, error) {
		return harness.Verdict{Validity: harness.Valid}, nil
	})
	for name, c := range map[string]struct {
		promises harness.Guarantee
		history  history.History
		checker  harness.Checker
		verdict  harness.Validity
		power    map[string]float64
	}{
		"a promise is broken":            {harness.Linearizable, stale, w.Checker, harness.Invalid, nil},
		"one key has an allowed finding": {harness.Nothing, stale, w.Checker, harness.Allowed, map[string]float64{"lost write": 1, "stale read": 1}},
		"every key has one":              {harness.Nothing, history.History{Pairs: stale.Pairs[:3]}, w.Checker, harness.Allowed, nil},
		"the checker knows no violation": {harness.Linearizable, recordCalls(t, w, calls, func(int) int { return 0 }), other, harness.Valid, nil},
	} {
		rec := harness.Recorded{History: c.history, Info: harness.RunInfo{Promises: []harness.Guarantee{c.promises}}}
		res := harness.Judge(t.Context(), rec, c.checker, harness.Budget{})
		if res.Verdict != c.verdict || !maps.Equal(res.Noticed, c.power) {
			t.Errorf("%s: %s with power %v, expected %s with %v: %s", name, res.Verdict, res.Noticed, c.verdict, c.power, res.Reason)
		}
	}
}
