package isolation

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

var update = flag.Bool("update", false, "write testdata/verdicts.txt anew")

// goldenCase is a checker with a source of random histories.
type goldenCase struct {
	name    string
	checker consistency.Checker
	count   int // histories
	random  func(rng *rand.Rand) history.History
}

func goldenCases() []goldenCase {
	var all []goldenCase
	for _, wrong := range []struct {
		name string
		generator
	}{
		{"correct", generator{}}, {"stale reads", generator{stale: 15}}, {"not atomic", generator{interleaved: 60}},
		{"stale reads and not atomic", generator{stale: 5, interleaved: 30}},
	} {
		for _, g := range []generator{
			{txns: 6, processes: 3, keys: 2, pending: 10, fails: 10, readAtEnd: true},
			{txns: 20, processes: 4, keys: 2, pending: 15, fails: 10},
			{txns: 100, processes: 8, keys: 12, pending: 2, fails: 5},
		} {
			g.stale, g.interleaved = wrong.stale, wrong.interleaved
			add := func(name string, c consistency.Checker, count int, g generator) {
				name = fmt.Sprintf("%s, %d transactions, %s", name, g.txns, wrong.name)
				scrambled := func(rng *rand.Rand) history.History { return scramble(rng, g.generate(rng)) }
				all = append(all, goldenCase{name, c, count, g.generate})
				all = append(all, goldenCase{name + ", scrambled", c, count / 2, scrambled})
			}
			add("rw-register", RWRegister(), 12, g)
			g.lists = true
			add("list-append", ListAppend(), 12, g)
		}
	}
	all = append(all, goldenCase{"rw-register, updates", RWRegister(), 24, randomUpdates})
	overdraft := Bank(BankRules{Overdraft: true})
	for _, stale := range []int{0, 5, 30} {
		bank := func(rng *rand.Rand) history.History { return randomBank(rng, stale) }
		all = append(all,
			goldenCase{fmt.Sprintf("bank, %d%% wrong", stale), Bank(BankRules{}), 12, bank},
			goldenCase{fmt.Sprintf("bank with a total, %d%% wrong", stale), Bank(BankRules{Total: 30}), 12, bank},
			goldenCase{fmt.Sprintf("bank with overdraft, %d%% wrong", stale), overdraft, 12, bank},
		)
	}
	return all
}

// randomUpdates are concurrent transactions. Each reads what any other one wrote to a key, or nil, and writes the key.
func randomUpdates(rng *rand.Rand) history.History {
	const txns = 5
	var h history.History
	for i := range txns {
		var read any
		if by := rng.IntN(txns); by != i {
			read = int64(by)
		}
		ops := []any{[]any{"r", "k", read}, []any{"w", "k", int64(i)}}
		h.Pairs = append(h.Pairs, history.Pair{
			F: "txn", Process: i, Index: i, End: txns + i, Input: ops, Output: ops, Outcome: history.OK,
			Call: time.Duration(i), Return: time.Duration(txns + i),
		})
	}
	return h
}

// scramble changes some reads: a list gets an element more, or twice, or in another place; a register shows any
// value that a transaction wrote to the key, or one that none wrote.
func scramble(rng *rand.Rand, h history.History) history.History {
	values := map[any][]int64{}
	var reads [][]any
	for _, p := range h.Pairs {
		for _, op := range p.Input.([]any) {
			if op := op.([]any); op[0] != "r" {
				values[op[1]] = append(values[op[1]], op[2].(int64))
			}
		}
		if p.Outcome != history.OK {
			continue
		}
		for _, op := range p.Output.([]any) {
			if op := op.([]any); op[0] == "r" {
				reads = append(reads, op)
			}
		}
	}
	for range min(len(reads), 1+rng.IntN(1+len(reads)/4)) {
		read := reads[rng.IntN(len(reads))]
		any := append([]int64{1000}, values[read[1]]...)
		value := any[rng.IntN(len(any))]
		list, isList := read[2].([]int64)
		switch {
		case !isList:
			read[2] = value
		case len(list) > 1 && rng.IntN(2) == 0:
			list = slices.Clone(list)
			i, j := rng.IntN(len(list)), rng.IntN(len(list))
			list[i], list[j] = list[j], list[i]
			read[2] = list
		default:
			read[2] = slices.Insert(slices.Clone(list), rng.IntN(len(list)+1), value)
		}
	}
	return h
}

// TestVerdictsStay compares the verdicts on fixed random histories with those in testdata/verdicts.txt. A history that
// is valid has no line of its own. Of an anomaly the file has the name, the key, the count
// and, in parentheses, the number of operations that prove it.
func TestVerdictsStay(t *testing.T) {
	t.Parallel()
	const file = "testdata/verdicts.txt"
	var got strings.Builder
	for n, c := range goldenCases() {
		rng := rand.New(rand.NewPCG(101, uint64(n)))
		valid, others := 0, ""
		for i := range c.count {
			v := judge(t, c.checker, c.random(rng))
			if v.Validity == consistency.Valid {
				valid++
				continue
			}
			others += fmt.Sprintf("  %d %s", i, v.Validity)
			for _, a := range v.Anomalies {
				others += fmt.Sprintf("; %s[%s] x%d (%d)", a.Name, a.Key, a.Count, len(a.Witness))
			}
			others += "\n"
		}
		fmt.Fprintf(&got, "%s: %d of %d valid\n%s", c.name, valid, c.count, others)
	}
	if *update {
		if err := os.WriteFile(file, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	wantLines, gotLines := strings.Split(string(want), "\n"), strings.Split(got.String(), "\n")
	for i := range min(len(wantLines), len(gotLines)) {
		if wantLines[i] != gotLines[i] {
			t.Fatalf("line %d:\n%s\nexpected:\n%s", i+1, gotLines[i], wantLines[i])
		}
	}
	if len(wantLines) != len(gotLines) {
		t.Fatalf("%d lines, expected %d", len(gotLines), len(wantLines))
	}
}
