package history

// takeAnswers takes from the answers what they tell about the calls: the value of a write, if the store chose it, and
// whether a compare-and-set took place, if the client returned that with type ok. It reports whether the store chooses
// what is written.
func (h *History) takeAnswers() (chosen bool) {
	named, refused, open := 0, 0, 0
	for i := range h.Pairs {
		p := &h.Pairs[i]
		does := roleOf(p.F)
		answer, isBool := p.Output.(bool)
		switch {
		case does == swaps && isBool && p.Outcome == OK:
			if p.Output = p.Input; !answer {
				p.Outcome, p.ConditionFailed = Fail, true
				refused++
			}
		case isBool && !answer && p.Outcome == OK && (does == writes || does == adds && Function(p.F) != "add") && p.Input != any(false):
			p.Outcome = Info
			open++
		case does == writes || does == adds:
			if whole, changed := completed(p.Input, p.Output); changed && !isBool {
				p.Input, chosen = whole, true
				named++
			}
		}
	}
	h.noteSome(named, "write", "invoked without a value, so the value in the response was used")
	h.noteSome(refused, "compare-and-set", "checked as failed because the response was false (the condition did not hold)")
	h.noteSome(open, "write", "checked as indeterminate because the response was false")
	return chosen
}

// checkSums makes sure that the answers of a counter say what was added. One that was lost could have been any number,
// and many counters answer with the new sum instead.
func (h *History) checkSums() {
	if !placesIn(h.Pairs).sums {
		return
	}
	added, most, read, again := map[int64]bool{}, int64(0), int64(0), false
	for i := range h.Pairs {
		p := &h.Pairs[i]
		switch n, known := p.Input.(int64); {
		case roleOf(p.F) == reads:
			sum, _ := p.Output.(int64)
			read = max(read, sum)
		case known:
			added[n], most, again = true, max(most, n), again || added[n]
		case p.Outcome != Fail:
			h.Unclear = "an add operation has no amount in its invocation or its response, so the counter's value is unknown"
		}
	}
	if len(added) > 1 && !again && read <= most && h.Unclear == "" {
		h.Unclear = "it is unclear whether add operations return the amount added or the counter's new value"
	}
}

// completed returns the input of an operation with the answer in place of every nil.
func completed(input, answer any) (whole any, changed bool) {
	if input == nil {
		return answer, answer != nil
	}
	list, ok := input.([]any)
	answers := elements(answer)
	if !ok || len(answers) != len(list) {
		return input, false
	}
	out := make([]any, len(list))
	for i, v := range list {
		part, filled := completed(v, answers[i])
		out[i], changed = part, changed || filled
	}
	if !changed {
		return input, false
	}
	whole, err := Normalize(out)
	return whole, err == nil
}
