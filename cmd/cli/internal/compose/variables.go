package compose

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/shell"
)

// variable is a reference such as $NAME, ${NAME} or ${NAME:-default}.
type variable struct {
	name     string
	operator byte   // '-' for a default, '+' for an alternative, '?' if it is required, or 0
	argument string // what follows the operator, with its own references
}

// maxNesting limits references within the defaults of references.
const maxNesting = 8

// interpolate replaces each reference in a text, and $$ with $. What is not a valid reference stays as it is.
func interpolate(text string, replace func(variable) string) string {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, "$")
		out.WriteString(before)
		if !found {
			return out.String()
		}

		v, rest, ok := cutVariable(after)
		if ok {
			out.WriteString(replace(v))
			text = rest
			continue
		}
		out.WriteByte('$')
		text = strings.TrimPrefix(after, "$")
	}
}

// cutVariable reads the reference that follows a dollar sign.
func cutVariable(text string) (v variable, rest string, ok bool) {
	inner, isBraced := strings.CutPrefix(text, "{")
	v.name = leadingName(inner)
	inner = inner[len(v.name):]
	if v.name == "" || !isBraced {
		return v, inner, v.name != ""
	}

	end := closingBrace(inner)
	if end < 0 {
		return v, "", false
	}
	if modifier := strings.TrimPrefix(inner[:end], ":"); modifier != "" {
		v.operator = modifier[0]
		v.argument = modifier[1:]
	}
	return v, inner[end+1:], v.operator == 0 || strings.IndexByte("-+?", v.operator) >= 0
}

func leadingName(text string) string {
	for i, c := range []byte(text) {
		isLetter := c == '_' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
		if !isLetter && (i == 0 || c < '0' || c > '9') {
			return text[:i]
		}
	}
	return text
}

// closingBrace returns the index of the brace that closes one which was opened before the text, or -1.
func closingBrace(text string) int {
	depth := 1
	for i := 0; i < len(text) && depth <= maxNesting; i++ {
		switch text[i] {
		case '{':
			depth++
		case '}':
			depth--
		}
		if depth == 0 {
			return i
		}
	}
	return -1
}

// isSet reports whether Compose would find a value for a variable.
func (p *project) isSet(name string) bool {
	return os.Getenv(name) != "" || slices.Contains(p.dotEnv, name)
}

// expand translates a text in which capsize accepts placeholders. A default applies unless the variable is set now.
func (p *project) expand(text string) string {
	return interpolate(text, func(v variable) string {
		switch isSet := p.isSet(v.name); {
		case v.operator == '-' && !isSet, v.operator == '+' && isSet:
			return p.expand(v.argument)
		case v.operator == '+':
			return ""
		}
		return p.placeholder(v.name)
	})
}

// placeholder returns the placeholder for a variable, and records how to set it.
func (p *project) placeholder(name string) string {
	switch {
	case slices.Contains(p.dotEnv, name):
		p.source(".env")
	case os.Getenv(name) == "":
		p.setup("export " + name + "=VALUE")
	}
	return "{env:" + name + "}"
}

// source records that the variables of a file must be exported.
func (p *project) source(file string) {
	path := p.resolvePath(file)
	if !filepath.IsAbs(path) {
		path = "./" + path // or the shell would search its PATH
	}
	p.setup("set -a; . " + shell.Quote(path) + "; set +a")
}

// literal translates a text in which capsize accepts no placeholders, so that only defaults can be used. It reports false if a
// variable has none.
func (p *project) literal(text string) (result string, ok bool) {
	ok = true
	result = interpolate(text, func(v variable) string {
		if v.name == "PWD" { // Compose is usually run where its file is
			return "."
		}
		if v.operator != '-' {
			ok = false
			return ""
		}
		if p.isSet(v.name) {
			p.note("the default of the variable %s was used for an image, a number or a path, although the variable is set", v.name)
		}
		inner, innerOK := p.literal(v.argument)
		ok = ok && innerOK
		return inner
	})
	return result, ok
}

// assignment matches a variable in an env file, including a quoted value that has several lines.
var assignment = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?m)^[ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*[=:][ \t]*(?:"(?:\\.|[^"\\])*"|'[^']*')?`)
})

// variablesIn returns the names of the variables that an env file sets.
func (p *project) variablesIn(file string) ([]string, error) {
	content, _, err := p.read(file)
	var names []string
	for _, match := range assignment().FindAllStringSubmatch(content, -1) {
		names = appendNew(names, match[1])
	}
	return names, err
}

// noteConflicts names the variables that an env file shares with another one. They all come from the user's one environment.
func (p *project) noteConflicts(file string, names []string) {
	file = filepath.Clean(file)
	for _, name := range names {
		if other, known := p.envFileOf[name]; known && other != file {
			p.note("%s and %s both set %s, but {env:%s} has only one value; rename it for one of them", other, file, name, name)
			continue
		}
		p.envFileOf[name] = file
	}
}
