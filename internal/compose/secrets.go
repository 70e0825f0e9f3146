package compose

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/secret/credential"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// secretValue is a text to redact.
type secretValue struct{ text, placeholder string }

// secretSet collects the secrets of a project while it is loaded.
type secretSet map[secretValue]bool

func (s secretSet) noteVariable(name, value string) {
	if credential.InVariable(name, value) {
		s[secretValue{value, "{env:" + name + "}"}] = true
	}
}

// noteWithin notes the secrets inside a text or a command, such as the password of a connection string.
func (s secretSet) noteWithin(words ...string) {
	for value, name := range credential.Values(words...) {
		s[secretValue{value, "{" + strings.ToLower(name) + "}"}] = true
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
		s.noteWithin(config.Content)
	}

	isRead := map[string]bool{}
	for _, c := range p.Containers {
		s.noteWithin(slices.Concat(c.Entrypoint, c.Command)...)
		if c.Health != nil {
			s.noteWithin(c.Health.Test...)
		}
		for _, hook := range slices.Concat(c.PostStart, c.PreStop) {
			s.noteWithin(hook.Command...)
		}
		for _, variables := range variablesOf(c) {
			for name, value := range variables {
				s.noteVariable(name, value)
				s.noteWithin(value)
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

	// A text with several names gets the same placeholder in every process, and a variable's name says the most.
	byPlaceholder := func(a, b secretValue) int {
		byName := strings.Count(b.placeholder, ":") - strings.Count(a.placeholder, ":")
		return cmp.Or(byName, strings.Compare(a.placeholder, b.placeholder), strings.Compare(a.text, b.text))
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

// LearnSecret makes this process redact a value, unless it is a public default or a part of a name that every report shows. Redacting
// that would hide the name and give the password away.
func LearnSecret(p *project.Project, value, placeholder string) {
	isShown := func(c *project.Container) bool { return strings.Contains(c.Node+" "+c.Image+" "+p.Name, value) }
	if !credential.IsPublic(value) && !slices.ContainsFunc(p.Containers, isShown) {
		secret.Learn(value, placeholder)
	}
}
