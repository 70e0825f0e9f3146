package project

import (
	"regexp"
	"slices"
	"strings"
)

// positions are the words by which the names of a cluster's members differ.
var positions = []string{
	"primary", "secondary", "master", "slave", "replica", "standby", "leader", "follower", "seed", "bootstrap", "node",
	"one", "two", "three", "four", "five", "first", "second", "third",
}

var letters = regexp.MustCompile(`[a-z]+`)

// Words returns the lower-case words of a name, without its digits and punctuation.
func Words(name string) []string { return letters.FindAllString(strings.ToLower(name), -1) }

// Stem returns what the names of a cluster's members have in common: "pg" for pg-primary and pg-replica-2. It may be empty.
func Stem(name string) string {
	words := slices.DeleteFunc(Words(name), func(word string) bool { return len(word) == 1 || slices.Contains(positions, word) })
	return strings.Join(words, "-")
}
