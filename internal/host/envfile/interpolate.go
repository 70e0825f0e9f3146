package envfile

import "strings"

// Reference is a reference such as $NAME, ${NAME} or ${NAME:-default}.
type Reference struct {
	Name     string
	Operator byte   // '-' for a default, '+' for an alternative, '?' if it is required, or 0
	Argument string // what follows the operator, with its own references
	colon    bool   // an empty value counts as none
}

// IsSatisfied reports whether the operator takes a variable for set.
func (v Reference) IsSatisfied(value string, isSet bool) bool {
	return isSet && (value != "" || !v.colon)
}

// maxNesting limits references within the defaults of references.
const maxNesting = 8

// Interpolate replaces each reference in a text, and $$ with $. What is not a valid reference stays as it is.
func Interpolate(text string, replace func(Reference) string) string {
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
func cutVariable(text string) (v Reference, rest string, ok bool) {
	inner, isBraced := strings.CutPrefix(text, "{")
	v.Name = leadingName(inner)
	inner = inner[len(v.Name):]
	if v.Name == "" || !isBraced {
		return v, inner, v.Name != ""
	}

	end := closingBrace(inner)
	if end < 0 {
		return v, "", false
	}
	if modifier := strings.TrimPrefix(inner[:end], ":"); modifier != "" {
		v.colon = inner[0] == ':'
		v.Operator = modifier[0]
		v.Argument = modifier[1:]
	}
	return v, inner[end+1:], v.Operator == 0 || strings.IndexByte("-+?", v.Operator) >= 0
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
