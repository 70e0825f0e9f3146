package plankey

import "slices"

// PlainPlaceholders are the placeholders that are written as {NAME}.
var PlainPlaceholders = []string{"name", "number", "ip", "data", "here"}

// PlaceholdersWithText are the placeholders that are written as {NAME:TEXT}.
var PlaceholdersWithText = []string{"env", "all", "others", "all-spaced", "others-spaced", "founder", "joiners", "added"}

// IsPlaceholder reports whether a word is the name of a placeholder.
func IsPlaceholder(word string) bool {
	return slices.Contains(PlainPlaceholders, word) || slices.Contains(PlaceholdersWithText, word)
}
