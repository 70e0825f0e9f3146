package placeholder

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/shell"
)

// argumentBreak separates arguments while a command is expanded. Neither an argument nor an environment variable can contain it, so
// the spaces in a secret or in {here} never split an argument.
const argumentBreak = "\x00"

// FillCommand replaces the placeholders of a command. {joiners:TEXT}, {founder:TEXT} and the spaced lists become any number of
// arguments if they stand alone in one argument, or if they span several because a shell has split them.
func (p Values) FillCommand(words []string) []string {
	var filled []string
	for i := 0; i < len(words); i++ {
		text := words[i]
		switch {
		case unclosed(text) != "": // the shell's quoting has decided where the arguments end
			for unclosed(text) != "" && i+1 < len(words) {
				i++
				text += argumentBreak + words[i]
			}
		case !shell.IsScript(words, i) && onlySpaced(text):
			text = strings.Join(strings.Fields(text), argumentBreak)
		default:
			filled = append(filled, p.Fill(text))
			continue
		}

		arguments := strings.Split(p.expand(text, argumentBreak), argumentBreak)
		filled = append(filled, slices.DeleteFunc(arguments, func(argument string) bool { return argument == "" })...)
	}
	return filled
}

// onlySpaced reports whether a word consists of placeholders whose text may be several arguments.
func onlySpaced(word string) bool {
	rest := pattern.ReplaceAllStringFunc(word, func(found string) string {
		if at := spacedStart.FindStringSubmatchIndex(found); at != nil && at[2] == 0 {
			return ""
		}
		return found
	})
	return word != "" && rest == ""
}
