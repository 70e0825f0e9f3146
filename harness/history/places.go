package history

// places says where the values of a history stand.
type places struct {
	known bool // every function
	whole bool // all values are whole numbers, which have one form
	grows bool // elements are added to what is read
	lists bool // reads return a list of the elements that were added
	sums  bool // reads return a sum, as those of a counter
}

// place is an object that has a value.
type place struct {
	key  string
	part any // the identity of the key within transactions
}

func placesIn(pairs []Pair) places {
	at, appends := places{known: true, whole: true}, false
	found := func(v any) {
		_, numbers := v.([]int64)
		at.lists, at.whole = at.lists || IsList(v), at.whole && (numbers || isWhole(v))
	}
	for i := range pairs {
		p := &pairs[i]
		switch does := roleOf(p.F); does {
		case other:
			return places{}
		case reads, takes:
			if p.Outcome == OK {
				found(p.Output)
			}
		case transacts:
			eachOperation(p, func(does role, _, value any) {
				found(value)
				appends = appends || does == adds
			})
		default:
			_, numbers := p.Input.([]int64)
			at.whole = at.whole && (isWhole(p.Input) || numbers && does == swaps)
			at.grows, appends = at.grows || Function(p.F) == "add", appends || p.F == "append"
		}
	}
	at.grows = at.grows || appends
	at.whole = at.whole && (at.grows || !at.lists)
	at.lists, at.sums = at.lists && at.grows, at.grows && !at.lists
	at.known = !at.sums || !appends // reads of a text that is appended to return no element
	return at
}

func isWhole(v any) bool {
	_, whole := v.(int64)
	return whole || v == nil
}

// eachOperation calls do for the operations of a transaction, as far as they are known.
func eachOperation(p *Pair, do func(does role, key, value any)) {
	txn, _ := p.MicroOps()
	for _, op := range txn {
		m, _ := MicroOpOf(op)
		do(roleOf(m.F), m.Key, m.Value)
	}
}

// values calls do for every value that an operation wrote, or found there when it completed.
func (h *History) values(at places, do func(of place, v any, wrote bool)) {
	read := map[place]any{} // the last list of each
	found := func(of place, v any) {
		if !at.lists {
			do(of, v, false)
			return
		}
		for _, e := range news(read[of], v) {
			do(of, e, false)
		}
		read[of] = v
	}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		of, done := place{key: p.Key}, p.Outcome == OK
		switch does := roleOf(p.F); {
		case does == writes, does == adds:
			do(of, p.Input, true)
		case does == swaps:
			old, new, _ := Two(p.Input)
			if done {
				found(of, old)
			}
			do(of, new, true)
		case does == transacts:
			eachOperation(p, func(does role, key, value any) {
				if of.part = Identity(key); does != reads {
					do(of, value, true)
				} else if done {
					found(of, value)
				}
			})
		case done && (does == reads || does == takes):
			found(of, p.Output)
		}
	}
}

// news returns the elements of a list without those that it has in common with the beginning of the last one. Lists
// that grow would cost the square of their length otherwise.
func news(last, list any) []any {
	switch list := list.(type) {
	case []int64:
		last, _ := last.([]int64)
		return elements(list[common(last, list, func(a, b int64) bool { return a == b }):])
	case []any:
		last, _ := last.([]any)
		return list[common(last, list, func(a, b any) bool { return !IsList(a) && a == b }):]
	}
	return nil
}

func common[E any](a, b []E, same func(E, E) bool) int {
	n := 0
	for n < min(len(a), len(b)) && same(a[n], b[n]) {
		n++
	}
	return n
}

// change puts what do returns in the place of every value of an operation.
func (at places) change(p *Pair, do func(any) any) {
	found := do
	if at.lists {
		found = func(v any) any { return eachOf(v, do) }
	}
	switch roleOf(p.F) {
	case swaps:
		p.Input, p.Output = eachOf(p.Input, do), eachOf(p.Output, do)
	case reads, takes:
		p.Output = found(p.Output)
	case transacts:
		one := func(op any) any {
			m, _ := MicroOpOf(op)
			does, key, value := roleOf(m.F), m.Key, m.Value
			switch does {
			case reads:
				value = found(value)
			case writes, adds:
				value = do(value)
			default:
				return op
			}
			return []any{first(op), key, value}
		}
		p.Input, p.Output = eachOf(p.Input, one), eachOf(p.Output, one)
	case asks:
		p.Input = do(p.Input)
	default:
		p.Input, p.Output = do(p.Input), do(p.Output)
	}
}

// eachOf returns a list with what do returns in the place of every element, and everything else as it is.
func eachOf(v any, do func(any) any) any {
	list := elements(v)
	if len(list) == 0 {
		return v
	}
	out := make([]any, len(list))
	for i, e := range list {
		out[i] = do(e)
	}
	whole, err := Normalize(out)
	if err != nil { // too deep
		return v
	}
	return whole
}

// found returns the values that an operation found.
func (at places) found(p *Pair) []any {
	switch does := roleOf(p.F); {
	case does == reads && at.lists:
		return elements(p.Output)
	case does == reads, does == takes:
		return []any{p.Output}
	case does == swaps:
		old, _, _ := Two(p.Input)
		return []any{old}
	}
	return nil
}
