package nats

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// block is a map of a server's configuration file, whose keys are case-insensitive. A value is a string, a block or a []any.
type block map[string]any

// value prefers the exact key, because a variable such as USER may be defined beside the key user.
func (b block) value(key string) any {
	if value, isSet := b[key]; isSet {
		return value
	}
	for _, other := range slices.Sorted(maps.Keys(b)) {
		if strings.EqualFold(other, key) {
			return b[other]
		}
	}
	return nil
}

// text returns the string of the first of some keys that has one.
func (b block) text(keys ...string) string {
	for _, key := range keys {
		if value, isText := b.value(key).(string); isText {
			return value
		}
	}
	return ""
}

func (b block) block(key string) block {
	value, _ := b.value(key).(block)
	return value
}

// blocks returns the blocks in an array.
func (b block) blocks(key string) (all []block) {
	items, _ := b.value(key).([]any)
	for _, item := range items {
		if value, isBlock := item.(block); isBlock {
			all = append(all, value)
		}
	}
	return all
}

// These match at the beginning of the remaining text. An unquoted value, unlike a key, may contain ":" and "=".
var (
	fillerToken = regexp.MustCompile(`^([\s,;:=]+|(#|//).*)*`)
	keyToken    = regexp.MustCompile(`^("(\\.|[^"\\])*"|'[^']*'|[^\s:={}\[\]]+)`)
	valueToken  = regexp.MustCompile(`^("(\\.|[^"\\])*"|'[^']*'|[^\s,;}\]]+)`)
)

const (
	maxNesting  = 32
	maxIncludes = 32 // a file may include itself
)

// configReader reads enough of the configuration format to find logins and directories. It stops at what it does not understand,
// because it is for the server to reject a file.
type configReader struct {
	launch   product.Launch
	dir      string  // of the current file
	rest     string  // of the current file
	scopes   []block // the open blocks, whose keys are variables
	nesting  int
	includes int
}

// readConfiguration returns the content of a mounted file, with its variables and includes resolved.
func readConfiguration(l product.Launch, file string) block {
	r := configReader{launch: l, dir: path.Dir(file), rest: l.ReadFile(file)}
	r.take(fillerToken)
	r.rest = strings.TrimPrefix(r.rest, "{") // the file may be JSON
	return r.readBlock()
}

func (r *configReader) take(token *regexp.Regexp) string {
	found := token.FindString(r.rest)
	r.rest = r.rest[len(found):]
	return found
}

// skip consumes a bracket if it comes next.
func (r *configReader) skip(bracket string) (found bool) {
	r.take(fillerToken)
	r.rest, found = strings.CutPrefix(r.rest, bracket)
	return found
}

func (r *configReader) readBlock() block {
	b := block{}
	r.scopes = append(r.scopes, b)
	r.readEntries(b)
	r.scopes = r.scopes[:len(r.scopes)-1]
	return b
}

func (r *configReader) readEntries(into block) {
	for !r.skip("}") && r.rest != "" {
		key := unquote(r.take(keyToken))
		value := r.readValue()
		if file, isText := value.(string); isText && key == "include" {
			r.include(file, into)
		} else {
			into[key] = value
		}
	}
}

func (r *configReader) include(file string, into block) {
	r.includes++
	if r.includes > maxIncludes {
		return
	}
	dir, rest := r.dir, r.rest
	file = path.Join(dir, file)
	r.dir, r.rest = path.Dir(file), r.launch.ReadFile(file)
	r.readEntries(into)
	r.dir, r.rest = dir, rest
}

func (r *configReader) readArray() (items []any) {
	for !r.skip("]") && r.rest != "" {
		items = append(items, r.readValue())
	}
	return items
}

func (r *configReader) readValue() any {
	r.nesting++
	defer func() { r.nesting-- }()
	if r.nesting > maxNesting {
		r.rest = ""
	}

	switch {
	case r.skip("{"):
		return r.readBlock()
	case r.skip("["):
		return r.readArray()
	}
	token := r.take(valueToken)
	if token == "" {
		r.rest = ""
	}
	if name, isVariable := strings.CutPrefix(token, "$"); isVariable && !isHashed(token) {
		return r.variable(name)
	}
	return unquote(token)
}

// variable returns the value of a key of the innermost block that has it, or else of an environment variable.
func (r *configReader) variable(name string) any {
	for _, scope := range slices.Backward(r.scopes) {
		if value, isSet := scope[name]; isSet {
			return value
		}
	}
	return unquote(r.launch.Env[name])
}

func unquote(token string) string {
	if len(token) >= 2 && token[0] == '\'' && token[len(token)-1] == '\'' {
		return token[1 : len(token)-1]
	}
	if text, err := strconv.Unquote(token); err == nil {
		return text
	}
	return token
}
