package credential

import (
	"fmt"
	"strings"
)

// Mask replaces secrets with {env:NAME}, so that whoever exports those variables gets the original again. Each name
// stands for one value. Use a new, empty Mask for each plan or command.
type Mask map[string]string

// Placeholder returns what stands for the value of a variable.
func Placeholder(name string) string { return "{env:" + name + "}" }

// Text masks a command line, a header, a request or a file.
func (m Mask) Text(text string) string { return m.within("", text) }

// Words masks a command.
func (m Mask) Words(words []string) []string {
	if len(words) == 0 {
		return words
	}
	return strings.Split(m.Text(strings.Join(words, wordEnd)), wordEnd)
}

// Variable masks NAME=VALUE.
func (m Mask) Variable(variable string) string {
	name, value, hasValue := strings.Cut(variable, "=")
	switch {
	case !hasValue:
		return variable
	case InVariable(name, value) && isLiteral(value):
		return name + "=" + m.hide(name, value)
	}
	return name + "=" + m.within(name+"_", value)
}

// Unmask restores what the mask has replaced.
func (m Mask) Unmask(text string) string {
	for name, value := range m {
		text = strings.ReplaceAll(text, Placeholder(name), value)
	}
	return text
}

func (m Mask) within(prefix, text string) string {
	var masked strings.Builder
	covered := 0
	for _, found := range Find(text) {
		masked.WriteString(text[covered:found.From])
		masked.WriteString(m.hide(prefix+found.Name, text[found.From:found.To]))
		covered = found.To
	}
	return masked.String() + text[covered:]
}

func (m Mask) hide(name, value string) string {
	unique := name
	for n := 2; m[unique] != "" && m[unique] != value; n++ {
		unique = fmt.Sprint(name, "_", n)
	}
	m[unique] = value
	return Placeholder(unique)
}
