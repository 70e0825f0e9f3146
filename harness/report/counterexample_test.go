package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// inTurn returns operations on k0 that run one after the other, 1 ms each and 1 ms apart. The nth has the Index 2n.
func inTurn(ops ...harness.OpResult) []harness.OpResult {
	for i := range ops {
		op := &ops[i]
		op.Index, op.End = 2*i, 2*i+1
		op.CallMS, op.ReturnMS = float64(2*i+1), new(float64(2*i+2))
		op.Process, op.Node = i, "n"+string(rune('1'+i))
		op.Key, op.Outcome = "k0", history.OK
	}
	return ops
}

// upTo returns the list from 1 to n without some elements.
func upTo(n int64, without ...int64) (list []int64) {
	for e := int64(1); e <= n; e++ {
		if !slices.Contains(without, e) {
			list = append(list, e)
		}
	}
	return list
}

func TestHeadlineNamesWhatTheCheckerNamed(t *testing.T) {
	write := func(v int64) harness.OpResult { return harness.OpResult{F: "write", Input: v} }
	cas := func(from, to int64) harness.OpResult { return harness.OpResult{F: "cas", Input: []int64{from, to}} }
	read := func(v any) harness.OpResult { return harness.OpResult{F: "read", Output: v} }
	for want, f := range map[string]harness.Finding{
		"n1 acknowledged writing 2 to k0, but 3 ms later n3 returned 1 for k0": {
			Ops: inTurn(write(2), write(1), read(int64(1))), Impossible: 4, Focus: harness.Focus{Missed: new(0)},
		},
		"Two compare-and-sets both replaced the same value: n1 applied CAS 1 → 2 to k0, and n3 applied CAS 1 → 3 to k0": {
			Ops: inTurn(cas(1, 2), write(1), cas(1, 3)), Impossible: 4, Focus: harness.Focus{Missed: new(0)},
		},
		"n1 acknowledged appending 117 to k0, but 1 ms later n2 returned [1 … 220] (219 elements, without 117) for k0": {
			Ops:        inTurn(harness.OpResult{F: "append", Input: int64(117)}, read(upTo(220, 117))),
			Impossible: 2, Focus: harness.Focus{Missed: new(0)},
		},
		`Process 1 read "a. b" too early`: { // without a focus, any pair of operations may be harmless
			Ops: inTurn(write(1), read("a. b")), Impossible: 2, Explanation: `Process 1 read "a. b" too early. More.`,
		},
	} {
		if got := findingHeadline(f, nil); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// TestShortenedListsShowWhatMatters draws for 80 columns, where rows are wrapped.
func TestShortenedListsShowWhatMatters(t *testing.T) {
	read := func(v any) harness.OpResult { return harness.OpResult{F: "read", Output: v} }
	add := harness.OpResult{F: "add", Input: int64(117)}
	txn := func(steps ...any) harness.OpResult { return harness.OpResult{F: "txn", Input: steps, Output: steps} }
	step := func(f, key string, value any) any { return []any{f, key, value} }
	var words []any
	for _, letter := range "abcdefgh" {
		words = append(words, strings.Repeat(string(letter), 30))
	}

	for want, f := range map[string]harness.Finding{
		"[1 … 117 … 220] (220 elements)":        {Ops: inTurn(read(upTo(220)), add)},
		"[1 … 220] (219 elements, without 117)": {Ops: inTurn(add, read(upTo(220, 117)))},
		"[1 … 117 … 117 … 9] (230 elements)":    {Ops: inTurn(add, read(slices.Concat(upTo(220), []int64{117}, upTo(9))))},
		"[1 … 60 … 220] (220 elements)": { // as results.json has it
			Key: "k0", Ops: inTurn(read(upTo(220))), Focus: harness.Focus{Elements: []any{60.0}},
		},
		strings.Repeat("g", 30): {Key: "k0", Ops: inTurn(read(words)), Focus: harness.Focus{Elements: words[6:7]}},
		"(300 elements) · r y → [1 … 220] (219 elements, without 117)": {
			Ops: inTurn(txn(step("append", "y", int64(117))), txn(step("r", "x", upTo(300)), step("r", "y", upTo(220, 117)))),
		},
		"219 elements without 117": { // a cycle
			Ops: inTurn(
				txn(step("r", "x", upTo(220, 117)), step("append", "y", int64(1))),
				txn(step("r", "y", []int64{}), step("append", "x", int64(117)))),
		},
	} {
		drawn := draw(f, harness.Results{}, nil, 74, maxTextOps, style{})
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
	ops := make([]harness.OpResult, 9)
	for i := range ops {
		ops[i].F = "write"
	}
	ops[2].F = "read"
	drawn, omitted := drawnOps(harness.Finding{Ops: inTurn(ops...), Impossible: 16, Focus: harness.Focus{Missed: new(0)}}, 4)

	var got []int
	for _, op := range drawn {
		got = append(got, op.Index)
	}
	if !slices.Equal(got, []int{0, 4, 14, 16}) || omitted != 5 {
		t.Errorf("drawn %v, omitted %d", got, omitted)
	}
}

func TestRowsNameTheirKeysIfThereAreSeveral(t *testing.T) {
	ops := inTurn(harness.OpResult{F: "push", Input: int64(1)}, harness.OpResult{F: "read"})
	ops[1].Key = "k1"
	rows, _ := storyOf(harness.Finding{Ops: ops, Impossible: -1}, harness.Results{}, nil, maxDrawnOps)
	if rows[0].Text != "n1 acknowledged push 1 on key k0" || rows[1].Text != "n2 returned no value for k1" {
		t.Errorf("the rows are %+v", rows)
	}
}
