package crash

import (
	"slices"
	"strings"
)

const (
	// witnesses is how many occurrences must each have another word before that counts as a name. Two may be two messages.
	witnesses = 3
	// wordsPerName is the least number of words that a description has for each name.
	wordsPerName = 3
	// lookBack is the number of earlier descriptions with which each is compared.
	lookBack = 20
)

// Patterns finds the names that no single description reveals. It takes the crashes of independent runs, in their order, and returns the
// pattern of each description that has such names. A word is a name if it differs in each of the first occurrences of an otherwise equal
// description. A fixed message, in contrast, repeats itself.
func Patterns(descriptions []string) map[string]string {
	var patterns []string
	var distinct, all []phrase
	phrases := map[string]phrase{}
	for _, text := range descriptions {
		p, isRepeated := phrases[text]
		if !isRepeated {
			p = phraseOf(text)
			phrases[text] = p
		}
		all = append(all, p)
		if isRepeated || patternOf(text, patterns) != "" {
			continue
		}

		for _, other := range distinct[max(0, len(distinct)-lookBack):] {
			if names, isAlike := p.differences(other); isAlike && p.mayHaveNames(names) && p.alwaysDiffers(names, all) {
				patterns = append(patterns, p.without(names))
				break
			}
		}
		distinct = append(distinct, p)
	}

	found := map[string]string{}
	for text := range phrases {
		if pattern := patternOf(text, patterns); pattern != "" {
			found[text] = pattern
		}
	}
	return found
}

func patternOf(text string, patterns []string) string {
	for _, pattern := range patterns {
		if Matches(pattern, text) {
			return pattern
		}
	}
	return ""
}

// mayHaveNames reports whether some words are few, apart from each other, and in the message. Neither the class of an exception nor the
// way in which a process ended is a name.
func (p phrase) mayHaveNames(positions []int) bool {
	message := p.without(nil)
	if end := strings.LastIndex(message, beforePlace); end >= 0 {
		message = message[:end]
	}
	if isEnding.MatchString(message) {
		return false
	}

	words := len(phraseOf(message).words)
	return len(positions)*wordsPerName <= words && !slices.ContainsFunc(positions, func(i int) bool {
		isClass := i == 0 && strings.HasPrefix(p.gaps[1], ":")
		return i >= words || isClass || slices.Contains(positions, i+1)
	})
}

// alwaysDiffers reports whether the first phrases that differ from p only in some positions each have their own words there.
func (p phrase) alwaysDiffers(names []int, all []phrase) bool {
	var seen []phrase
	for _, other := range all {
		positions, isAlike := p.differences(other)
		if !isAlike || slices.ContainsFunc(positions, func(i int) bool { return !slices.Contains(names, i) }) {
			continue
		}
		for _, earlier := range seen {
			if positions, _ := other.differences(earlier); len(positions) < len(names) {
				return false
			}
		}
		seen = append(seen, other)
		if len(seen) == witnesses {
			return true
		}
	}
	return false
}
