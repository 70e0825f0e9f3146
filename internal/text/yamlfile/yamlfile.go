// Package yamlfile reads the YAML files that users write: plans, schedules and Compose files. Its errors give the line number,
// the invalid value and the remedy, and never mention a Go type.
package yamlfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// CheckSize refuses a file that is too large to parse.
func CheckSize(name string, size int64) error {
	if size <= inputfile.MaxSize {
		return nil
	}
	return advice.Refuse("%s is too large (%s bytes, but the limit is %d MB)", name, prose.Number(int(size)), inputfile.MaxSize>>20)
}

// Read returns the text of a file or a pipe as UTF-8. Its errors call the file what, such as "the plan".
func Read(what, path string) ([]byte, error) {
	data, err := inputfile.Read(path, inputfile.MaxSize)
	if tooLarge, _ := errors.AsType[inputfile.TooLargeError](err); tooLarge.Size > 0 {
		return nil, CheckSize(path, tooLarge.Size)
	}
	if err != nil {
		return nil, advice.Refuse("cannot read %s %s: %v", what, path, err)
	}

	text, err := history.ReadText(bytes.NewReader(data), path)
	if err != nil {
		return nil, advice.Refuse("%w", err)
	}
	return text, nil
}

// Parse returns the content of the only document in a file, or nil if there is none. Empty documents, such as the one
// after a final ---, do not count.
func Parse(name string, text []byte) (*yaml.Node, error) {
	roots, err := ParseAll(name, text)
	switch {
	case err != nil || len(roots) == 0:
		return nil, err
	case len(roots) > 1:
		return nil, Errorf(name, roots[1], "a second YAML document begins here").
			Try("remove the --- above, or move what follows it to another file")
	}
	return roots[0], nil
}

// ParseAll returns the content of each document in a file that is not empty.
func ParseAll(name string, text []byte) (roots []*yaml.Node, err error) {
	loader, err := yaml.NewLoader(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	for {
		var document yaml.Node
		err := loader.Load(&document)
		if errors.Is(err, io.EOF) {
			return roots, checkExtent(name, roots)
		}
		if err != nil {
			return nil, syntaxError(name, text, err)
		}

		if len(document.Content) > 0 && !IsNull(document.Content[0]) {
			roots = append(roots, document.Content[0])
		}
	}
}

// IsNull reports whether a node has no value. A tag alone does not say so, because any content can be tagged !!null.
func IsNull(n *yaml.Node) bool {
	spellsNull := n.Value == "" || n.Value == "~" || strings.EqualFold(n.Value, "null")
	return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" && spellsNull
}

func syntaxError(name string, text []byte, err error) error {
	if where := new(yaml.LoadError); errors.As(err, &where) && where.Mark.Line > 0 {
		// The parser may notice a mistake only in the next line.
		if stray := cmp.Or(strayText(name, text, where.Mark.Line), strayText(name, text, where.Mark.Line-1)); stray != nil {
			return stray
		}
		return advice.Refuse("%s:%d:%d: %s", name, where.Mark.Line, where.Mark.Column, where.Message)
	}
	return advice.Refuse("%s is not valid YAML: %v", name, err)
}

// strayText explains a syntax error in a line that an editor, a web page or a chat has changed, or returns nil.
func strayText(name string, text []byte, number int) error {
	lines := strings.Split(string(text), "\n")
	if number < 1 || number > len(lines) {
		return nil
	}
	line := lines[number-1]
	indentation := strings.TrimSuffix(line, strings.TrimLeft(line, " \t\u00a0"))
	switch {
	case strings.Contains(indentation, "\t"):
		return advice.Refuse("%s:%d: the line is indented with a tab, which YAML does not allow", name, number).Try("indent with spaces")
	case strings.Contains(line, "\u00a0"):
		return refuseNoBreakSpace(name, number)
	case strings.HasPrefix(strings.TrimSpace(line), "```"):
		return advice.Refuse("%s:%d: the line is a Markdown code fence", name, number).Try("remove the lines that begin with ```")
	}
	return nil
}

// straySpace matches a no-break space where YAML needs an ordinary one.
var straySpace = regexp.MustCompile(`(^-?|:)\x{a0}`)

// FindStraySpace returns an error if a no-break space has become part of a key or of an unquoted value, instead of indenting or separating
// it. That is valid YAML, so the error is for a document that has been rejected.
func FindStraySpace(name string, n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode && n.Style == 0 && straySpace.MatchString(n.Value) {
		return refuseNoBreakSpace(name, n.Line)
	}
	for _, child := range n.Content {
		if err := FindStraySpace(name, child); err != nil {
			return err
		}
	}
	return nil
}

func refuseNoBreakSpace(name string, line int) error {
	return advice.Refuse("%s:%d: the line has a no-break space (U+00A0)", name, line).Try("replace it with an ordinary space")
}

// Errorf returns an error at the position of a node in a file.
func Errorf(name string, at *yaml.Node, format string, args ...any) advice.Error {
	return advice.Refuse("%s:%d:%d: %s", name, at.Line, at.Column, fmt.Sprintf(format, args...))
}

// ItemError is an error in one item of a list that has already been decoded.
type ItemError struct {
	Index int
	Err   error
}

func (e ItemError) Error() string { return e.Err.Error() }

func (e ItemError) Unwrap() error { return e.Err }

// Locate adds the position of the item to an [ItemError] about a list. It returns other errors unchanged.
func Locate(name string, list *yaml.Node, err error) error {
	var item ItemError
	if !errors.As(err, &item) || item.Index >= len(list.Content) {
		return err
	}
	return Errorf(name, list.Content[item.Index], "%v", err)
}
