// Package secret redacts the values of environment variables from text that nodes and clients produce. Each value is replaced
// with {env:NAME}. It also redacts the secrets that the process has learned from a server.
//
// A value is recognized verbatim, in base64, and escaped once or twice for JSON, URLs, HTML, SQL, a shell or a string literal.
// Truncated values and the individual lines of a multi-line value are also recognized. Hashes of a value are not recognized.
package secret

import (
	"encoding/base64"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

const (
	// minLength is the length below which a value is left alone, because it stands for other things too.
	minLength = 4
	// minPiece is the same for a line of a value, and for a value in base64.
	minPiece = 8
	// minPrefix is how many of a value's first characters identify it, for servers that shorten it without an ellipsis.
	minPrefix = 16
	// ellipsis marks where capsize has shortened a text.
	ellipsis = "…"
)

// Redactor replaces secrets. A nil Redactor replaces only those that [Learn] and [LearnToken] were given.
type Redactor struct {
	byFirstByte [256][]*pattern
	spelled     map[string][]string // by character; patterns share the lists, because a secret may be a large file
}

// pattern is a text to replace.
type pattern struct {
	characters  [][]string // the spellings of each
	placeholder string
}

var placeholder = regexp.MustCompile(`\{env:([^{}]*?)(?:\|base64)?\}`)

// Names returns the variables that texts refer to as {env:NAME}.
func Names(texts ...string) []string {
	var names []string
	for _, match := range placeholder.FindAllStringSubmatch(strings.Join(texts, "\n"), -1) {
		names = append(names, match[1])
	}
	return names
}

// NamesInEnv returns the variables whose values a list of NAME=VALUE and NAME takes from the environment.
func NamesInEnv(variables []string) []string {
	names := Names(variables...)
	for _, variable := range variables {
		if !strings.Contains(variable, "=") {
			names = append(names, variable)
		}
	}
	return names
}

// keeper is a target that passes environment variables to its nodes or clients, besides those of the test.
type keeper interface{ SecretVariables() []string }

// NamesInRun returns the variables whose values must not appear in the files of a run: those of [NamesInEnv], and those that the
// target declares with a SecretVariables method.
func NamesInRun(target any, variables []string) []string {
	names := NamesInEnv(variables)
	if k, ok := target.(keeper); ok {
		names = append(names, k.SecretVariables()...)
	}
	return names
}

// New returns a redactor for the values that environment variables have now, or nil if there is nothing to redact.
func New(names ...string) *Redactor {
	var r *Redactor
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		for _, text := range forms(envfile.Get(name)) {
			if r == nil {
				r = &Redactor{}
			}
			r.add(text, "{env:"+name+"}")
		}
	}
	return r
}

// forURLs converts base64 to its variant for URLs.
var forURLs = strings.NewReplacer("+", "-", "/", "_")

// forms returns the texts that give a value away.
func forms(value string) []string {
	if len(value) < minLength {
		return nil
	}
	all := []string{value}

	// Logs are redacted line by line, and programs trim what they read.
	lines := strings.FieldsFunc(value, func(r rune) bool { return r == '\n' || r == '\r' })
	for _, line := range lines {
		if line = strings.TrimSpace(line); line != value && (len(line) >= minPiece || len(lines) == 1 && len(line) >= minLength) {
			all = append(all, line)
		}
	}

	// The encoding depends on what precedes the value, as the user does in an HTTP Authorization header. The characters at
	// both ends share bits with the neighbours.
	for before := range 3 {
		encoded := base64.RawStdEncoding.EncodeToString([]byte(strings.Repeat(" ", before) + value))
		if own := encoded[(before*8+5)/6 : (before+len(value))*8/6]; len(own) >= minPiece {
			all = slices.Compact(append(all, own, forURLs.Replace(own)))
		}
	}
	return all
}

func (r *Redactor) add(text, placeholder string) {
	p := &pattern{placeholder: placeholder, characters: make([][]string, 0, len(text))}
	for text != "" {
		_, size := utf8.DecodeRuneInString(text)
		p.characters = append(p.characters, r.spellingsOf(text[:size]))
		text = text[size:]
	}
	for _, spelling := range p.characters[0] {
		if patterns := &r.byFirstByte[spelling[0]]; len(*patterns) == 0 || (*patterns)[len(*patterns)-1] != p {
			*patterns = append(*patterns, p)
		}
	}
}

func (r *Redactor) spellingsOf(character string) []string {
	if r.spelled == nil {
		r.spelled = map[string][]string{}
	}
	if r.spelled[character] == nil {
		r.spelled[character] = spellings(character)
	}
	return r.spelled[character]
}

// Redact returns the text with a placeholder such as {env:NAME} in the place of each secret.
func (r *Redactor) Redact(text string) string {
	return tokens.replace(learned.Load().replace(r.replace(text)))
}

func (r *Redactor) replace(text string) string {
	if r == nil {
		return text
	}
	var out strings.Builder
	covered := 0 // the text up to here is in out, or was replaced
	for i := range len(text) {
		length, name := 0, ""
		for _, p := range r.byFirstByte[text[i]] { // one secret may begin with another
			if n := p.match(text[i:]); n > length {
				length, name = n, p.placeholder
			}
		}
		if length > 0 && i+length > covered { // secrets may overlap
			out.WriteString(text[covered:max(i, covered)])
			out.WriteString(name)
			covered = i + length
		}
	}
	if covered == 0 {
		return text
	}
	return out.String() + text[covered:]
}

// match returns how many bytes at the start of a text spell the pattern, or enough of its beginning, or 0.
func (p *pattern) match(text string) (length int) {
	// A spelling may begin with another, as %25 does with %, so several offsets may follow a character.
	var buffers [2][4]int
	ends, next := append(buffers[0][:0], 0), buffers[1][:0]
	for matched, spellings := range p.characters {
		for _, at := range ends {
			for _, spelling := range spellings {
				if strings.HasPrefix(text[at:], spelling) && !slices.Contains(next, at+len(spelling)) {
					next = append(next, at+len(spelling))
				}
				if matched >= minLength {
					if n, cut := cutWithin(text[at:], spelling); cut {
						length = max(length, at+n)
					}
				}
			}
		}
		if len(next) == 0 {
			return length
		}
		if matched+1 >= min(minPrefix, len(p.characters)) {
			length = max(length, slices.Max(next))
		}
		ends, next = next, ends[:0]
	}
	return length
}

// cutWithin reports whether a text is the first n bytes of a spelling, possibly none, and then an ellipsis.
func cutWithin(text, spelling string) (n int, cut bool) {
	n = strings.Index(text[:min(len(text), len(spelling)+len(ellipsis))], ellipsis)
	return n, n >= 0 && strings.HasPrefix(spelling, text[:n])
}

// RedactLog is Redact for a log, whose process may have ended in the middle of a secret.
func (r *Redactor) RedactLog(text string) string {
	if r.IsEmpty() || strings.HasSuffix(text, "\n") {
		return r.Redact(text)
	}
	return strings.TrimSuffix(r.Redact(text+ellipsis), ellipsis)
}

// StreamContext is how many of a stream's earlier bytes [Redactor.Continuation] needs. It covers a secret of that length, and each line
// of a longer one.
const StreamContext = 1 << 10

// Continuation finds a secret that began in the earlier bytes of a stream. It returns the number of bytes at the start of text that
// belong to it, and their replacement. The secret may continue after the text.
func (r *Redactor) Continuation(earlier, text string) (length int, placeholder string) {
	if length, placeholder = r.continuation(earlier, text); length > 0 {
		return length, placeholder
	}
	if length, placeholder = learned.Load().continuation(earlier, text); length > 0 {
		return length, placeholder
	}
	return tokens.continuation(earlier, text)
}

func (r *Redactor) continuation(earlier, text string) (length int, placeholder string) {
	if r == nil {
		return 0, ""
	}
	stream := earlier + text + ellipsis
	for i := range len(earlier) {
		for _, p := range r.byFirstByte[stream[i]] {
			if end := min(i+p.match(stream[i:])-len(earlier), len(text)); end > length {
				length, placeholder = end, p.placeholder
			}
		}
	}
	return length, placeholder
}

// Error returns an error whose text has no secret. If there was one, the result can be tested with errors.Is, but not
// unwrapped, which would bring the secret back.
func (r *Redactor) Error(err error) error {
	if r.IsEmpty() || err == nil {
		return err
	}
	text := r.Redact(err.Error())
	if text == err.Error() {
		return err
	}

	parts := slices.Clone(remedy.Describe(err))
	for i := range parts {
		parts[i].Literal = r.Redact(parts[i].Literal)
	}
	// If a secret is in a setting or spans several parts, they differ from the text, and Stored drops them.
	return &redactedError{text: remedy.Stored(text, parts), advice: r.Redact(remedy.Of(err)), cause: err}
}

type redactedError struct {
	text   remedy.Text
	advice string
	cause  error
}

func (e *redactedError) Error() string { return e.text.String() }

func (e *redactedError) Parts() remedy.Text { return e.text }

// Advice returns the advice of the cause, which is hidden from errors.As because it holds the secret.
func (e *redactedError) Advice() string { return e.advice }

func (e *redactedError) QuotesLog() bool { return remedy.QuotesLog(e.cause) }

func (e *redactedError) Is(target error) bool { return errors.Is(e.cause, target) }
