package reference

import (
	"net/url"
	"regexp"
	"strings"
)

var (
	link     = regexp.MustCompile(`\[([^\]]+)\]\(([^)\s]+)\)`)
	onlyCode = regexp.MustCompile("^(`[^`]*`(, )?)+$")
)

// Plain returns a text of the entry as one line for a terminal. A link is followed by its web address. Code spans keep their backquotes
// where they have to be told from the words around them.
func (m Match) Plain(text string) string {
	base, _ := url.Parse(m.Address) // Find has built it
	text = link.ReplaceAllStringFunc(text, func(markup string) string {
		parts := link.FindStringSubmatch(markup)
		address, err := base.Parse(parts[2])
		if err != nil {
			return parts[1]
		}
		return parts[1] + " (" + address.String() + ")"
	})
	if onlyCode.MatchString(text) {
		text = strings.ReplaceAll(text, "`", "")
	}
	return strings.Join(strings.Fields(text), " ")
}
