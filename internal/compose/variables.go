package compose

import (
	"errors"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// variables supplies the variables of a project, and notes which of them its files use.
type variables struct {
	given      map[string]string
	projectDir string
	used       map[string]bool
	unset      map[string]bool // and without a default
	hidden     []string        // from the files, although they are set
}

func newVariables(given []string, projectDir string) *variables {
	return &variables{given: types.NewMapping(given), projectDir: projectDir, used: map[string]bool{}, unset: map[string]bool{}}
}

// withoutNotes returns the same variables, none of which is noted as used or unset.
func (v *variables) withoutNotes() *variables {
	clean := *v
	clean.used = map[string]bool{}
	clean.unset = map[string]bool{}
	return &clean
}

// environ returns the environment of the files. PWD is the project's directory, where the user would run Compose.
func (v *variables) environ() []string {
	all := types.NewMapping(os.Environ())
	all["PWD"] = v.projectDir
	maps.Copy(all, v.given)
	for _, name := range v.hidden {
		delete(all, name)
	}
	return all.Values()
}

// noting returns a lookup that notes the variables that are substituted into a text.
func (v *variables) noting(text string, lookup template.Mapping) template.Mapping {
	defaults := defaultsIn(text)
	return func(name string) (string, bool) {
		value, isSet := lookup(name)
		v.used[name] = true
		if !isSet && defaults[name] == nil {
			v.unset[name] = true
		}
		return value, isSet
	}
}

// withOperator matches a reference that says what happens without a value. It captures the name, and a default that has no references.
var withOperator = regexp.MustCompile(`\$\{(\w+):?(?:-([^${}]*)\}|[-+?])`)

// defaultsIn returns the literal defaults of each variable that has an operator in a text. Other operators give an empty default.
func defaultsIn(text string) map[string][]string {
	defaults := map[string][]string{}
	for _, match := range withOperator.FindAllStringSubmatch(text, -1) {
		defaults[match[1]] = append(defaults[match[1]], match[2])
	}
	return defaults
}

// finish passes the unused variables to the containers, and records the inherited and the missing ones.
func (v *variables) finish(l *Loaded) {
	for name, value := range v.given {
		if v.used[name] {
			continue
		}
		for _, c := range l.Containers {
			c.Env[name] = value
		}
	}

	for _, name := range slices.Sorted(maps.Keys(v.used)) {
		value, isInherited := os.LookupEnv(name)
		if _, isGiven := v.given[name]; isGiven || !isInherited || name == "PWD" || name == "HOME" {
			continue
		}
		if isSetting(name, value, l.Project) {
			name += "=" + value
		}
		l.Inherited = append(l.Inherited, name)
	}
	if unset := slices.Sorted(maps.Keys(v.unset)); len(unset) > 0 {
		l.Notes = append(l.Notes, "variables that are not set, and therefore empty: "+prose.And(unset))
	}
}

// explain adds the variables that are not set to the error of a file that cannot be loaded, unless the error also occurs with
// values for them. err may be nil.
func (v *variables) explain(err error, reload func(*variables) error) error {
	refusal, _ := errors.AsType[advice.Error](err)
	unset := slices.Sorted(maps.Keys(v.unset))
	if err == nil || len(unset) == 0 || refusal.Do != "" {
		return err
	}

	// A value of the wrong kind causes an error of its own. The first fits a number or a name, and the second a path.
	for _, value := range []string{"1", "./1"} {
		complete := v.withoutNotes()
		complete.given = maps.Clone(v.given)
		for _, name := range unset {
			complete.given[name] = value
		}
		if again := reload(complete); again != nil && again.Error() == err.Error() {
			return err
		}
	}
	return advice.Error{Err: err}.Tryf("set the variables that have no value (%s), as with %s", strings.Join(unset, ", "), remedy.Set("env", unset[0]+"=VALUE"))
}

// noteCopied notes the variables that compose-go uses without a substitution, as in "environment: [NAME]".
func (v *variables) noteCopied(parsed *types.Project, reload func(*variables) (*types.Project, error)) {
	v.used["COMPOSE_PROFILES"] = true
	v.used["COMPOSE_PROJECT_NAME"] = true
	for _, object := range parsed.Secrets {
		v.used[object.Environment] = true
	}
	for _, object := range parsed.Configs {
		v.used[object.Environment] = true
	}

	// A file may also spell out the value that the environment has, as with LANG. Such a value remains without the variable.
	fewer := v.withoutNotes()
	for name, value := range parsed.Environment {
		if !v.used[name] && countSettings(parsed, name, value) > 0 {
			fewer.hidden = append(fewer.hidden, name)
		}
	}
	if len(fewer.hidden) == 0 {
		return
	}
	without, err := reload(fewer)
	for _, name := range fewer.hidden {
		value := parsed.Environment[name]
		if err != nil || countSettings(without, name, value) < countSettings(parsed, name, value) {
			v.used[name] = true
		}
	}
}

// countSettings returns how many environments and build arguments give a variable a value.
func countSettings(p *types.Project, name, value string) (count int) {
	for _, service := range p.Services {
		settings := []*string{service.Environment[name]}
		if service.Build != nil {
			settings = append(settings, service.Build.Args[name])
		}
		for _, setting := range settings {
			if setting != nil && *setting == value {
				count++
			}
		}
	}
	return count
}

var (
	// mayBeSecret matches more names than holdsSecret. A false match only keeps a value out of a stored plan.
	mayBeSecret = regexp.MustCompile(`(?i)pass|pw|secret|token|cookie|key|auth|cred|pin|salt`)
	// plainValue matches a short word, a number or a version.
	plainValue = regexp.MustCompile(`^([a-z]{0,10}(,[a-z]{1,10})*|v?\d{1,5}(\.\d+)*(-?[a-z]{1,10})?)$`)
)

// isSetting reports whether the value of a variable may be stored with a run.
func isSetting(name, value string, p *project.Project) bool {
	if mayBeSecret.MatchString(name) || !plainValue.MatchString(value) {
		return false
	}
	return value == "" || !slices.ContainsFunc(p.Containers, func(c *project.Container) bool {
		for key, other := range c.Env {
			if other == value && mayBeSecret.MatchString(key) {
				return true
			}
		}
		// It may follow a flag such as --requirepass.
		command := strings.Join(slices.Concat(c.Entrypoint, c.Command), " ")
		before, _, isArgument := strings.Cut(command, value)
		words := strings.Fields(before)
		return isArgument && len(words) > 0 && mayBeSecret.MatchString(words[len(words)-1])
	})
}
