package linearizable

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

const nothingWritten = "nothing was written, so no read could have missed a write"

// vacuous says why nothing can be wrong in a history, or "".
func (p *partition) vacuous() string {
	switch {
	case len(p.keys) == 0:
		return "the history is empty, so there is nothing to check"
	case !p.observed:
		return "no read succeeded, so no write was ever observed"
	}
	return ""
}

func (r *run) verdict(ctx context.Context) consistency.Verdict {
	v := consistency.Verdict{
		Keys: len(r.keys.keys), Ops: r.keys.taken, Anomalies: r.found, Weaker: r.weaker, Stats: r.stats(ctx),
		WhyUnknown: r.whyUnknown(), Plant: r.plant(), WhyUndetected: r.whyUndetected(), Phrases: r.spec.phrases(),
	}
	bad, causes := 0, map[string]bool{}
	var open []string
	for i := range r.results {
		switch res := &r.results[i]; res.answer {
		case linear.Illegal:
			bad++
		case linear.Undecided:
			v.Undecided = append(v.Undecided, r.keys.keys[i])
			open = append(open, strings.TrimSpace(r.keys.keys[i]+res.progress()))
			causes[res.cause.Error()] = true
		}
	}
	undecided, keys := "", prose.Counted(v.Keys, "key")
	if len(open) > 0 {
		undecided = fmt.Sprintf("%d of %s %s still undecided after %s (%s)", len(open), keys, words.IsAre(len(open)),
			prose.HowLong(time.Since(r.started)), sorted(causes))
		if names := prose.Listed(open, 5); names != "" {
			undecided += ": " + names
		}
	}
	vacuous := r.keys.vacuous()
	if vacuous == "" && !r.keys.wrote {
		vacuous = nothingWritten
	}
	switch {
	case bad > 0:
		v.Validity = consistency.Invalid
		v.Reason = fmt.Sprintf("%d of %s %s not linearizable", bad, keys, words.IsAre(bad))
		if undecided != "" {
			v.Reason += "; " + undecided
		}
	case undecided != "":
		v.Reason = undecided
	case vacuous != "":
		v.Reason = vacuous
	default:
		v.Validity = consistency.Valid
		v.Reason = fmt.Sprintf("%s on %s %s linearizable", prose.Counted(v.Ops, r.spec.noun+" operation"), keys, words.IsAre(v.Ops))
	}
	return v
}

// clarity is the place of a name in the vocabulary.
func clarity(name string) int {
	terms := Vocabulary()
	if at := slices.IndexFunc(terms, func(t checkers.Term) bool { return t.Name == name }); at >= 0 {
		return at
	}
	return len(terms)
}

func (r *run) stats(ctx context.Context) map[string]any {
	searched, by := 0, map[string]int{}
	for i := range r.results {
		res := &r.results[i]
		if res.of > 0 {
			searched++
		}
		if res.answer != linear.Undecided {
			by[res.by]++
		}
	}
	engine := "search"
	if onlyPorcupine(ctx) {
		engine = "porcupine"
	}
	return map[string]any{"model": r.spec.name, "engine": engine, "keys_searched": searched, "keys_decided_by": by}
}

// progress says how far the search for an order came.
func (r *result) progress() string {
	if r.placed == 0 {
		return ""
	}
	return fmt.Sprintf(" (the search linearized at most %d of %s)", r.placed, prose.Counted(r.of, "operation"))
}

func sorted(set map[string]bool) string {
	var all []string
	for s := range set {
		all = append(all, s)
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}
