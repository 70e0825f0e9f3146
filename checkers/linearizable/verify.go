package linearizable

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Verify tests the datatype on thousands of small random histories, made of the given operations: their F, Input,
// Output and Mismatch. Processes and times are random, and some operations are pending. Give each function with several
// inputs and outputs, so that some histories are legal and others not.
//
// The verdict of the checker must be that of Apply alone, tried in every order, and Without must keep legal histories
// legal. Otherwise the error shows a small history for which that is not so.
func (d Datatype[S]) Verify(examples ...Operation) error {
	v := verifier{specs: []*spec{d.spec()}, legal: d.legal, rng: rand.New(rand.NewPCG(1, 1))}
	if v.specs[0].fast != general {
		withoutKinds := *v.specs[0]
		withoutKinds.fast = general
		v.specs = append(v.specs, &withoutKinds)
	}
	for _, example := range examples {
		if err := v.addExample(example); err != nil {
			return err
		}
	}
	legal, histories := 0, 0
	for size := 1; size <= 7; size++ {
		for range 300 {
			pairs := v.randomHistory(size)
			if err := v.verify(pairs); err != nil {
				return v.smallest(pairs, err)
			}
			if histories++; v.fits(pairs) {
				legal++
			}
		}
	}
	if legal == 0 || legal == histories {
		return fmt.Errorf("%s: %d of %d random histories were legal, but both legal and illegal histories are needed: add more examples",
			d.Name, legal, histories)
	}
	return nil
}

// legal reports whether Apply allows the operations in an order that real time allows. It tries them all.
func (d Datatype[S]) legal(ops []Operation) bool {
	type configuration struct {
		state S
		done  uint64
	}
	tried := map[configuration]bool{}
	var search func(configuration) bool
	search = func(at configuration) bool {
		if tried[at] {
			return false
		}
		tried[at] = true
		first := Never // the first completion of the operations that are left
		for i, op := range ops {
			if at.done&(1<<i) == 0 {
				first = min(first, op.Return)
			}
		}
		if first == Never {
			return true // what is pending may never take effect
		}
		for i, op := range ops {
			if at.done&(1<<i) != 0 || op.Call > first {
				continue
			}
			if next, ok := d.Apply(at.state, op); ok && search(configuration{next, at.done | 1<<i}) {
				return true
			}
		}
		return false
	}
	return search(configuration{state: d.Init})
}

type verifier struct {
	specs    []*spec // of the datatype, and without its kinds if it has some
	legal    func([]Operation) bool
	examples []history.Pair
	rng      *rand.Rand
}

func (v *verifier) addExample(op Operation) error {
	input, err := history.Normalize(op.Input)
	if err != nil {
		return err
	}
	output, err := history.Normalize(op.Output)
	p := history.Pair{F: op.F, Input: input, Output: output, Outcome: history.OK}
	if op.Mismatch {
		p.Outcome, p.ConditionFailed = history.Fail, true
	}
	v.examples = append(v.examples, p)
	return err
}

// randomHistory lets three clients run random examples. One in eight never completes; its client goes on as another
// process.
func (v *verifier) randomHistory(size int) []history.Pair {
	running, process := [3]*history.Pair{}, [3]int{0, 1, 2}
	pairs := make([]history.Pair, 0, size)
	for line, done := 0, 0; done < size; line++ {
		client, now := v.rng.IntN(3), time.Duration(line)*time.Millisecond
		switch p := running[client]; {
		case p == nil && len(pairs) < size:
			pairs = append(pairs, v.examples[v.rng.IntN(len(v.examples))])
			p = &pairs[len(pairs)-1]
			p.Process, p.Index, p.End, p.Call = process[client], line, -1, now
			running[client] = p
		case p == nil:
		case v.rng.IntN(8) == 0:
			p.Outcome, p.Output, p.ConditionFailed = history.Info, nil, false
			process[client] += 3
			running[client], done = nil, done+1
		default:
			p.End, p.Return = line, now
			running[client], done = nil, done+1
		}
	}
	return pairs
}

// keys returns the operations of each key.
func (v *verifier) keys(pairs []history.Pair) (all [][]Operation) {
	keys, err := byKey(v.specs[0], history.History{Pairs: pairs})
	for key := 0; err == nil && key < len(keys.keys); key++ {
		all = append(all, keys.operations(key))
	}
	return all
}

// fits reports whether Apply allows the operations of each key in some order.
func (v *verifier) fits(pairs []history.Pair) bool {
	return !slices.ContainsFunc(v.keys(pairs), func(ops []Operation) bool { return !v.legal(ops) })
}

// verify returns what is wrong with the datatype, if this history shows it.
func (v *verifier) verify(pairs []history.Pair) error {
	fits := v.fits(pairs)
	for _, s := range v.specs {
		verdict, err := checker{spec: s}.Check(consistency.CheckOptions{VerdictOnly: true}.With(context.Background()), history.History{Pairs: pairs})
		if err != nil {
			return err
		}
		if len(verdict.Undecided) > 0 || fits == (verdict.Validity == consistency.Invalid) {
			found := "no legal order"
			if fits {
				found = "a legal order"
			}
			return fmt.Errorf("the checker disagrees with Apply: the datatype's Apply function finds %s, but the checker's verdict is %s (%s)",
				found, verdict.Validity, verdict.Reason)
		}
	}
	if !fits || v.specs[0].without == nil {
		return nil
	}
	for _, ops := range v.keys(pairs) {
		if err := v.verifyWithout(ops); err != nil {
			return err
		}
	}
	return nil
}

// verifyWithout leaves out random operations of a legal history, and then some of the rest.
func (v *verifier) verifyWithout(ops []Operation) error {
	for range 3 {
		gone, titles := make([]bool, len(ops)), []string{}
		for i := range gone {
			if gone[i] = v.rng.IntN(3) == 0; gone[i] {
				titles = append(titles, ops[i].Title())
			}
		}
		rest := v.specs[0].without(ops, gone)
		if !v.legal(rest) {
			return fmt.Errorf("a legal history becomes illegal when the datatype's Without function removes %s; "+
				"the remaining operations are:\n%s",
				strings.Join(titles, ", "), lines(rest))
		}
		ops = rest
	}
	return nil
}

// smallest leaves out operations as long as something is wrong with the rest. It returns that, and the rest.
func (v *verifier) smallest(pairs []history.Pair, wrong error) error {
	for i := 0; i < len(pairs); i++ {
		fewer := slices.Delete(slices.Clone(pairs), i, i+1)
		if err := v.verify(fewer); err != nil {
			pairs, wrong, i = fewer, err, -1
		}
	}
	return fmt.Errorf("%s: %w\nThe history is:\n%s", v.specs[0].name, wrong, lines(slices.Concat(v.keys(pairs)...)))
}

// lines writes one operation a line.
func lines(ops []Operation) string {
	text := ""
	for i := range ops {
		text += "\t" + ops[i].String() + "\n"
	}
	return text
}
