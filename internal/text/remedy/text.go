package remedy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// Text is a message whose settings, commands and labels are data.
type Text []Part

// Part is a piece of a [Text]. One of its first four fields is set.
type Part struct {
	Literal string           `json:"text,omitempty"`
	Setting *Setting         `json:"setting,omitempty"`
	Command *cmdline.Command `json:"command,omitempty"`
	Label   Label            `json:"label,omitempty"` // begins a [Section]

	Verbatim bool `json:"verbatim,omitempty"` // of a label: see [Section]
}

// Setting is a key of a plan, which the user can also set with a flag.
type Setting struct {
	Flag   string   `json:"flag"`             // without the dashes
	Values []string `json:"values,omitempty"` // one for each time that the flag is given; none to name only the setting
}

// Set returns the setting that has a flag.
func Set(flag string, values ...string) Setting { return Setting{Flag: flag, Values: values} }

// String returns the setting as it is typed on a command line.
func (s Setting) String() string {
	if len(s.Values) == 0 {
		return "--" + s.Flag
	}
	var flags []string
	for _, value := range s.Values {
		flags = append(flags, cmdline.Flag{Name: s.Flag, Value: value}.String())
	}
	return strings.Join(flags, " ")
}

// Naming words settings for a user who does not use flags.
type Naming interface{ Name(Setting) string }

// Render returns the text for a user who runs capsize as program. If naming is nil, settings are flags.
func (t Text) Render(program string, naming Naming) string {
	var text strings.Builder
	for _, part := range t {
		switch {
		case part.Label != "":
			text.WriteString("\n" + part.Label.Prefix())
		case part.Setting != nil && naming != nil:
			text.WriteString(naming.Name(*part.Setting))
		case part.Setting != nil:
			text.WriteString(part.Setting.String())
		case part.Command != nil:
			text.WriteString(cmdline.Retype(part.Command.String(), program))
		default:
			text.WriteString(part.Literal)
		}
	}
	return text.String()
}

// String returns the text as it is stored, which does not depend on the user.
func (t Text) String() string { return t.Render(cmdline.StoredProgram, nil) }

// Label says what a line of an error is about.
type Label string

// The labels of an error's cause and of its advice.
const (
	Why Label = "why"
	Do  Label = "do"
)

// NextLine continues a labelled line below its text.
const NextLine = "\n         "

// Prefix returns the beginning of a line that has the label.
func (l Label) Prefix() string { return fmt.Sprintf("  %-5s  ", l) }

// Line returns a text on a new line with the label, or nothing if the text is empty.
func (l Label) Line(text Text) Text {
	if len(text) == 0 {
		return nil
	}
	return append(Text{{Label: l}}, text...)
}

// Section is the text from one label to the next.
type Section struct {
	Label    Label
	Text     Text
	Verbatim bool // it is to be pasted, so it must not be wrapped
}

// Sections splits the text at its labels. There is always a first section, which says what happened and has no label.
func (t Text) Sections() []Section {
	sections := []Section{{}}
	for _, part := range t {
		if part.Label != "" {
			sections = append(sections, Section{Label: part.Label, Verbatim: part.Verbatim})
			continue
		}
		last := &sections[len(sections)-1]
		last.Text = append(last.Text, part)
	}
	return sections
}

// Cut splits the text at the first occurrence of a label. Without one, after is empty.
func (t Text) Cut(label Label) (before, after Text) {
	at := slices.IndexFunc(t, func(part Part) bool { return part.Label == label })
	if at < 0 {
		return t, nil
	}
	return t[:at], t[at+1:]
}
