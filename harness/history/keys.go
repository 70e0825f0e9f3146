package history

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// takeKeys takes the keys from values that are [key value], as jepsen.independent writes them: if the user said that
// they are, or if nothing else makes sense. Operations without a key that changed nothing are left out, but a read that
// returned a value is left out only if the user said so.
func (h *guesser) takeKeys(told bool) error {
	k := keysIn(h.Pairs, told)
	if (told || k.asked) && h.nestSwaps() {
		k = keysIn(h.Pairs, told)
	}
	switch odd := k.odd; {
	case k.known:
		return nil
	case told && odd != nil:
		return fmt.Errorf("operation %d (%s) has the value %s, but a history with independent keys needs [key value] pairs",
			odd.Index, odd.F, cmp.Or(textOf(odd.Input), "nil"))
	case odd != nil && k.asked:
		h.Unclear = fmt.Sprintf("reads are invoked with [key nil], but the value of operation %d (%s) has no key: %s",
			odd.Index, odd.F, cmp.Or(textOf(odd.Input), "nil"))
		return nil
	case told:
	case odd != nil, !k.asked && !k.nested && (!h.keyed || k.idle != nil):
		return nil
	case k.unkeyedRead != nil:
		h.refuse(fmt.Sprintf("values have the form [key value], but operation %d (%s) read %s without a key; --independent ignores such reads",
			k.unkeyedRead.Index, k.unkeyedRead.F, shorten(textOf(k.unkeyedRead.Output))))
		return nil
	}
	switch keys := h.splitKeys(); {
	case h.Unclear != "":
		return nil
	case keys == 0:
		return errors.New("cannot split the history into independent keys: no operation's value is a [key value] pair")
	case !told && keys == 1:
		h.note("guessed that values have the form [key value], with 1 independent key")
	case !told:
		h.note("guessed that values have the form [key value], with %d independent keys", keys)
	}
	if k.idle != nil {
		example := fmt.Sprintf("operation %d (%s)", k.idle.Index, k.idle.F)
		h.setKeylessAside()
		h.noteSome(len(h.Keyless), "operation", "ignored because of a missing key, starting with "+example)
	}
	return nil
}

// nestSwaps turns each compare-and-set of the form [key old new] into [key [old new]], and reports whether it did.
func (h *guesser) nestSwaps() bool {
	nested := func(value any) (any, bool) {
		switch flat := value.(type) {
		case []int64:
			if len(flat) == 3 {
				return []any{flat[0], flat[1:]}, true
			}
		case []any:
			if len(flat) == 3 {
				return []any{flat[0], flat[1:]}, true
			}
		}
		return value, false
	}
	isFlat := func(p Pair) bool {
		_, isFlat := nested(p.Input)
		return isFlat && roleOf(p.F) == swaps
	}
	return slices.ContainsFunc(h.Pairs, isFlat) && h.convert(func(p *Pair) {
		if isFlat(*p) {
			p.Input, _ = nested(p.Input)
			p.Output, _ = nested(p.Output)
		}
	})
}

// keying is what the values of a history tell about keys.
type keying struct {
	known  bool  // the file names them beside the values
	some   bool  // a value has one
	asked  bool  // a read has the input [key nil]
	nested bool  // a compare-and-set has the input [key [old new]]
	idle   *Pair // the first operation without a key that certainly changed nothing
	odd    *Pair // the first other one without a key

	unkeyedRead *Pair // the first read without a key that returned a value
}

func keysIn(pairs []Pair, told bool) (k keying) {
	for i := range pairs {
		p := &pairs[i]
		if p.Key != "" {
			return keying{known: true}
		}
		does := roleOf(p.F)
		_, rest, ok := splitKey(p.Input)
		if _, _, nested := Two(rest); does == swaps && ok && !told {
			ok, k.nested = nested, k.nested || nested
		}
		switch {
		case ok:
			k.some = true
			k.asked = k.asked || does == reads && rest == nil
		case does == reads || p.Outcome == Fail:
			k.idle = cmp.Or(k.idle, p)
			if p.Outcome == OK && p.Output != nil {
				k.unkeyedRead = cmp.Or(k.unkeyedRead, p)
			}
		default:
			k.odd = cmp.Or(k.odd, p)
		}
	}
	if !k.some {
		k.odd = cmp.Or(k.odd, k.idle)
	}
	return k
}

// splitKeys takes apart the values that are [key value], and returns the number of keys.
func (h *guesser) splitKeys() int {
	keys := make(map[string]string) // one copy of each
	h.convert(func(p *Pair) {
		key, rest, ok := splitKey(p.Input)
		if !ok {
			return
		}
		if _, seen := keys[key]; !seen {
			keys[key] = key
		}
		p.Key, p.Input = keys[key], rest
		if key, rest, ok := splitKey(p.Output); ok && key == p.Key {
			p.Output = rest
		}
	})
	return len(keys)
}

// splitKey takes [key value] apart.
func splitKey(v any) (key string, rest any, ok bool) {
	name, rest, ok := Two(v)
	if !ok || name == nil || IsList(name) {
		return "", nil, false
	}
	return textOf(name), rest, true
}

// takeVersions takes the versions from values that are [version value], as in Jepsen's tests of etcd. Only answers know
// the version: that part is nil in every invocation.
func (h *guesser) takeVersions() {
	at := h.versionsAt(h.echoed)
	if at < 0 {
		return
	}
	converted := h.convert(func(p *Pair) {
		keepVersion(p, at)
		for _, v := range []*any{&p.Input, &p.Output} {
			if first, second, ok := Two(*v); ok {
				*v = [...]any{second, first}[at]
			}
		}
	})
	if converted {
		h.note("guessed that values have the form [version value], and did not check the versions")
	}
}

// versionsAt returns which part of the values is a version, or -1.
func (h *History) versionsAt(echoed map[int]bool) int {
	can, sure := [2]bool{true, true}, false
	for i := range h.Pairs {
		p := &h.Pairs[i]
		does := roleOf(p.F)
		if echoed[p.Index] || p.Input == nil && (does == reads || does == asks) {
			continue
		}
		first, second, ok := Two(p.Input)
		can[0], can[1] = can[0] && first == nil, can[1] && second == nil
		if !ok || !can[0] && !can[1] || does != reads && does != writes && does != swaps {
			return -1
		}
		sure = sure || does != swaps
	}
	switch {
	case !sure || can[0] && can[1]:
		return -1
	case can[0]:
		return 0
	}
	return 1
}
