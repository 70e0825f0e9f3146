package layout

import "slices"

// Section is a part of a report that has only labelled rows, so that no format needs code of its own for it.
type Section struct {
	Title string
	Rows  []Fact
}

// Fact is a labelled sentence. Both texts are cleaned.
type Fact struct {
	Label string
	Text  string
}

// NonEmptyFacts removes the facts without a text from a list.
func NonEmptyFacts(list []Fact) []Fact {
	return slices.DeleteFunc(list, func(f Fact) bool { return f.Text == "" })
}
