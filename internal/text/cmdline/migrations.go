package cmdline

import "strings"

// migrations respell, in this order, the words that earlier releases wrote into commands. Each gets a word with the one
// before it.
var migrations = []func(previous, word string) string{
	func(_, word string) string { // before 81f3e23
		if word == "--duration" {
			return "--fault-duration"
		}
		return word
	},
	func(previous, word string) string { // until 94410458
		if previous == "--runtime" && word == "virtual" {
			return "simulation"
		}
		return word
	},
}

// Migrate returns a stored command, or the arguments of one, in today's spelling. Quoted words and the command of a
// server are the user's, so they stay as they are.
func Migrate(stored string) string {
	if !strings.Contains(stored, "--") { // a night has millions of texts, most of which are empty
		return stored
	}

	previous := ""
	return quotedWord.ReplaceAllStringFunc(stored, func(word string) string {
		if previous == "--" {
			return word
		}
		for _, migrate := range migrations {
			word = migrate(previous, word)
		}
		previous = word
		return word
	})
}
