// Package shell quotes and formats the commands that capsize prints for users to paste into a shell.
package shell

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// special has the characters that may mean something to a shell outside of quotes.
const special = " \t\n'\"\\$`|&;<>()*?[]{}~#!"

// Quote returns a word as it is typed. The result is one line of printable text, so a terminal or a report shows it
// unchanged. A word with other characters, such as a tab, is written as $'...', which bash, zsh and ksh read.
func Quote(word string) string {
	if utf8.ValidString(word) && !strings.ContainsFunc(word, unprintable) {
		return QuoteLiteral(word)
	}

	var b strings.Builder
	for len(word) > 0 {
		r, size := utf8.DecodeRuneInString(word)
		switch {
		case r == '\n':
			b.WriteString(`\n`)
		case r == '\t':
			b.WriteString(`\t`)
		case r == '\\':
			b.WriteString(`\\`)
		case r == '\'' || r == utf8.RuneError || unprintable(r):
			// Three octal digits cannot absorb the next character, as a hexadecimal escape does in some shells.
			for _, c := range []byte(word[:size]) {
				fmt.Fprintf(&b, `\%03o`, c)
			}
		default:
			b.WriteRune(r)
		}
		word = word[size:]
	}
	return "$'" + b.String() + "'"
}

func unprintable(r rune) bool { return !unicode.IsPrint(r) }

// QuoteLiteral quotes a word for any POSIX shell, and leaves tabs and newlines as they are. It is for a command inside
// an argument, which is quoted again before it is printed.
func QuoteLiteral(word string) string {
	if word != "" && !strings.ContainsAny(word, special) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// Path quotes a path for use as an argument, where it must not look like a flag.
func Path(path string) string {
	if strings.HasPrefix(path, "-") {
		path = "./" + path
	}
	return Quote(path)
}

// Join returns the words of a server's command as they are typed.
func Join(command []string) string {
	words := JoinPlaceholders(command)
	for i, word := range words {
		words[i] = Quote(word)
	}
	return strings.Join(words, " ")
}

// Script returns a command that has sh run a script: before, then arguments that are already quoted, then after.
func Script(before, arguments, after string) string {
	if strings.Contains(arguments, "$'") { // sh may be dash, which cannot read that, so the user's shell has to
		return "sh -c " + Quote(before+` "$@" `+after) + " sh " + arguments
	}
	return "sh -c " + Quote(before+" "+arguments+" "+after)
}
