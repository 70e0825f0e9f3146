package remedy

import (
	"regexp"
	"strings"
)

// labelled matches the beginning of a line that may have a label.
var labelled = regexp.MustCompile(`^  ([a-z]+) `)

// Stored returns the parts of an error that was stored or received with its message. Earlier releases have only the message, whose
// labels are then read from its layout. That depends on no wording.
func Stored(message string, parts Text) Text {
	if !parts.isPlain() && parts.String() == message {
		return parts
	}

	lines := strings.Split(message, "\n")
	text := Plain(lines[0])
	for _, line := range lines[1:] {
		text = append(text, storedLine(line)...)
	}
	return text
}

func storedLine(line string) Text {
	if found := labelled.FindStringSubmatch(line); found != nil {
		label := Label(found[1])
		if rest, hasLayout := strings.CutPrefix(line, label.Prefix()); hasLayout && rest != "" {
			return label.Line(Plain(rest))
		}
	}
	return Plain("\n" + line)
}
