// Package compose translates a Compose file into the roles of a plan, and reports what it could not translate.
//
// It reads the YAML itself and does not use Compose's loader, because the loader replaces variables with their values. The result
// is meant to be committed, so it must name variables and secrets without containing them.
package compose

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/envfile"
	"github.com/capsize-dev/capsize/internal/yamlfile"
)

// defaultNames are the names under which Compose looks for its file, in its order.
var defaultNames = []string{"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"}

// Find returns the Compose file in the current directory, or "" if there is none.
func Find() string {
	for _, name := range defaultNames {
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			return name
		}
	}
	return ""
}

// Translation is a Compose file as roles. Its notes quote the file, so they may contain any character.
type Translation struct {
	Roles []Role   // each after those that it depends on
	Notes []string // about the file as a whole, and about the services that were left out
	// Setup has the shell commands that must run before capsize: they build images and set variables.
	Setup []string
}

// Role is a translated service.
type Role struct {
	plans.Role
	Service string   // its name in the Compose file
	Notes   []string // what differs from the service

	dependsOn []string // services
	published bool     // it has a port on the host
	built     bool     // its image is built from source
	aliases   []string // further host names and addresses that it has in Compose
}

func (r *Role) note(format string, args ...any) {
	r.Notes = appendNew(r.Notes, fmt.Sprintf(format, args...))
}

func appendNew(list []string, item string) []string {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// project is a Compose file that is being translated.
type project struct {
	Translation
	path     string
	dir      string
	root     *yaml.Node
	mappings mappings
	dotEnv   map[string]string // the variables of the file .env
	envFiles []string          // those that the plan needs
	// envFileOf has, for each variable of an env file, the first file that sets it.
	envFileOf map[string]string
}

func (p *project) note(format string, args ...any) {
	p.Notes = appendNew(p.Notes, fmt.Sprintf(format, args...))
}

func (p *project) setup(command string) { p.Setup = appendNew(p.Setup, command) }

// maxServices is far more than one machine can run under faults.
const maxServices = 200

// Translate reads a Compose file. No role of the result speaks yet; see [Translation.Speaker].
func Translate(path string) (Translation, error) {
	root, err := parse(path)
	if err != nil {
		return Translation{}, err
	}
	p := &project{path: path, dir: filepath.Dir(path), root: root, mappings: mappings{}, envFileOf: map[string]string{}}
	if err := p.readDotEnv(); err != nil {
		return Translation{}, err
	}

	services := p.mappings.of(p.mappings.of(root).get("services"))
	switch {
	case len(services) == 0:
		return Translation{}, advice.Refuse(`%s is not a Compose file: it has no key "services" with at least one service`, path).
			Tryf("name a Compose file, or give your server's command: %s",
				cmdline.Command{Subcommand: "init", Server: []string{"COMMAND"}})
	case len(services) > maxServices:
		return Translation{}, advice.Refuse("%s has too many services (%d): the maximum is %d", path, len(services), maxServices)
	}

	if err := p.checkInheritedSize(services); err != nil {
		return Translation{}, err
	}

	p.noteTopLevel()
	if err := p.translateAll(services); err != nil {
		return Translation{}, err
	}
	if len(p.Roles) == 0 {
		return Translation{}, advice.Refuse("no service of %s can become a role: %s", path, strings.Join(p.Notes, "; "))
	}
	if err := p.sort(); err != nil {
		return Translation{}, err
	}
	p.name()
	p.noteHostNames()
	p.noteBraces()
	p.setupEnvFiles()
	return p.Translation, nil
}

// readDotEnv reads the file .env, which is optional.
func (p *project) readDotEnv() error {
	content, _, _ := p.read(envfile.DotEnv)
	variables, err := envfile.Parse(content, os.LookupEnv)
	if err != nil {
		return advice.Refuse("%s: %v", p.resolvePath(envfile.DotEnv), err)
	}
	p.dotEnv = map[string]string{}
	for _, v := range variables {
		p.dotEnv[v.Name] = v.Value
	}
	return nil
}

func parse(path string) (*yaml.Node, error) {
	text, err := yamlfile.Read("the Compose file", path, "name a Compose file, or put your server's command after --")
	if err != nil {
		return nil, err
	}
	return yamlfile.Parse(path, text)
}

// noteTopLevel names the parts of the project that are outside of its services.
func (p *project) noteTopLevel() {
	for _, e := range p.mappings.of(p.root) {
		switch e.key {
		case "services", "configs", "secrets", "volumes", "version", "name": // these matter only where a service uses them
		case "networks":
			p.note("networks: all nodes share one network, which has no route to the outside")
		case "include":
			p.note("include: other files were not read; %s", mergeAdvice)
		default:
			if !strings.HasPrefix(e.key, "x-") {
				p.note("not translated: %s", e.key)
			}
		}
	}

	stem := strings.TrimSuffix(p.path, filepath.Ext(p.path))
	for _, override := range []string{stem + ".override.yaml", stem + ".override.yml"} {
		if _, err := os.Stat(override); err == nil {
			p.note("%s was not read; %s", override, mergeAdvice)
		}
	}
}

const mergeAdvice = `to merge the files, run "docker compose config --no-interpolate" and give its output to capsize init`

// sort puts each role after those that it depends on, and otherwise keeps the order of the file.
func (p *project) sort() error {
	var sorted []Role
	waiting := p.Roles
	isReady := func(r Role) bool {
		return !slices.ContainsFunc(waiting, func(other Role) bool { return slices.Contains(r.dependsOn, other.Service) })
	}
	for len(waiting) > 0 {
		i := slices.IndexFunc(waiting, isReady)
		if i < 0 {
			return advice.Refuse("%s: there is a cycle in depends_on, among the services %s", p.path, strings.Join(servicesOf(waiting), ", "))
		}
		sorted = append(sorted, waiting[i])
		waiting = slices.Delete(waiting, i, i+1)
	}
	p.Roles = sorted
	return nil
}

func servicesOf(roles []Role) []string {
	names := make([]string, len(roles))
	for i, r := range roles {
		names[i] = r.Service
	}
	return names
}

// projectName returns the name that Compose puts in front of the images that it builds.
func (p *project) projectName() string {
	dir, _ := filepath.Abs(p.dir)
	name, _ := p.literal(text(p.mappings.of(p.root).get("name")))
	name = strings.Map(func(r rune) rune {
		if isNameCharacter(r) {
			return r
		}
		return -1
	}, strings.ToLower(cmp.Or(name, filepath.Base(dir))))
	return cmp.Or(strings.TrimLeft(name, "-_"), "project")
}
