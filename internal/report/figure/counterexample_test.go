package figure_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

// TestShortenedListsShowWhatMatters draws for 80 columns, where rows are wrapped.
func TestShortenedListsShowWhatMatters(t *testing.T) {
	read := func(v any) record.OpResult { return record.OpResult{F: "read", Output: v} }
	add := record.OpResult{F: "add", Input: int64(117)}
	txn := func(steps ...any) record.OpResult { return record.OpResult{F: "txn", Input: steps, Output: steps} }
	step := func(f, key string, value any) any { return []any{f, key, value} }
	var words []any
	for _, letter := range "abcdefgh" {
		words = append(words, strings.Repeat(string(letter), 30))
	}

	for want, f := range map[string]harness.Finding{
		"[1 … 117 … 220] (220 elements)":        {Ops: reporttest.InTurn(read(reporttest.UpTo(220)), add)},
		"[1 … 220] (219 elements, without 117)": {Ops: reporttest.InTurn(add, read(reporttest.UpTo(220, 117)))},
		"[1 … 117 … 117 … 9] (230 elements)":    {Ops: reporttest.InTurn(add, read(slices.Concat(reporttest.UpTo(220), []int64{117}, reporttest.UpTo(9))))},
		"[1 … 60 … 220] (220 elements)": { // as results.json has it
			Key: "k0", Ops: reporttest.InTurn(read(reporttest.UpTo(220))), Focus: harness.Focus{Elements: []any{60.0}},
		},
		strings.Repeat("g", 30): {Key: "k0", Ops: reporttest.InTurn(read(words)), Focus: harness.Focus{Elements: words[6:7]}},
		"(300 elements) · r y → [1 … 220] (219 elements, without 117)": {
			Ops: reporttest.InTurn(txn(step("append", "y", int64(117))), txn(step("r", "x", reporttest.UpTo(300)), step("r", "y", reporttest.UpTo(220, 117)))),
		},
		"219 elements without 117": { // a cycle
			Ops: reporttest.InTurn(
				txn(step("r", "x", reporttest.UpTo(220, 117)), step("append", "y", int64(1))),
				txn(step("r", "y", []int64{}), step("append", "x", int64(117)))),
		},
	} {
		drawn := figure.Draw(f, harness.Results{}, nil, 74, figure.MaxTextOps, layout.Style{})
		text := strings.Map(func(r rune) rune {
			if strings.ContainsRune("├─┤ \n", r) {
				return -1
			}
			return r
		}, drawn)
		if !strings.Contains(text, strings.ReplaceAll(want, " ", "")) {
			t.Errorf("no %s in\n%s", want, drawn)
		}
	}
}

func TestDrawnOpsKeepWhatIsNamed(t *testing.T) {
	ops := make([]record.OpResult, 9)
	for i := range ops {
		ops[i].F = "write"
	}
	ops[2].F = "read"
	drawn, omitted := figure.DrawnOps(harness.Finding{Ops: reporttest.InTurn(ops...), Impossible: 16, Focus: harness.Focus{Missed: new(0)}}, 4)

	var got []int
	for _, op := range drawn {
		got = append(got, op.Index)
	}
	if !slices.Equal(got, []int{0, 4, 14, 16}) || omitted != 5 {
		t.Errorf("drawn %v, omitted %d", got, omitted)
	}
}

func TestRowsNameTheirKeysIfThereAreSeveral(t *testing.T) {
	ops := reporttest.InTurn(record.OpResult{F: "push", Input: int64(1)}, record.OpResult{F: "read"})
	ops[1].Key = "k1"
	rows, _ := figure.TimelineOf(harness.Finding{Ops: ops, Impossible: -1}, harness.Results{}, nil, figure.MaxDrawnOps)
	if rows[0].Text != "n1 acknowledged push 1 on key k0" || rows[1].Text != "n2 returned no value for k1" {
		t.Errorf("the rows are %+v", rows)
	}
}

// TestProofWithoutTimes: operations of a history that has no times stand in the order of its events.
func TestProofWithoutTimes(t *testing.T) {
	none := new(0.0)
	rows, _ := figure.TimelineOf(harness.Finding{Impossible: 2, Ops: []record.OpResult{
		{Index: 0, End: 1, Process: 0, F: "write", Outcome: history.OK, ReturnMS: none},
		{Index: 2, End: 3, Process: 1, F: "read", Outcome: history.OK, ReturnMS: none},
	}}, harness.Results{}, nil, figure.MaxDrawnOps)
	if write, read := rows[0], rows[1]; len(rows) != 2 || write.Left+write.Width >= read.Left || read.Time != "" {
		t.Errorf("the rows are %+v", rows)
	}
}

func Example_drawing() {
	in := reporttest.Violation(400)
	fmt.Print(figure.Draw(in.Results.Findings[0], in.Results, nil, 76, figure.MaxDrawnOps, layout.Style{}))
	// Output:
	// 11.000 s  n3 was partitioned from n1, n2, n4, n5  ══════════════════════════
	// 11.671 s  n2 acknowledged writing 12 to r7        ├─────┤
	// 11.682 s  n5 returned 12 for r7                           ├┤
	//           310 ms later                                    ·················
	// 11.992 s  n3 returned 9 for r7                                            ├┤
}

func TestAPowerLossIsShownBeforeANearerKill(t *testing.T) {
	in := reporttest.LostAmongFaults("kill:one", "pause:one", "unplug:all")
	if kept, _ := figure.NearestFaults(in.Results.Findings[0], in.Results.Faults, 1); len(kept) != 1 || kept[0].Fault != "unplug:all" {
		t.Errorf("with room for one fault, got %v", kept)
	}
}

func TestThePartitionInWhichAWriteWasLostIsShownFirst(t *testing.T) {
	for start, want := range map[float64]string{500: "partition:leader", 1500: "unplug:all"} {
		in := reporttest.LostAmongFaults("partition:leader", "unplug:all")
		in.Results.Faults[0].StartMS = start
		in.Results.Faults[0].Sides = [][]string{{"n1"}, {"n2", "n3"}}
		if kept, _ := figure.NearestFaults(in.Results.Findings[0], in.Results.Faults, 1); len(kept) != 1 || kept[0].Fault != want {
			t.Errorf("with a partition from %v ms, got %v, want %s", start, kept, want)
		}
	}
}

func TestAListOfOmittedFaultsEndsAfterAWholeKind(t *testing.T) {
	faults := reporttest.LostAmongFaults("unplug:all", "pause:one", "kill:one", "partition:one").Results.Faults
	if got := figure.MoreFaultsText(faults); got != "4 more faults (1 unplug, 1 pause, 1 kill, …)" {
		t.Errorf("got %q", got)
	}
}

func TestFaultsNearAnyOperationAreShown(t *testing.T) {
	in := reporttest.LostAmongFaults(strings.Fields(strings.Repeat("pause:one ", 28))...)
	f := in.Results.Findings[0]
	f.Guarantee = harness.Linearizable

	kept, omitted := figure.NearestFaults(f, in.Results.Faults, 2)
	if len(kept) != 2 || kept[0].ID != 1 || kept[1].ID != 28 || len(omitted) != 26 {
		t.Errorf("kept %v and omitted %d, want the first and the last", kept, len(omitted))
	}
}
