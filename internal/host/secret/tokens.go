package secret

import (
	"encoding/binary"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
)

// This file redacts the secrets of which a run has thousands, such as a token for each operation. A token is known only by its first
// minPrefix bytes and its length. So each takes the same memory, and the time to search a text does not depend on their number.

const (
	// minToken is the length below which a value is not taken for a token. It is also the size of a [tokenStart].
	minToken = 8
	// generationSize keeps the latest 250,000 tokens known, each also in its three forms in base64. Up to twice as many
	// are, which takes about 200 MB.
	generationSize = 4 * 250_000
)

// tokens belongs to the process, as [learned] does.
var tokens = tokenIndex{limit: generationSize}

// LearnToken is [Learn] for one of very many values.
//
// A token that no client has received cannot be redacted, as when a server logs the token of a login that times out.
func LearnToken(value, placeholder string) {
	if len(value) < minToken { // the index cannot hold it
		Learn(value, placeholder)
		return
	}
	for _, text := range forms(value) {
		tokens.add(text, placeholder)
	}
}

// tokenIndex forgets its older generation whenever the current one is full.
type tokenIndex struct {
	limit  int
	isUsed atomic.Bool

	mu             sync.RWMutex
	current, older generation
	alphabet       [256]bool // the bytes that have occurred in tokens
}

type generation struct {
	starts   map[tokenStart]startInfo
	prefixes map[tokenPrefix]tokenInfo
}

// tokenStart is the first minToken bytes of a token. One lookup of it rules out most places in a text.
type tokenStart uint64

type startInfo struct {
	prefixLengths uint32 // bit n is set if a prefix with this start has n bytes
	placeholder   string
}

// tokenPrefix is the first minPrefix bytes of a token, or all of a shorter one.
type tokenPrefix [minPrefix]byte

type tokenInfo struct {
	length      int // of the longest token with the prefix; tokens such as JWTs all have the same
	placeholder string
}

func startOf(text string) tokenStart {
	return tokenStart(binary.LittleEndian.Uint64([]byte(text[:minToken])))
}

func prefixOf(text string) (prefix tokenPrefix) {
	copy(prefix[:], text)
	return prefix
}

func (x *tokenIndex) add(value, placeholder string) {
	token := unescape(value).text
	if len(token) < minToken {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.current.prefixes == nil || len(x.current.prefixes) >= x.limit {
		x.older = x.current
		x.current = generation{starts: map[tokenStart]startInfo{}, prefixes: map[tokenPrefix]tokenInfo{}}
	}

	start, prefix := startOf(token), prefixOf(token)
	lengths := x.current.starts[start].prefixLengths | 1<<min(len(token), minPrefix)
	x.current.starts[start] = startInfo{lengths, placeholder}
	x.current.prefixes[prefix] = tokenInfo{max(len(token), x.current.prefixes[prefix].length), placeholder}
	for _, c := range []byte(token) {
		x.alphabet[c] = true
	}
	x.isUsed.Store(true)
}

// occurrence is the range of a token in a text.
type occurrence struct {
	from, to    int
	placeholder string
}

// find returns the occurrences in order. They do not overlap.
func (x *tokenIndex) find(escaped string) (found []occurrence) {
	if !x.isUsed.Load() {
		return nil
	}
	plain := unescape(escaped)
	text := plain.text
	x.mu.RLock()
	defer x.mu.RUnlock()

	for at, runEnd := 0, 0; at < len(text); {
		// A token lies within a run of bytes from the alphabet.
		runEnd = max(runEnd, at)
		for runEnd < len(text) && x.alphabet[text[runEnd]] {
			runEnd++
		}
		if runEnd-at < minToken {
			at = runEnd + 1
			continue
		}

		isCut := strings.HasPrefix(text[runEnd:], ellipsis)
		best := x.current.match(text[at:runEnd], isCut)
		if older := x.older.match(text[at:runEnd], isCut); older.length > best.length {
			best = older
		}
		if best.length > 0 {
			found = append(found, occurrence{plain.offsetOf(at), plain.offsetOf(at + best.length), best.placeholder})
		}
		at += max(best.length, 1)
	}
	return found
}

// match returns how many bytes at the start of a run belong to a token. isCut says that an ellipsis follows the run.
func (g generation) match(run string, isCut bool) tokenInfo {
	start, isKnown := g.starts[startOf(run)]
	if !isKnown {
		return tokenInfo{}
	}
	if isCut && len(run) < minPrefix {
		return tokenInfo{len(run), start.placeholder}
	}
	for n := min(len(run), minPrefix); n >= minToken; n-- {
		if start.prefixLengths&(1<<n) == 0 {
			continue
		}
		if token, isKnown := g.prefixes[prefixOf(run[:n])]; isKnown {
			return tokenInfo{min(token.length, len(run)), token.placeholder}
		}
	}
	return tokenInfo{}
}

func (x *tokenIndex) replace(text string) string {
	found := x.find(text)
	if found == nil {
		return text
	}
	var out strings.Builder
	covered := 0
	for _, o := range found {
		out.WriteString(text[covered:o.from])
		out.WriteString(o.placeholder)
		covered = o.to
	}
	return out.String() + text[covered:]
}

// continuation is [Redactor.Continuation] for tokens.
func (x *tokenIndex) continuation(earlier, text string) (length int, placeholder string) {
	for _, o := range x.find(earlier + text + ellipsis) {
		if o.from < len(earlier) && o.to > len(earlier) {
			return min(o.to-len(earlier), len(text)), o.placeholder
		}
	}
	return 0, ""
}

// escape matches an ASCII character that is escaped once or twice for a URL, JSON or HTML. Its groups are the character's code in
// hexadecimal, the same in HTML, and the code in decimal. Without any, the character is a slash.
var escape = regexp.MustCompile(`^(?:(?:%(?:25)?|\\{1,2}(?:u00|x))([2-7][[:xdigit:]])|&#[xX]([2-7][[:xdigit:]]);|&#(\d\d|1[01]\d|12[0-6]);|\\{1,3}/)`)

// decodeEscape returns the character that the start of a text stands for. The length is 0 if that is no escape.
func decodeEscape(text string) (character byte, length int) {
	const longestEscape = len(`\\u002b`)
	match := escape.FindStringSubmatch(text[:min(len(text), longestEscape)])
	if match == nil {
		return 0, 0
	}

	// The expression has checked the digits.
	code := uint64('/')
	if hexadecimal := match[1] + match[2]; hexadecimal != "" {
		code, _ = strconv.ParseUint(hexadecimal, 16, 8)
	} else if decimal := match[3]; decimal != "" {
		code, _ = strconv.ParseUint(decimal, 10, 8)
	}
	return byte(code), len(match[0])
}

// unescaped is a text without escapes. A pattern lists the spellings of each character, which would take too much memory for tokens.
type unescaped struct {
	text   string
	shifts []shift // one for each escape, in order
}

// shift says by how many bytes the escaped text is longer from an offset on.
type shift struct{ from, by int }

func unescape(escaped string) (plain unescaped) {
	var out strings.Builder
	covered := 0
	for at, c := range []byte(escaped) {
		if at < covered || c != '%' && c != '\\' && c != '&' {
			continue
		}
		character, length := decodeEscape(escaped[at:])
		if length == 0 {
			continue
		}
		out.WriteString(escaped[covered:at])
		out.WriteByte(character)
		covered = at + length
		plain.shifts = append(plain.shifts, shift{from: out.Len(), by: covered - out.Len()})
	}
	plain.text = out.String() + escaped[covered:]
	return plain
}

// offsetOf translates an offset into one of the escaped text.
func (u unescaped) offsetOf(offset int) int {
	later := sort.Search(len(u.shifts), func(i int) bool { return u.shifts[i].from > offset })
	if later == 0 {
		return offset
	}
	return offset + u.shifts[later-1].by
}
