package prose

import "strings"

// MaxQuoted is how many bytes of a request or a response are kept.
const MaxQuoted = 200

// OneLine shortens a text from a server, so that a sentence can quote it.
func OneLine(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if len(text) > MaxQuoted {
		text = text[:MaxQuoted] + "…"
	}
	return strings.ToValidUTF8(text, "")
}
