package records

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// WitnessOf returns the operations that prove the first violation of each key, and the number of these violations. The
// outputs are those of the anomalies, where a long list may be shortened.
func WitnessOf(h history.History, anomalies []harness.Finding) (witness history.History, proved int) {
	seen := map[string]bool{}
	taken := map[int]bool{} // by index
	for _, a := range anomalies {
		// An operation on several keys, such as a Kafka poll, can be written only once.
		if seen[a.Key] || slices.ContainsFunc(a.Ops, func(op record.OpResult) bool { return taken[op.Index] }) {
			continue
		}
		seen[a.Key] = true
		for _, op := range a.Ops {
			taken[op.Index] = true
			if recorded := h.Find(op.Index); recorded != nil {
				p := *recorded
				p.Output = op.Output
				witness.Pairs = append(witness.Pairs, p)
			}
		}
	}
	slices.SortFunc(witness.Pairs, func(p, q history.Pair) int { return cmp.Compare(p.Index, q.Index) })
	return witness, len(seen)
}

// only returns the operations of one key, with all faults.
func only(h history.History, key, ref string) (history.History, error) {
	pairs := slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool { return p.Key != key })
	if len(pairs) > 0 {
		h.Pairs = pairs
		return h, nil
	}
	keys := h.Keys()
	if len(keys) == 1 && keys[0] == "" {
		return h, advice.Refuse("cannot select a key: the operations in %s have no keys", ref).Try("remove --key")
	}
	near, more := nearKeys(key, keys), ""
	if n := len(keys) - len(near); n > 0 {
		more = fmt.Sprintf(" and %d more", n)
	}
	return h, advice.Refuse("unknown key %q in %s", key, ref).Try("use one of: " + strings.Join(near, ", ") + more)
}

// nearKeys returns a few keys, the most similar ones first.
func nearKeys(key string, keys []string) []string {
	const enough = 5
	left := slices.Clone(keys)
	var near []string
	for len(near) < enough && len(left) > 0 {
		at := max(0, slices.Index(left, prose.Nearest(key, left)))
		near = append(near, fmt.Sprintf("%.60q", left[at]))
		left = slices.Delete(left, at, at+1)
	}
	return near
}

// CheckKey checks the operations of one key. ref is how the user has named the history.
func (s Subject) CheckKey(ctx context.Context, key, ref string) (res harness.Results, err error) {
	part := s
	if part.History, err = only(s.History, key, ref); err != nil {
		return res, err
	}
	res = part.Check(ctx)
	if res.Vacuous {
		res = res.PartOf(s.Check(ctx))
	}
	return res, nil
}
