package convergence

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// findings are what is wrong, with the first example of each name.
type findings struct {
	*reader
	all       []consistency.Anomaly
	differing int      // objects that were not the same on all replicas
	undecided []string // the keys of those that may differ only because of an operation without an answer

	// of the object that is judged
	object  *object
	element any // nil for the whole object
	differs bool
	open    bool
}

// note counts something wrong. Its example has the others, which prove it, and a sentence.
func (f *findings) note(name string, wrong *step, others []*step, sentence string, elements ...any) {
	f.differs = f.differs || name == divergence
	focus := consistency.Focus{Elements: slices.DeleteFunc(slices.Clone(elements), func(e any) bool { return e == nil })}
	at := slices.IndexFunc(f.all, func(a consistency.Anomaly) bool { return a.Name == name })
	if at < 0 {
		at = len(f.all)
		a := consistency.Anomaly{
			Name: name, Guarantee: consistency.Converges, Key: f.object.key, Explanation: words.Upper(sentence) + ".",
			Impossible: wrong.op.Index, Focus: focus,
		}
		shortened := false
		for _, s := range append(others, wrong) {
			p := *s.op
			shortened = s.shorten(&p, elements) || shortened
			a.Witness = append(a.Witness, p)
		}
		if shortened {
			a.Explanation += " (Unrelated elements are omitted from the reads.)"
		}
		f.all = append(f.all, a)
	}
	a := &f.all[at]
	if a.Wrong = append(a.Wrong, wrong.op.Index); consistency.WorthProving(len(a.Wrong)) {
		p := consistency.Proof{Wrong: wrong.op.Index, Key: f.object.key, Explanation: words.Upper(sentence) + ".", Focus: focus}
		for _, s := range append(others, wrong) {
			p.Ops = append(p.Ops, s.op.Index)
		}
		a.Proofs = append(a.Proofs, p)
	}
}

// shorten leaves only some elements in the list that an operation returned. It returns false if there were no others,
// or if the operation was a transaction.
func (s *step) shorten(p *history.Pair, to []any) bool {
	all, isList := history.Elements(p.Output)
	if !isList || len(to) == 0 || s.Act != Members && s.Act != List || p.Access() == history.Transacts {
		return false
	}
	left := slices.DeleteFunc(slices.Clone(all), func(e any) bool {
		return !slices.ContainsFunc(to, func(one any) bool { return history.Identity(one) == history.Identity(e) })
	})
	p.Output, _ = history.Normalize(left)
	return len(left) < len(all)
}

// lacks notes answers without a value or an element, although a write of one had been acknowledged.
func (f *findings) lacks(behind []*step, write *step, last []step) {
	everywhere := len(behind) == len(last) && len(last) == len(f.replicas)
	if everywhere && f.wiped {
		return
	}
	if everywhere {
		f.note(lostWrite, write, behind, fmt.Sprintf("%s no %s had %s, although %s", f.when(behind[0].op.Call), f.noun(), f.what(write),
			f.acknowledged(write, behind[0])), f.element)
		return
	}
	var knows *step // better a replica that has heard of it than the one that was told
	for i := range last {
		if a := &last[i]; a.Value != nil && (knows == nil || replica(knows.op) == replica(write.op)) {
			knows = a
		}
	}
	proof := []*step{write}
	if knows != nil {
		proof = append(proof, knows)
	}
	for _, a := range behind {
		f.note(divergence, a, proof, fmt.Sprintf("%s %s was still missing %s, although %s", f.when(a.op.Call), replica(a.op), f.what(write),
			f.acknowledged(write, a)), f.element)
	}
}

// unwritten notes an answer that no operation can have written. One may have tried and failed.
func (f *findings) unwritten(a, failed *step) {
	had := fmt.Sprintf("%s %s had %s", f.when(a.op.Call), replica(a.op), f.what(a))
	if failed != nil {
		f.note(abortedRead, a, []*step{failed}, fmt.Sprintf("%s, although the %s operation that wrote it had failed", had, failed.op.F), f.element)
		return
	}
	f.note(phantomRead, a, nil, had+", which no operation could have written", f.element)
}

// differ notes two answers that contradict each other.
func (f *findings) differ(a, b *step) {
	if f.element != nil && a.Value == nil {
		a, b = b, a
	}
	other := "did not"
	if f.element == nil {
		other = "had " + words.Spell(b.Value)
	}
	proof := []*step{a}
	for i := range f.object.changes {
		if w := &f.object.changes[i]; w.Act == Write && !w.failed() && (w.id() == a.id() || w.id() == b.id()) {
			proof = append(proof, w)
		}
	}
	f.note(divergence, b, proof, fmt.Sprintf("%s %s had %s, but %s %s", f.when(b.op.Call), replica(a.op), f.what(a), replica(b.op), other), f.element)
}

// wrongOrder notes two lists that have two elements in different orders.
func (f *findings) wrongOrder(a, b *step, first, second any) {
	f.note(divergence, b, []*step{a}, fmt.Sprintf("%s %s had %s before %s%s, but %s had the opposite order", f.when(b.op.Call),
		replica(a.op), words.Spell(first), words.Spell(second), f.where(), replica(b.op)), first, second)
}

// wrongSum notes a sum that the additions do not have. It may be the same on all replicas.
func (f *findings) wrongSum(a *step, added int64) {
	name, proof := divergence, []*step(nil)
	for i := range f.object.last {
		if b := &f.object.last[i]; b.id() != a.id() && (proof == nil || number(*b) == added) {
			proof = []*step{b}
		}
	}
	switch {
	case proof != nil:
	case len(f.object.last) < len(f.replicas):
	case number(*a) < added && f.wiped:
		return
	case number(*a) < added:
		name = lostIncrement
	default:
		name = phantomIncrement
	}
	f.note(name, a, proof, fmt.Sprintf("%s %s had %d%s, although the increments total %d", f.when(a.op.Call), replica(a.op), number(*a),
		f.where(), added))
}

// what names the element that is judged, or the value that was written or read, and the object.
func (f *findings) what(s *step) string {
	switch {
	case f.element != nil:
		return "element " + words.Spell(f.element) + f.where()
	case s.Value == Present{}:
		return f.object.key
	}
	return words.Spell(s.Value) + f.where()
}

func (f *findings) where() string {
	if f.object.key == "" {
		return ""
	}
	return " in key " + f.object.key
}

// when returns the opening phrase of a sentence, with its comma: how long after the last heal something happened.
func (f *findings) when(at time.Duration) string {
	if f.healed == 0 || at-f.healed < time.Millisecond { // too short to be a measured wait
		return "in the final reads,"
	}
	return prose.HowLong(at-f.healed) + " after the last heal,"
}

// acknowledged says who had acknowledged a write or, without nodes, who had made it. If there was no heal since, it
// says when.
func (f *findings) acknowledged(write, missing *step) string {
	text := write.op.Endpoint().Did("had acknowledged the write")
	if write.op.Node == "" {
		text = fmt.Sprintf("process %d had %s it", write.op.Process, map[Act]string{Write: "written", Add: "added", Remove: "removed"}[write.Act])
	}
	if gap := words.Gap(*write.op, *missing.op); write.op.Return >= f.healed && gap != "" {
		text += " " + gap + " earlier"
	}
	return text
}
