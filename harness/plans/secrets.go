package plans

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/secret/credential"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// This file keeps the secrets that are written into a plan out of everything that capsize stores or prints.

// WithoutSecrets returns the plan with {env:NAME} in the place of each password, key or token that is written into it.
func (p Plan) WithoutSecrets() Plan { return p.masked(credential.Mask{}) }

func (p Plan) masked(m credential.Mask) Plan {
	isProgram := p.IsProgram()
	return p.rewritten(func(key string, texts []string) []string {
		switch key {
		case "run", "client", "entrypoint":
			return m.Words(texts)
		case "login":
			return m.Words([]string{"--login", texts[0]})[1:]
		case "env":
			return mapped(texts, func(variable string) string {
				masked := m.Variable(variable)
				if masked == variable || isProgram {
					return masked
				}
				// A built-in target has no placeholders, so it gets the whole variable from the environment.
				name, value, _ := strings.Cut(variable, "=")
				m[name] = value
				return name
			})
		}
		return mapped(texts, m.Text)
	})
}

// learnSecrets makes this process redact the secrets of a plan, wherever a server repeats them.
func (p Plan) learnSecrets() {
	m := credential.Mask{}
	p.masked(m)
	for _, name := range slices.Sorted(maps.Keys(m)) {
		secret.Learn(m[name], credential.Placeholder(name))
	}
}

// asStored returns the plan without its secrets, but with the name of the user's file that has them.
func (p Plan) asStored() Plan {
	m := credential.Mask{}
	p = p.masked(m)
	if len(m) > 0 && p.SecretsFrom == "" && filepath.IsLocal(p.File) {
		p.SecretsFrom = p.File
	}
	return p
}

// withStoredSecrets reverses [Plan.asStored] if the user has that file. Otherwise, the variables must be set.
func (p Plan) withStoredSecrets() Plan {
	isStored := func(path string) bool { return filepath.Base(path) == store.ReproFile }
	if !isStored(p.File) || !filepath.IsLocal(p.SecretsFrom) || isStored(p.SecretsFrom) {
		return p
	}
	original, err := Read(p.SecretsFrom)
	if err != nil {
		return p
	}

	m := credential.Mask{}
	original.masked(m)
	return p.rewritten(func(key string, texts []string) []string {
		return mapped(texts, func(text string) string {
			if key == "env" && m[text] != "" {
				return text + "=" + m[text]
			}
			return m.Unmask(text)
		})
	})
}

// rewritten returns a copy of the plan and its roles, with other texts for the keys that can hold a secret.
func (p Plan) rewritten(rewrite func(key string, texts []string) []string) Plan {
	for _, key := range keys {
		if !key.IsSetIn(&p) || !key.Is(plankey.Executes) && !key.Is(plankey.SendsVariables) {
			continue
		}
		one := func(text string) string { return rewrite(key.Name, []string{text})[0] }
		switch field := key.In(&p).Addr().Interface().(type) {
		case *string:
			*field = one(*field)
		case *[]string:
			*field = rewrite(key.Name, *field)
		case *Command:
			*field = rewrite(key.Name, *field)
		case *Steps:
			*field = rewrite(key.Name, *field)
		case *Checks:
			*field = mapped(*field, func(c Check) Check { c.Text = one(c.Text); return c })
		case *TestCommands:
			*field = mapped(*field, func(c TestCommand) TestCommand { c.Line = one(c.Line); return c })
		}
	}
	p.Roles = mapped(p.Roles, func(r Role) Role { r.Plan = r.Plan.rewritten(rewrite); return r })
	return p
}

func mapped[T any](items []T, change func(T) T) []T {
	items = slices.Clone(items)
	for i, item := range items {
		items[i] = change(item)
	}
	return items
}
