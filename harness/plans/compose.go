package plans

import (
	"bytes"
	"context"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/host/secret"
)

// composeKey matches the line that tells most Compose files from a plan without parsing, which may fail or be slow.
var composeKey = regexp.MustCompile(`(?m)^(services|include):`)

// isCompose reports whether a text is a Compose file, which stands for the plan "compose: FILE".
func isCompose(text []byte) bool {
	if !bytes.Contains(text, []byte("services")) && !bytes.Contains(text, []byte("include")) {
		return false
	}
	if composeKey.Match(text) {
		return true
	}
	var document yaml.Node
	if yaml.Unmarshal(text, &document) != nil || len(document.Content) == 0 {
		return false
	}
	root := document.Content[0]
	return root.Kind == yaml.MappingNode && (valueOf(root, "services") != nil || valueOf(root, "include") != nil)
}

// IsCompose reports whether the plan tests a Compose project.
func (p Plan) IsCompose() bool { return len(p.Compose) > 0 }

// LoadCompose loads the plan's Compose project with the plan's variables, and without the services that it omits. It starts nothing. The
// result's type is not part of the API.
//
// A plan that was read, parsed or resolved loads the project's Compose files and env files only once, and its copies share their text.
// To see an edit of those files, read the plan again.
func (p Plan) LoadCompose() (*compose.Loaded, error) {
	options := compose.Options{Files: p.Compose, Omit: SplitNames(p.Omit)}
	for _, variable := range p.Env {
		variable = withPlaceholder(variable)
		for _, name := range secret.Names(variable) {
			variable = strings.ReplaceAll(variable, "{env:"+name+"}", envfile.Get(name))
		}
		options.Variables = append(options.Variables, variable)
	}
	loaded, err := p.withSnapshot().Snapshot.Load(options)
	if err != nil {
		return nil, secret.New(secret.NamesInEnv(p.Env)...).Error(err)
	}
	return loaded, nil
}

// withSnapshot returns a plan whose copies all have the same text of its Compose project.
func (p Plan) withSnapshot() Plan {
	if p.IsCompose() && p.Snapshot == nil {
		p.Snapshot = new(compose.Snapshot)
	}
	return p
}

// SplitNames returns the services in the items of a key such as "omit", each of which may be a comma-separated list.
func SplitNames(items []string) []string {
	return strings.Fields(strings.ReplaceAll(strings.Join(items, ","), ",", " "))
}

// composeCommands returns the commands of a Compose project. They stand for the plan's variables too, which have gone into the project.
func (p Plan) composeCommands() []string {
	others := p
	others.Env = nil
	loaded, err := p.LoadCompose()
	if err != nil { // such a project cannot run, so trusting it allows nothing
		return append([]string{"compose: " + Command(p.Compose).String()}, others.commands()...)
	}
	return append(loaded.Commands(), others.commands()...)
}

// withInheritedVariables adds the variables that a Compose project takes from the environment, so that a stored plan gives the same project.
func (p Plan) withInheritedVariables() (Plan, error) {
	if !p.IsCompose() {
		return p, nil
	}
	loaded, err := p.LoadCompose()
	if err == nil {
		p.Env = slices.Concat(p.Env, loaded.Inherited)
	}
	return p, err
}

// Inspection is what [Parts.Inspect] has found out. The zero value changes nothing.
type Inspection struct {
	Found   Plan     // the keys that the plan had left open, or that are now more precise
	Summary []string // for the user, as lines of the form "topic: text"
}

// inspector is the target of a plan that lacks keys which only its running servers can supply.
type inspector interface {
	Inspect(ctx context.Context, progress func(string)) (Inspection, error)
}

// Inspect starts the Compose project of a plan once, and asks its servers what they are. That must precede [Parts.Resolve], unless the
// plan says all that it would find out, as that of a stored run does. It does nothing for other plans. progress must not be nil.
func (c Parts) Inspect(ctx context.Context, p Plan, progress func(string)) (Inspection, error) {
	isReplay := p.Program != "" // whose history must not depend on real processes
	if !p.IsCompose() || isReplay {
		return Inspection{}, nil
	}
	p = p.withSnapshot()
	p.learnSecrets()
	target, err := c.TargetOf(p)
	if err == nil && p.Runtime == "" {
		p.Runtime = c.usualRuntime(p, target)
		target, err = c.TargetOf(p)
	}
	if i, needsInspection := target.(inspector); needsInspection {
		if err := c.runsIn(target, p.Runtime); err != nil {
			return Inspection{}, err
		}
		return i.Inspect(ctx, progress)
	}
	return Inspection{}, err
}

// ApplyTo returns the plan with what was found.
func (i Inspection) ApplyTo(p Plan) Plan {
	for _, key := range keys {
		isChosen := key.Is(plankey.Condition) && (key.IsSetIn(&p) || p.Given[key.Name]) // plans with one server share an inspection
		if !key.IsSetIn(&i.Found) || isChosen {
			continue
		}
		if !key.IsSetIn(&p) {
			p.Inspected = append(slices.Clip(p.Inspected), key.Name)
		}
		key.In(&p).Set(key.In(&i.Found))
	}
	return p
}
