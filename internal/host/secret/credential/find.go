// Package credential recognizes the secrets that users write into settings: connection strings, URLs, headers, flags
// and variables. [Find] locates them, and a [Mask] replaces them with the placeholders that a plan can fill in again.
//
// It reads only what the user has configured. Package secret then finds those values in the output of servers.
package credential

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Found is a secret in a text.
type Found struct {
	From, To int
	Name     string // for an environment variable that could hold it, such as PASSWORD
}

// wordEnd separates the words of a command in a text, because a word may contain spaces and quotes.
const wordEnd = "\x00"

// form is a way to write a secret, which is the last group of the pattern that has matched.
type form struct {
	name    string
	pattern *regexp.Regexp
}

// bare matches a value without quotes.
const bare = `([^\s\x00"']+)`

var forms = []form{
	{"PASSWORD", regexp.MustCompile(`://[^:/@\s\x00]*:([^/\s\x00]+)@`)},
	{"PASSWORD", regexp.MustCompile(`\w:([^\s\x00:]+)@(?:tcp|unix)\(`)},                       // Go's driver for MySQL
	{"PASSWORD", regexp.MustCompile(`jdbc:oracle:\w+:\w+/([^\s\x00]+)@`)},                     // Oracle's driver
	{"PASSWORD", regexp.MustCompile(`(?:^|\W)login(?:: |[= \x00])'?[\w.@-]*:([^/\s\x00']+)`)}, // capsize's own key
	{"PASSWORD", regexp.MustCompile(`\bcurl\b.*?[ \x00](?:-u|--user)[ \x00]["']?[^\s\x00:]+:` + bare)},
	{"PASSWORD", regexp.MustCompile(`\b(?:mysql|mariadb)[\w-]*[ \x00](?:.*?[ \x00])?-p["']?` + bare)},
	{"PASSWORD", regexp.MustCompile(`\b(?:redis|valkey)-cli[ \x00](?:.*?[ \x00])?-a[ \x00]["']?` + bare)},
	{"PASSWORD", regexp.MustCompile(`(?m)^\s*(?:requirepass|masterauth) +"?` + bare)},
	// A user without a password is a key, as in Sentry's DSN. Other schemes have real users, whose names are short.
	{"KEY", regexp.MustCompile(`https?://([^:/@\s\x00]{8,}):?@|://([^:/@\s\x00]{20,})@`)},
	// A host without a dot is a service of the project.
	{"WEBHOOK", regexp.MustCompile(`https://[\w-]+\.[\w./-]+/(?:web)?hook(?:s|b2)?/([^\s\x00"']{8,})`)},
	{"AUTHORIZATION", regexp.MustCompile(`(?i)authorization["']?\s*[:=]\s*["']?(?:[\w-]+(?: |%20))?` + bare)},
	{"COOKIE", regexp.MustCompile(`(?i)\bcookie: *([^\n\x00"']+)`)},
}

// assignment matches a name with what separates it from its value. A colon needs a space or a quote, unlike in
// HOST:PORT, and only a flag's value may follow a mere space.
var assignment = regexp.MustCompile(`([\w.-]+)(?: ?= ?|["']: *|: +)|(?:^|[\s\x00])--?([\w.-]+)( +|\x00)`)

// assigned matches the value after an assignment. ODBC quotes with braces.
var assigned = regexp.MustCompile(`^(?:"([^"]*)"|'([^']*)'|\{([^{}]*[^\w{}:|.$-][^{}]*)\}|([^\s\x00;&,"']+))`)

// indirect matches a value that refers to the secret or computes it: a placeholder, a shell's variable or a command.
// Hiding a command would also keep it from the user who decides whether to trust it.
var indirect = regexp.MustCompile(`\{[a-z][\w-]*(?:[:|][^{}]*)?\}|^\$\{?[A-Za-z_]\w*\}?$|\$[({]|` + "`")

var envPlaceholder = regexp.MustCompile(`\{env:[^{}]*\}`)

// minLength is the length below which a value stands for other things too.
const minLength = 4

// Find returns the secrets in a text, in order and without overlaps.
func Find(text string) []Found {
	// The colon of a placeholder would look like the one before a password.
	text = envPlaceholder.ReplaceAllStringFunc(text, func(found string) string {
		return "{" + strings.Repeat("x", len(found)-2) + "}"
	})
	all := append(inAssignments(text), ofVendors(text)...)
	for _, f := range forms {
		for _, match := range f.pattern.FindAllStringSubmatchIndex(text, -1) {
			from, to := lastGroup(match)
			all = append(all, Found{from, to, f.name})
		}
	}

	slices.SortStableFunc(all, func(a, b Found) int { return cmp.Or(a.From-b.From, b.To-a.To) })
	var kept []Found
	for _, found := range all {
		switch last := len(kept) - 1; {
		case !isLiteral(text[found.From:found.To]):
		case last >= 0 && found.From < kept[last].To:
			kept[last].To = max(kept[last].To, found.To)
		default:
			kept = append(kept, found)
		}
	}
	return kept
}

// Values returns the secrets in the words of a command, or in a single text, each with its [Found].Name.
func Values(words ...string) map[string]string {
	text := strings.Join(words, wordEnd)
	values := map[string]string{}
	for _, found := range Find(text) {
		values[text[found.From:found.To]] = found.Name
	}
	return values
}

func isLiteral(value string) bool {
	isScheme := strings.EqualFold(value, "bearer") || strings.EqualFold(value, "basic") // before a quoted token
	return len(value) >= minLength && !IsPublic(value) && !isScheme && !indirect.MatchString(value)
}

func inAssignments(text string) (all []Found) {
	for at := 0; ; {
		match := assignment.FindStringSubmatchIndex(text[at:])
		if match == nil {
			return all
		}
		isFlag := match[2] < 0
		name := text[at:][max(match[2], match[4]):max(match[3], match[5])]
		at += match[1]
		rest := text[at:]

		var from, to int
		switch value := assigned.FindStringSubmatchIndex(rest); {
		case isFlag && strings.HasPrefix(rest, "-"): // the flag is a switch
			at--
			continue
		case isFlag && text[at-1:at] == wordEnd:
			word, _, _ := strings.Cut(rest, wordEnd)
			to = len(word)
		case value != nil:
			from, to = lastGroup(value)
		}

		isVariable := !isFlag && name == strings.ToUpper(name)
		if value := rest[from:to]; inField(name, value) || isVariable && InVariable(name, value) {
			all = append(all, Found{at + from, at + to, variableName(name)})
		}
	}
}

// lastGroup returns the range of the last group that took part in a match.
func lastGroup(match []int) (from, to int) {
	for i := len(match) - 2; i > 0; i -= 2 {
		if match[i] >= 0 {
			return match[i], match[i+1]
		}
	}
	return match[0], match[1]
}

var punctuation = regexp.MustCompile(`\W+`)

func variableName(name string) string {
	name = strings.ToUpper(strings.Trim(punctuation.ReplaceAllString(name, "_"), "_"))
	if name == "PWD" { // which every shell sets
		return "PASSWORD"
	}
	return name
}
