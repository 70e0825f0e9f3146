package prose

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// UpperFirst begins a sentence with a capital letter, unless it begins with the name of a node or a file, such as "n1" or "a.edn:3:46:".
func UpperFirst(s string) string {
	if word, _, _ := strings.Cut(s, " "); s == "" || strings.ContainsAny(strings.TrimRight(word, ".:"), ".:/0123456789") {
		return s
	}
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(first)) + s[size:]
}
