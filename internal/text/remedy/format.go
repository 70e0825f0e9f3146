package remedy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// Plain returns a literal text.
func Plain(text string) Text {
	if text == "" {
		return nil
	}
	return Text{{Literal: text}}
}

// Textf formats a text as [fmt.Errorf] does. An argument for %s, %v or %w keeps its parts if it is a [Setting], a [cmdline.Command], a
// [Text] or an error.
func Textf(format string, args ...any) Text {
	// Package fmt does not tell where it has put an argument, so each is formatted as a marker that the message does not contain.
	message := fmt.Errorf(format, args...).Error()
	marker := "<part>"
	for n := 0; strings.Contains(message, marker); n++ {
		marker = fmt.Sprintf("<part %d>", n)
	}

	var formatted []Text
	marked := slices.Clone(args)
	for i, arg := range args {
		if parts := partsOf(arg); !parts.isPlain() {
			marked[i] = placeholder{parts: parts, marker: marker, formatted: &formatted}
		}
	}

	var text Text
	for i, literal := range strings.Split(fmt.Errorf(format, marked...).Error(), marker) {
		text = append(text, Plain(literal)...)
		if i < len(formatted) {
			text = append(text, formatted[i]...)
		}
	}
	return Within(message, text) // with another verb, such as %q, the message is literal
}

func partsOf(arg any) Text {
	switch arg := arg.(type) {
	case Text:
		return arg
	case Setting:
		return Text{{Setting: &arg}}
	case cmdline.Command:
		return Text{{Command: &arg}}
	case error:
		return Describe(arg)
	}
	return nil
}

func (t Text) isPlain() bool {
	return !slices.ContainsFunc(t, func(part Part) bool { return part.Literal == "" })
}

// placeholder stands for an argument, and notes each time that it is formatted. It is an error so that %w accepts it.
type placeholder struct {
	parts     Text
	marker    string
	formatted *[]Text
}

func (p placeholder) Error() string {
	*p.formatted = append(*p.formatted, p.parts)
	return p.marker
}

// Within returns a message with the parts of the texts that were formatted into it, as the message of a wrapped error is. It ignores a
// text that the message does not contain in full. Wrapping adds words in front, so of two occurrences the last is the text.
func Within(message string, inner ...Text) Text {
	if len(inner) == 0 {
		return Plain(message)
	}
	text, others := inner[0], inner[1:]
	at := strings.LastIndex(message, text.String())
	if at < 0 || text.isPlain() {
		return Within(message, others...)
	}
	end := at + len(text.String())
	return slices.Concat(Within(message[:at], others...), text, Within(message[end:], others...))
}
