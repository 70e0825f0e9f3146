package compose

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/internal/envfile"
	"github.com/capsize-dev/capsize/internal/shell"
)

// lookup returns the value that Compose would find for a variable.
func (p *project) lookup(name string) (value string, isSet bool) {
	if value, isSet = os.LookupEnv(name); !isSet {
		value, isSet = p.dotEnv[name]
	}
	return value, isSet
}

func (p *project) isSet(name string) bool {
	_, isSet := p.lookup(name)
	return isSet
}

// expand translates a text in which capsize accepts placeholders. A default applies unless the variable is set now.
func (p *project) expand(text string) string {
	return envfile.Interpolate(text, func(v envfile.Reference) string {
		switch isSet := v.IsSatisfied(p.lookup(v.Name)); {
		case v.Operator == '-' && !isSet, v.Operator == '+' && isSet:
			return p.expand(v.Argument)
		case v.Operator == '+':
			return ""
		}
		return p.placeholder(v.Name)
	})
}

// placeholder returns the placeholder for a variable, and records how to set it.
func (p *project) placeholder(name string) string {
	_, isInDotEnv := p.dotEnv[name]
	switch {
	case isInDotEnv:
		p.useEnvFile(envfile.DotEnv)
	case !p.isSet(name):
		p.setup("export " + name + "=VALUE")
	}
	return "{env:" + name + "}"
}

// useEnvFile records that capsize must read the variables of a file when it runs.
func (p *project) useEnvFile(file string) {
	p.envFiles = appendNew(p.envFiles, filepath.Clean(p.resolvePath(file)))
}

// setupEnvFiles adds the command that names the env files. A shell must not read them itself, because it would execute their values.
func (p *project) setupEnvFiles() {
	if len(p.envFiles) > 0 {
		p.setup("export " + envfile.ListVariable + "=" + shell.Quote(strings.Join(p.envFiles, string(filepath.ListSeparator))))
	}
}

// literal translates a text in which capsize accepts no placeholders, so that only defaults can be used. It reports false if a
// variable has none.
func (p *project) literal(text string) (result string, ok bool) {
	ok = true
	result = envfile.Interpolate(text, func(v envfile.Reference) string {
		if v.Name == "PWD" { // Compose is usually run where its file is
			return "."
		}
		if v.Operator != '-' {
			ok = false
			return ""
		}
		if v.IsSatisfied(p.lookup(v.Name)) {
			p.note("the default of the variable %s was used for an image, a number or a path, although the variable is set", v.Name)
		}
		inner, innerOK := p.literal(v.Argument)
		ok = ok && innerOK
		return inner
	})
	return result, ok
}

// variablesIn returns the variables that an env file sets.
func (p *project) variablesIn(file string) ([]envfile.Variable, error) {
	content, _, err := p.read(file)
	if err != nil {
		return nil, err
	}
	return envfile.Parse(content, p.lookup)
}

// noteConflicts names the variables that an env file shares with another one. All roles share one set of variables.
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
