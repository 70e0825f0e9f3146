package crash

import (
	"regexp"
	"slices"
	"strings"
)

// anyName stands for a word that differs between the occurrences of one crash.
const anyName = "NAME"

var word = regexp.MustCompile("[^\\s'\"`(),:;=\\[\\]{}]+")

// phrase is a text as its words, and what lies before, between and after them.
type phrase struct{ words, gaps []string }

func phraseOf(text string) (p phrase) {
	end := 0
	for _, at := range word.FindAllStringIndex(text, -1) {
		p.gaps = append(p.gaps, text[end:at[0]])
		p.words = append(p.words, text[at[0]:at[1]])
		end = at[1]
	}
	p.gaps = append(p.gaps, text[end:])
	return p
}

// without returns the text with anyName in the place of some words.
func (p phrase) without(names []int) string {
	var text strings.Builder
	for i, word := range p.words {
		if slices.Contains(names, i) {
			word = anyName
		}
		text.WriteString(p.gaps[i] + word)
	}
	return text.String() + p.gaps[len(p.words)]
}

// isValue reports whether a word is in quotes by itself, or follows a key and an equals sign.
func (p phrase) isValue(i int) bool {
	isIn := func(quote string) bool {
		return strings.HasSuffix(p.gaps[i], quote) && strings.HasPrefix(p.gaps[i+1], quote)
	}
	return isIn(`"`) || isIn("'") || p.gaps[i] == "="
}

// differences returns the positions of the words in which two phrases differ. isAlike is false if they differ in more than words.
func (p phrase) differences(other phrase) (positions []int, isAlike bool) {
	if !slices.Equal(p.gaps, other.gaps) {
		return nil, false
	}
	for i := range p.words {
		if p.words[i] != other.words[i] {
			positions = append(positions, i)
		}
	}
	return positions, true
}

// withoutNames masks the values in a message, and the single words that the statement in source has inserted into its own text. Several
// inserted words in a row are kept, because they are the message of another error.
func withoutNames(message, source string) string {
	p := phraseOf(message)
	code := phraseOf(source).words
	hasText := strings.ContainsAny(source, `"'`) && (slices.Contains(code, "raise") || slices.Contains(code, "assert"))
	// The first word is the class of the exception.
	isInserted := func(i int) bool { return i > 0 && i < len(p.words) && !slices.Contains(code, p.words[i]) }

	var names []int
	for i, word := range p.words {
		if !isInserted(i) || strings.ContainsAny(word, "0123456789/") { // mask deals with numbers and paths
			continue
		}
		isAlone := hasText && len(p.words) > 2 && !isInserted(i-1) && !isInserted(i+1)
		if isAlone || p.isValue(i) {
			names = append(names, i)
		}
	}
	return p.without(names)
}

// Matches reports whether a text equals a pattern, in which NAME stands for any word.
func Matches(pattern, text string) bool {
	if pattern == text || !strings.Contains(pattern, anyName) {
		return pattern == text
	}
	p := phraseOf(pattern)
	positions, isAlike := p.differences(phraseOf(text))
	return isAlike && !slices.ContainsFunc(positions, func(i int) bool { return p.words[i] != anyName })
}
