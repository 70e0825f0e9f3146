package reference

import (
	"net/url"
	"regexp"
	"strings"
)

var link = regexp.MustCompile(`\[([^\]]+)\]\(([^)\s]+)\)`)

// Plain returns a text of the entry without its markup. A link is followed by its web address.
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
	return strings.ReplaceAll(text, "`", "")
}
