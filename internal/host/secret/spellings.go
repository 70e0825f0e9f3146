package secret

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// namedEscapes are the spellings that do not follow from a character's code.
var namedEscapes = map[string][]string{
	"\a": {`\a`}, "\b": {`\b`}, "\f": {`\f`}, "\n": {`\n`}, "\r": {`\r`}, "\t": {`\t`}, "\v": {`\v`},
	" ": {"+"},
	`"`: {`""`, "&quot;"},
	"'": {"''", `'\''`, `'"'"'`, "&apos;"},
	"&": {"&amp;"}, "<": {"&lt;"}, ">": {"&gt;"},
}

// escapeAgain has what a second round of escaping does to a spelling, as when an error quotes a line of JSON.
var escapeAgain = []*strings.Replacer{
	strings.NewReplacer(`\`, `\\`, `"`, `\"`),
	strings.NewReplacer("%", "%25"),
	strings.NewReplacer("&", `\u0026`),
}

// spellings returns the ways to write one character. Escaping is decided for each character, because encoders disagree on
// which characters need it. None escapes an ASCII letter or digit.
func spellings(character string) []string {
	r, _ := utf8.DecodeRuneInString(character)
	if 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' {
		return []string{character}
	}

	all := append([]string{character, `\` + character}, namedEscapes[character]...)
	for _, format := range []string{`%%%02X`, `%%%02x`, `\x%02X`, `\x%02x`, `\%03o`} {
		all = append(all, formatEach(format, []byte(character)))
	}
	for _, format := range []string{`\u%04X`, `\u%04x`} {
		all = append(all, formatEach(format, utf16.Encode([]rune{r})))
	}
	for _, format := range []string{`\x%02x`, `\U%08x`, `\u{%x}`, `&#%d;`, `&#x%X;`, `&#x%x;`} {
		all = append(all, fmt.Sprintf(format, r))
	}

	for _, once := range slices.Clone(all) {
		for _, again := range escapeAgain {
			all = append(all, again.Replace(once))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

func formatEach[T byte | uint16](format string, units []T) string {
	var text strings.Builder
	for _, unit := range units {
		fmt.Fprintf(&text, format, unit)
	}
	return text.String()
}
