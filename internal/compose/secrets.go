package compose

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

var (
	// secretName matches a name that ends in a word for a secret, or in such a word and a number.
	secretName = regexp.MustCompile(
		`(?i)(pass(words?|wd|phrase)?|pwd?|secret|token|cookie|auth|credentials?|salt|([_.-]|api|access|secret|private|master)key)[_.-]?\d*$`)
	// qualifiedName matches a name in which other words follow, such as SECRET_KEY_BASE.
	qualifiedName = regexp.MustCompile(`(?i)(password|passwd|secret|(^|[_.-])(pass|pwd?|token|api_?key))[_.-]`)
	// settingName matches the qualified names that are about a secret, such as PASSWORD_FILE.
	settingName = regexp.MustCompile(`(?i)[_.-](file|path|dir|ur[il]|endpoint|host|port|name|id|type|mode|method|encryption|algorithm|policy|` +
		`provider|backend|header|prefix|issuer|audience|length|size|ttl|timeout|lifetime|expir\w*|seconds|minutes|ms)$`)

	quantityValue = regexp.MustCompile(`^\d{1,5}[a-z]{0,2}$`)
	switchValue   = regexp.MustCompile(`(?i)^(true|false|none|enabled|disabled|required|optional)$`)
	// pathValue needs more than a leading slash, which one base64 password in 64 has too.
	pathValue   = regexp.MustCompile(`^(\.\.?|/[a-z][a-z_-]{2,})(/[\w.-]+)+/?$`)
	urlPassword = regexp.MustCompile(`://[^:/@\s]*:([^@/\s]+)@`)
)

// holdsSecret reports whether the value of a variable is a secret.
func holdsSecret(name, value string) bool {
	isQualified := qualifiedName.MatchString(name) && !settingName.MatchString(name) && !quantityValue.MatchString(value)
	isNamed := isQualified || secretName.MatchString(name)
	return isNamed && name != "PWD" && !switchValue.MatchString(value) && !pathValue.MatchString(value)
}

// secretValue is a text to redact.
type secretValue struct{ text, placeholder string }

// secretSet collects the secrets of a project while it is loaded.
type secretSet map[secretValue]bool

func (s secretSet) noteVariable(name, value string) {
	if holdsSecret(name, value) {
		s[secretValue{value, "{env:" + name + "}"}] = true
	}
}

func (s secretSet) noteURLs(text string) {
	for _, match := range urlPassword.FindAllStringSubmatch(text, -1) {
		s[secretValue{match[1], "{password}"}] = true
	}
}

// noting returns a lookup that notes the secrets that are substituted into a text, including defaults as in ${PASSWORD:-default}.
func (s secretSet) noting(text string, lookup template.Mapping) template.Mapping {
	defaults := defaultsIn(text)
	return func(name string) (string, bool) {
		value, isSet := lookup(name)
		s.noteVariable(name, value)
		if value == "" {
			for _, fallback := range defaults[name] {
				s.noteVariable(name, fallback)
			}
			delete(defaults, name)
		}
		return value, isSet
	}
}

// noteContainers notes the secrets that reach a container without a substitution.
func (s secretSet) noteContainers(p *project.Project, parsed *types.Project) {
	for _, config := range parsed.Configs {
		s.noteVariable(config.Environment, cmp.Or(config.Content, parsed.Environment[config.Environment]))
	}

	isRead := map[string]bool{}
	for _, c := range p.Containers {
		for _, variables := range variablesOf(c) {
			for name, value := range variables {
				s.noteVariable(name, value)
				s.noteURLs(value)
			}
		}
		for _, reference := range parsed.Services[c.Service].Secrets {
			if !isRead[reference.Source] {
				isRead[reference.Source] = true
				s[secretValue{strings.TrimSpace(c.ReadFile(secretTarget(reference))), "{secret:" + reference.Source + "}"}] = true
			}
		}
	}
}

// variablesOf returns the variables that a container, its hooks and its builds receive.
func variablesOf(c *project.Container) []map[string]string {
	all := append(argumentsOf(c.Build), c.Env)
	for _, hook := range slices.Concat(c.PostStart, c.PreStop) {
		all = append(all, hook.Env)
	}
	return all
}

func argumentsOf(b *project.Build) (all []map[string]string) {
	if b == nil {
		return nil
	}
	for _, base := range b.Bases {
		all = append(all, argumentsOf(base)...)
	}
	return append(all, b.Args)
}

// maxSecrets limits the patterns with which every line of a log is compared.
const maxSecrets = 2000

// learn makes this process redact the secrets, unless the project in a file has too many.
func (s secretSet) learn(p *project.Project, file string) error {
	size := 0
	for value := range s {
		size += len(value.text)
	}
	if len(s) > maxSecrets || size > inputfile.MaxSize {
		return advice.Refuse("%s has more secrets than capsize can redact: the limit is %s secrets and %d MB",
			file, prose.Number(maxSecrets), inputfile.MaxSize>>20).Try("remove the secrets that the test does not need")
	}

	// A text with several names gets the same placeholder in every process.
	byPlaceholder := func(a, b secretValue) int {
		return cmp.Or(strings.Compare(a.placeholder, b.placeholder), strings.Compare(a.text, b.text))
	}
	for _, value := range slices.SortedFunc(maps.Keys(s), byPlaceholder) {
		if !isMounted(p, value.text) {
			LearnSecret(p, value.text, value.placeholder)
		}
	}
	return nil
}

// isMounted reports whether a text is the path of a mounted file, as the value of TLS_KEY may be.
func isMounted(p *project.Project, text string) bool {
	return slices.ContainsFunc(p.Containers, func(c *project.Container) bool {
		_, isFound := c.MountOf(text)
		return isFound
	})
}

// publicDefaults are passwords that are no secret, and that occur in the logs of many servers as ordinary words.
var publicDefaults = []string{"admin", "default", "example", "guest", "mysql", "password", "postgres", "redis", "root"}

// LearnSecret makes this process redact a value, unless it is a public default or a part of a name that every report shows. Redacting
// that would hide the name and give the password away.
func LearnSecret(p *project.Project, value, placeholder string) {
	isShown := func(c *project.Container) bool { return strings.Contains(c.Node+" "+c.Image+" "+p.Name, value) }
	if !slices.Contains(publicDefaults, value) && !slices.ContainsFunc(p.Containers, isShown) {
		secret.Learn(value, placeholder)
	}
}
