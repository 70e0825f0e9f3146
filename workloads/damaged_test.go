package workloads_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/workloads"
)

// asRun stands beside the formats of files for a history that the workload's own checker gets, as in a run.
const asRun = "run"

// TestDamagedEvidence replaces one field of one response by something impossible, in a valid history of each workload and format.
func TestDamagedEvidence(t *testing.T) {
	formats := []string{asRun}
	for _, f := range history.Formats() {
		formats = append(formats, f.Name)
	}

	for _, w := range testtier.QuickSample(4, withOwnCalls()) {
		t.Run(w.Name, func(t *testing.T) {
			t.Parallel()
			h := validHistory(t, w, 300)
			if v, err := w.Checker.Check(t.Context(), h); err != nil || v.Ledger == nil {
				t.Errorf("the checker must return a ledger (%v)", err)
			}
			for _, format := range formats {
				t.Run(format, func(t *testing.T) { damageHistory(t, w, h, format) })
			}
		})
	}
}

func damageHistory(t *testing.T, w harness.Workload, h history.History, format string) {
	if !canExpress(format, h) {
		t.Skip("the format cannot express this workload")
	}
	if res, err := judgeAs(t, w, h, format); err != nil || !isPlainlyValid(res) {
		t.Fatalf("the undamaged history is %s: %s (%v)", res.Verdict, res.Reason, err)
	}

	cases := 0
	rng := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(t.Name()))), 0))
	groups := damagesOf(w, h)
	rng.Shuffle(len(groups), func(i, j int) { groups[i], groups[j] = groups[j], groups[i] })
	for _, group := range groups[:min(len(groups), testtier.Sweep(4, len(groups)))] {
		rng.Shuffle(len(group), func(i, j int) { group[i], group[j] = group[j], group[i] })
		for _, d := range group[:min(len(group), testtier.Sweep(1, 5))] {
			cases++
			damaged := h
			damaged.Pairs = slices.Clone(h.Pairs)
			damaged.Pairs[d.op].Output = d.result
			if res, err := judgeAs(t, w, damaged, format); err == nil && isPlainlyValid(res) {
				p := h.Pairs[d.op]
				t.Errorf("%s is valid: operation %d, %s %v, returned %.200s instead of %.200s", d.kind, p.Index, p.F, p.Input,
					fmt.Sprint(d.result), fmt.Sprint(p.Output))
			}
		}
	}
	if cases == 0 {
		t.Error("no response could be damaged")
	}
	t.Logf("%d cases", cases)
}

func isPlainlyValid(res harness.Results) bool {
	return res.Verdict == harness.Valid && res.Accounting.Unchecked == 0
}

// judgeAs checks a history after it has been written in a format and read back. An error means that the file was refused.
func judgeAs(t *testing.T, w harness.Workload, h history.History, format string) (harness.Results, error) {
	checker := w.Checker
	if format != asRun {
		file := encode(t, h, format)
		options := history.ReadOptions{Independent: format == history.FormatLog && h.Pairs[0].Key != ""} // a log has no field for a key
		var err error
		if h, _, err = history.Read(bytes.NewReader(file), "history", options); err != nil {
			return harness.Results{}, err
		}
		model, err := modelOf(w, h)
		if err != nil {
			return harness.Results{}, err
		}
		options.Literal = !model.Common
		if h, _, err = history.Read(bytes.NewReader(file), "history", options); err != nil {
			return harness.Results{}, err
		}
		checker = model.Checker(harness.Budget{})
	}

	ctx := consistency.CheckOptions{SkipPower: true, VerdictOnly: true}.With(t.Context())
	res := harness.Judge(ctx, harness.Recorded{History: h}, checker, harness.Budget{})
	a := res.Accounting
	if a.Checked+a.Indeterminate+a.Failed+a.Malformed+a.Unchecked != res.Ops.Total {
		t.Errorf("%+v does not add up to %d operations", a, res.Ops.Total)
	}
	return res, nil
}

// modelOf guesses the model of a file, unless a user would have to name it because another one accepts the same functions.
func modelOf(w harness.Workload, h history.History) (checkers.Model, error) {
	if w.Name == "g-counter" {
		return checkers.ByName(workloads.Models(), "counter")
	}
	model, _, err := checkers.Guess(workloads.Models(), h)
	return model, err
}

// canExpress reports whether a format has a notation for the operations of a history.
func canExpress(format string, h history.History) bool {
	isRegisterOperation := func(p history.Pair) bool {
		return slices.Contains([]string{"read", "write", "cas"}, p.F) && !history.IsList(p.Output)
	}
	switch format {
	case history.FormatPorcupine:
		return !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return !isRegisterOperation(p) })
	case history.FormatLog: // it has no times, and a key in every operation or in none
		hasKeys := slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return p.Key != "" })
		return !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return p.F == "lease" || hasKeys && p.Key == "" })
	}
	return true
}

var ednOperation = regexp.MustCompile(`(?m)^.*:type (:\w+), :process (\d+), :f (:[\w-]+), :value (.*?)(, :(key|node) .*)?}$`)

func encode(t *testing.T, h history.History, format string) []byte {
	var file bytes.Buffer
	switch format {
	case history.FormatLog:
		return ednOperation.ReplaceAll(encode(t, h, history.FormatEDN), []byte("INFO  jepsen.util - $2\t$1\t$3\t$4"))
	case history.FormatPorcupine:
		for _, p := range h.Pairs {
			if err := json.NewEncoder(&file).Encode(porcupineOperation(p)); err != nil {
				t.Fatal(err)
			}
		}
	default:
		if err := history.Write(&file, h, format); err != nil {
			t.Fatalf("add the format to this function: %v", err)
		}
	}
	return file.Bytes()
}

func porcupineOperation(p history.Pair) map[string]any {
	input := map[string]any{"Op": p.F, "Key": p.Key, "Value": p.Input}
	output := map[string]any{"Value": p.Output}
	if from, to, isSwap := history.Two(p.Input); isSwap {
		input = map[string]any{"Op": p.F, "Key": p.Key, "From": from, "To": to}
		output["Ok"] = p.Outcome == history.OK
	}
	return map[string]any{"ClientId": p.Process, "Input": input, "Call": p.Call, "Output": output, "Return": p.Return}
}

// The kinds of damage.
const (
	otherType    = "another type"
	neverWritten = "a value never written"
	missing      = "a missing element"
)

// damage is an impossible result of an operation.
type damage struct {
	op     int // its position in the history
	kind   string
	result any
}

// damagesOf returns every damage to a history, grouped by kind, function and depth so that a sample includes the rare ones.
func damagesOf(w harness.Workload, h history.History) [][]damage {
	var names []string
	groups := map[string][]damage{}
	for op, p := range h.Pairs {
		if p.Outcome != history.OK {
			continue
		}
		changed := variants(p.Output)
		if number, _ := p.Output.(int64); number != 0 {
			changed = append(changed, variant{kind: missing, was: p.Output})
		}
		for _, v := range changed {
			if isPossible(w, p, v) {
				continue
			}
			name := fmt.Sprint(v.kind, p.F, v.depth, p.Final)
			if groups[name] == nil {
				names = append(names, name)
			}
			groups[name] = append(groups[name], damage{op, v.kind, normal(v.value)})
		}
	}

	all := make([][]damage, len(names))
	for i, name := range names {
		all[i] = groups[name]
	}
	return all
}

// variant is a value of which one part was changed.
type variant struct {
	kind  string
	value any
	was   any  // the part
	depth int  // 0 if the part is the whole value
	atEnd bool // the part was the last of its list
}

func variants(value any) []variant {
	all := []variant{{kind: otherType, value: "garbage", was: value}}
	if _, isText := value.(string); isText {
		return all
	}
	if !history.IsList(value) {
		all = append(all, variant{kind: neverWritten, value: int64(987_654_321_987), was: value})
		return all
	}

	elements, _ := history.Elements(value)
	for i, element := range elements {
		without := slices.Delete(slices.Clone(elements), i, i+1)
		all = append(all, variant{kind: missing, value: without, was: element, depth: 1, atEnd: i == len(without)})
		for _, v := range variants(element) {
			changed := slices.Clone(elements)
			changed[i] = v.value
			v.value = changed
			v.depth++
			all = append(all, v)
		}
	}
	return all
}

// isPossible reports whether a correct system could have returned a variant of a result.
func isPossible(w harness.Workload, p history.Pair, v variant) bool {
	switch {
	case p.F == "generate":
		return v.value != nil // an ID can be anything
	case p.F == "delete" && w.Datatype == "register":
		return true // its client returns nothing, but in an imported history, it may return the old value or a revision
	case v.kind == neverWritten:
		number, _ := v.was.(int64)
		return number >= firstPosition && p.F != "read" || v.was == false && p.F != "contains" // a position or a token
	case v.kind == missing && w.Name == "consumer-group" && p.F == "poll" && history.IsList(v.was):
		return true // a poll may start and end anywhere if another member delivers the same records
	case v.kind != missing || v.depth > 1:
		return false
	case p.F == "poll":
		return v.atEnd // the next poll may never have come
	case w.Checker.Guarantee() == harness.Converges:
		return !p.Final
	}
	_, balance, _ := history.Two(v.was)
	return w.Name == "bank" && balance == int64(0) // some banks delete empty accounts
}
