package responses

import (
	"iter"
	"slices"
	"strings"
)

// Form is the shape of the responses to a call, without their values. It is a list of words for each request, as in
// "201 object .id | 200 object .data? .errors error". The words are the status, the path after any redirects, the kind of the body, its
// JSON fields, and [ErrorWord]. A field begins with a dot, and one in a top-level object has both names, as in ".data.dish". A question
// mark follows a field or a body that is null or empty.
type Form string

// The words with a fixed meaning.
const (
	ObjectWord = "object" // the body is a JSON object
	ErrorWord  = "error"  // the body reports an error, although the status claims success
	// MatchedWord means that the plan says what a good response is, so that further fields and nested ones do not matter.
	MatchedWord = "matched"
)

const (
	requestSeparator = " | "
	fieldPrefix      = "."
	emptySuffix      = "?"
)

// Field returns the word for the field at a path. The names must have neither dots nor white space.
func Field(path []string, isEmpty bool) string {
	return Content(fieldPrefix+strings.Join(path, fieldPrefix), isEmpty)
}

// Content returns the word for a part of a response that can be empty, such as a list.
func Content(name string, isEmpty bool) string {
	if isEmpty {
		return name + emptySuffix
	}
	return name
}

// Then returns the form with the words of one more response.
func (f Form) Then(words []string) Form {
	next := Form(strings.Join(words, " "))
	if f == "" {
		return next
	}
	return f + requestSeparator + next
}

// Trait is a word of a [Form], without the mark of emptiness.
type Trait struct {
	Request int // its position in the call
	Word    string
}

// IsField reports whether the trait is a field of a JSON object.
func (t Trait) IsField() bool { return strings.HasPrefix(t.Word, fieldPrefix) }

// IsNested reports whether the trait is a field inside another field.
func (t Trait) IsNested() bool { return isNested(t.Word) }

func isNested(word string) bool { return strings.Count(word, fieldPrefix) > 1 }

// Traits yields each trait, and whether it has content.
func (f Form) Traits() iter.Seq2[Trait, bool] {
	return func(yield func(Trait, bool) bool) {
		for request, words := range strings.Split(string(f), requestSeparator) {
			for word := range strings.FieldsSeq(words) {
				word, isEmpty := strings.CutSuffix(word, emptySuffix)
				if !yield(Trait{request, word}, !isEmpty) {
					return
				}
			}
		}
	}
}

// ReportsError reports whether one of the responses has [ErrorWord].
func (f Form) ReportsError() bool {
	return strings.Contains(string(f), ErrorWord) && slices.Contains(strings.Fields(string(f)), ErrorWord)
}

// Describe returns the form for a reader, as in "201 {id}, then 200 {data (empty), errors}". It leaves out nested fields.
func (f Form) Describe() string { return f.describe(nil) }

// Contrast describes two forms. If they differ only in nested fields, it includes those that differ.
func Contrast(a, b Form) (string, string) {
	if a.Describe() != b.Describe() {
		return a.Describe(), b.Describe()
	}
	return a.describe(a.wordsNotIn(b)), b.describe(b.wordsNotIn(a))
}

func (f Form) wordsNotIn(other Form) []string {
	shared := strings.Fields(string(other))
	return slices.DeleteFunc(strings.Fields(string(f)), func(word string) bool { return slices.Contains(shared, word) })
}

// describe includes only the given nested fields.
func (f Form) describe(nested []string) string {
	var requests []string
	for words := range strings.SplitSeq(string(f), requestSeparator) {
		var others, fields []string
		for word := range strings.FieldsSeq(words) {
			if isNested(word) && !slices.Contains(nested, word) {
				continue
			}
			if name, isEmpty := strings.CutSuffix(word, emptySuffix); isEmpty {
				word = name + " (empty)"
			}
			if name, isField := strings.CutPrefix(word, fieldPrefix); isField {
				fields = append(fields, name)
			} else if word != ErrorWord && word != MatchedWord {
				others = append(others, word)
			}
		}

		if len(fields) > 0 {
			others = slices.DeleteFunc(others, func(word string) bool { return strings.HasPrefix(word, ObjectWord) })
			others = append(others, "{"+strings.Join(fields, ", ")+"}")
		}
		if Form(words).ReportsError() {
			others = append(others, "with an error")
		}
		requests = append(requests, strings.Join(others, " "))
	}
	return strings.Join(requests, ", then ")
}
