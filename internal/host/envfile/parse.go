package envfile

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// Variable is an assignment in an env file.
type Variable struct{ Name, Value string }

// LookupFunc finds a variable, as [os.LookupEnv] does.
type LookupFunc func(name string) (value string, isSet bool)

// maxExpandedSize limits the values of a file together, because each line can double the previous one.
const maxExpandedSize = 4 << 20

var (
	assignment    = regexp.MustCompile(`^(?:export[ \t]+)?([\w.\[\]-]+)[ \t]*(?:([=:])[ \t]*|$|\n)`)
	doubleQuoted  = regexp.MustCompile(`^(?s)"((?:\\.|[^"\\])*)"`)
	singleQuoted  = regexp.MustCompile(`^(?s)'((?:\\'|[^'])*)'`)
	inlineComment = regexp.MustCompile(`[ \t]#.*`)
	escapes       = strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t", `\\`, `\`, `\"`, `"`, `\$`, "$$")
)

// Parse returns the variables of an env file in their order. References resolve with outer first, and then to earlier lines. An error
// never quotes the file, whose values may be secrets.
func Parse(content string, outer LookupFunc) ([]Variable, error) {
	content = strings.ReplaceAll(strings.TrimPrefix(content, "\ufeff"), "\r\n", "\n")
	p := parser{rest: content, outer: outer, earlier: map[string]string{}}
	for {
		p.rest = strings.TrimLeft(p.rest, " \t\n")
		if p.rest == "" {
			return p.variables, nil
		}
		offset := len(content) - len(p.rest)
		if err := p.statement(); err != nil {
			return nil, fmt.Errorf("line %d: %w", 1+strings.Count(content[:offset], "\n"), err)
		}
	}
}

type parser struct {
	rest      string
	outer     LookupFunc
	earlier   map[string]string
	variables []Variable
	size      int // of all values that references have produced
}

// statement reads a comment or an assignment. A name alone takes its value from the outer variables, if they have one.
func (p *parser) statement() error {
	if p.rest[0] == '#' {
		p.line()
		return nil
	}
	match := assignment.FindStringSubmatch(p.rest)
	if match == nil {
		return errors.New("expected NAME=VALUE")
	}
	p.rest = p.rest[len(match[0]):]

	name, hasValue := match[1], match[2] != ""
	value, isSet := p.outer(name)
	if hasValue {
		var err error
		if value, err = p.value(); err != nil {
			return err
		}
	}
	if p.size > maxExpandedSize {
		return fmt.Errorf("the expanded values are larger than the limit of %d MB", maxExpandedSize>>20)
	}
	if hasValue || isSet {
		p.earlier[name] = value
		p.variables = append(p.variables, Variable{name, value})
	}
	return nil
}

func (p *parser) value() (string, error) {
	if !strings.HasPrefix(p.rest, `"`) && !strings.HasPrefix(p.rest, "'") {
		return p.expand(strings.TrimSpace(inlineComment.ReplaceAllString(p.line(), ""))), nil
	}
	if match := singleQuoted.FindStringSubmatch(p.rest); match != nil {
		p.rest = p.rest[len(match[0]):]
		return strings.ReplaceAll(match[1], `\'`, "'"), nil
	}
	if match := doubleQuoted.FindStringSubmatch(p.rest); match != nil {
		p.rest = p.rest[len(match[0]):]
		return p.expand(escapes.Replace(match[1])), nil
	}
	return "", errors.New("the value has no closing quote")
}

// line consumes the rest of the current line.
func (p *parser) line() (line string) {
	line, p.rest, _ = strings.Cut(p.rest, "\n")
	return line
}

func (p *parser) expand(text string) string {
	return Interpolate(text, func(v Reference) string {
		value, isSet := p.outer(v.Name)
		if !isSet {
			value, isSet = p.earlier[v.Name]
		}
		switch satisfied := v.IsSatisfied(value, isSet); {
		case v.Operator == '-' && !satisfied, v.Operator == '+' && satisfied:
			return p.expand(v.Argument)
		case v.Operator == '+', p.size > maxExpandedSize:
			return ""
		}
		p.size += len(value)
		return value
	})
}
