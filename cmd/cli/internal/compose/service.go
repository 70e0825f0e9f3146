package compose

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kballard/go-shellquote"
	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/shell"
	"github.com/capsize-dev/capsize/internal/yamlfile"
)

// service is one service of a project, and the role that it becomes.
type service struct {
	project *project
	keys    mapping
	role    Role
	skipped []string // the keys that have no translation
}

func (p *project) translateAll(services mapping) error {
	oneShot := p.oneShotServices(services)
	for _, e := range services {
		if e.value.Kind != yaml.MappingNode {
			return yamlfile.Errorf(p.path, e.value, "the service %q must have keys, such as image", e.key)
		}

		s := &service{project: p, role: Role{Service: e.key}}
		s.keys = s.extended(services, e.key, nil)
		if why := s.whyLeftOut(oneShot); why != "" {
			p.note("the service %s was left out, because %s", e.key, why)
			continue
		}
		if err := s.translate(); err != nil {
			return err
		}
		p.Roles = append(p.Roles, s.role)
	}
	return nil
}

// maxInheritedSize limits the size of all services together with the keys that they inherit. A plan is several times as large.
const maxInheritedSize = yamlfile.MaxSize / 4

// checkInheritedSize refuses a file whose services multiply their keys with extends.
func (p *project) checkInheritedSize(services mapping) error {
	size := 0
	for _, e := range services {
		s := &service{project: p}
		for _, key := range s.extended(services, e.key, nil) {
			size += yamlfile.ExpandedSize(key.value)
		}
		if size > maxInheritedSize {
			return yamlfile.Errorf(p.path, e.value, "with their aliases and extends, the services are larger than the limit of %d MB",
				maxInheritedSize>>20).Try("remove the services that the test does not need")
		}
	}
	return nil
}

// oneShotServices returns the services for whose exit another service waits, such as migrations.
func (p *project) oneShotServices(services mapping) []string {
	var names []string
	for _, e := range services {
		for _, dependency := range p.mappings.of(p.mappings.of(e.value).get("depends_on")) {
			if text(p.mappings.of(dependency.value).get("condition")) == "service_completed_successfully" {
				names = append(names, dependency.key)
			}
		}
	}
	return names
}

func (s *service) whyLeftOut(oneShot []string) string {
	switch {
	case slices.Contains(oneShot, s.role.Service):
		return `it exits, and a role must keep running; put its command in the key "formed" of the role that it prepares`
	case len(items(s.keys.get("profiles"))) > 0:
		return "it starts only with a profile"
	case s.replicas() == 0:
		return "it has no replicas"
	case isNull(s.keys.get("image")) && isNull(s.keys.get("build")):
		return strings.Join(append([]string{"it has neither an image nor a build"}, s.role.Notes...), "; ")
	}
	return ""
}

// accumulated are the keys for which a service adds to the service that it extends, instead of replacing the value.
var accumulated = []string{"environment", "env_file", "ports", "expose", "volumes", "configs", "secrets", "depends_on"}

// extended returns the keys of a service, followed by those that it inherits. An accumulated key may occur several times.
func (s *service) extended(services mapping, name string, seen []string) mapping {
	keys := s.project.mappings.of(services.get(name))
	extends := keys.get("extends")
	if isNull(extends) {
		return keys
	}

	details := s.project.mappings.of(extends)
	base := cmp.Or(text(extends), text(details.get("service")))
	if details.get("file") != nil || services.get(base) == nil || slices.Contains(seen, base) {
		s.role.note("extends: the keys of %s were not read; %s", base, mergeAdvice)
		return keys
	}
	keys = slices.Clone(keys)
	for _, e := range s.extended(services, base, append(seen, name)) {
		if keys.get(e.key) == nil || slices.Contains(accumulated, e.key) {
			keys = append(keys, e)
		}
	}
	return keys
}

func (s *service) translate() error {
	s.image()
	if n := s.replicas(); n > 1 {
		s.role.Plan.Nodes = n
	}
	s.port()
	s.environment()

	for _, e := range s.keys {
		if err := s.translateKey(e.key, e.value); err != nil {
			return err
		}
	}
	if len(s.skipped) > 0 {
		s.role.note("not translated: %s", strings.Join(s.skipped, ", "))
	}
	return nil
}

func (s *service) translateKey(key string, value *yaml.Node) (err error) {
	switch key {
	case "image", "build", "scale", "ports", "expose", "environment", "env_file", "extends": // these depend on each other
	case "command":
		s.role.Plan.Run, err = s.command(key, value)
	case "entrypoint":
		s.role.Plan.Entrypoint, err = s.command(key, value)
	case "healthcheck":
		s.healthcheck(s.project.mappings.of(value))
	case "stop_signal":
		s.role.Plan.StopSignal = s.literal(key, value)
	case "depends_on":
		s.role.dependsOn = append(s.role.dependsOn, s.names(value)...)
	case "deploy":
		for _, e := range s.project.mappings.of(value) {
			if e.key != "replicas" {
				s.skip("deploy." + e.key)
			}
		}
	case "volumes":
		for _, item := range items(value) {
			s.volume(item)
		}
	case "configs", "secrets":
		for _, item := range items(value) {
			s.config(key, item)
		}
	case "links":
		s.links(value)
	default:
		s.role.aliases = append(s.role.aliases, s.aliasesIn(key, value)...)
		s.skip(key)
	}
	return err
}

func (s *service) skip(key string) {
	if !strings.HasPrefix(key, "x-") {
		s.skipped = appendNew(s.skipped, key)
	}
}

// literal returns a value in which capsize accepts no placeholders, or "" with a note if it needs the value of a variable.
func (s *service) literal(key string, value *yaml.Node) string {
	result, ok := s.project.literal(text(value))
	if !ok {
		s.role.note("%s: %q was not translated, because a variable has no default", key, text(value))
		return ""
	}
	return result
}

// names reads a list of names, or the keys of a mapping.
func (s *service) names(value *yaml.Node) []string {
	var names []string
	for _, e := range s.project.mappings.of(value) {
		names = append(names, e.key)
	}
	for _, item := range items(value) {
		if name := text(item); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// image sets the image. For a service that is only built, it is the name under which Compose stores the result.
func (s *service) image() {
	written := text(s.keys.get("image"))
	image, ok := s.project.literal(written)
	if repository, _, hasTag := strings.Cut(written, ":$"); !ok && hasTag {
		image, ok = s.project.literal(repository)
		s.role.note("image: %q has a variable without a default; add the tag", written)
	}
	if !ok || image == "" {
		image = s.project.projectName() + "-" + strings.ToLower(s.role.Service)
	}
	if !ok {
		s.role.note("image: %q has a variable without a default; replace %s with the image's name", written, image)
	}
	s.role.Plan.Image = image

	if s.role.built = !isNull(s.keys.get("build")); s.role.built {
		s.role.note("build: capsize does not build images; build %s with Compose first, and again after each change", image)
		s.project.setup(s.project.composeCommand() + " build")
	}
}

func (p *project) composeCommand() string {
	if p.path == Find() {
		return "docker compose"
	}
	return "docker compose -f " + shell.Path(p.path)
}

// maxReplicas is far more than one machine can run under faults.
const maxReplicas = 100

func (s *service) replicas() int {
	value := cmp.Or(s.project.mappings.of(s.keys.get("deploy")).get("replicas"), s.keys.get("scale"))
	written := s.literal("replicas", value)
	n, err := strconv.Atoi(cmp.Or(written, "1"))
	if err != nil || n < 0 || n > maxReplicas {
		s.role.note("replicas: %q is not a number from 0 to %d", written, maxReplicas)
		return 1
	}
	return n
}

// port sets the first TCP port that the service publishes, or else exposes.
func (s *service) port() {
	var ports []string
	for _, key := range []string{"ports", "expose"} {
		for _, item := range s.all(key) {
			port, ok := s.containerPort(item)
			if !ok {
				s.role.note("%s: %q is not a single TCP port", key, port)
				continue
			}
			ports = appendNew(ports, port)
			s.role.published = s.role.published || key == "ports"
		}
	}

	if len(ports) > 0 {
		s.role.Plan.Port, _ = strconv.Atoi(ports[0])
	}
	if len(ports) > 1 {
		s.role.note("port: %s was chosen, not %s; other nodes can reach every port", ports[0], strings.Join(ports[1:], " or "))
	}
}

// containerPort returns the port inside the container, or else what was written.
func (s *service) containerPort(item *yaml.Node) (port string, ok bool) {
	written := text(item)
	if long := s.project.mappings.of(item); long != nil {
		written = text(long.get("target")) + "/" + cmp.Or(text(long.get("protocol")), "tcp")
	}
	port, _ = s.project.literal(written) // a variable for the host's port does not matter
	port = strings.TrimSuffix(port[strings.LastIndexByte(port, ':')+1:], "/tcp")
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return written, false
	}
	return port, true
}

// all returns the items of a key that may occur several times, the service's own ones first.
func (s *service) all(key string) []*yaml.Node {
	var found []*yaml.Node
	for _, e := range s.keys {
		if e.key == key {
			found = append(found, items(e.value)...)
		}
	}
	return found
}

// command reads a list of arguments, or a line, which Compose splits into words without running a shell.
func (s *service) command(key string, value *yaml.Node) (plans.Command, error) {
	var words []string
	var err error
	if value.Kind == yaml.SequenceNode {
		for _, item := range items(value) {
			words = append(words, s.project.expand(text(item)))
		}
	} else if words, err = shellquote.Split(s.project.expand(text(value))); err != nil {
		return nil, yamlfile.Errorf(s.project.path, value, "the %s of the service %q has an unclosed quote", key, s.role.Service)
	}

	if len(words) == 0 && !isNull(value) {
		s.role.note("%s: an empty value was not translated, so that of the image applies", key)
	}
	if len(words) == 0 {
		return nil, nil
	}
	return words, nil
}

// healthcheck sets the readiness probe. Its intervals do not matter, because capsize polls until the start timeout.
func (s *service) healthcheck(check mapping) {
	test := check.get("test")
	var words []string
	for _, item := range items(test) {
		words = append(words, s.project.expand(text(item)))
	}

	switch {
	case text(check.get("disable")) == "true", len(words) > 0 && words[0] == "NONE":
	case len(words) == 1 && test.Kind == yaml.ScalarNode:
		s.role.Plan.Ready = strings.TrimSpace(words[0])
	case len(words) > 1 && words[0] == "CMD-SHELL":
		s.role.Plan.Ready = strings.TrimSpace(strings.Join(words[1:], " "))
	case len(words) > 1 && words[0] == "CMD":
		for i, word := range words {
			words[i] = shell.QuoteLiteral(word)
		}
		s.role.Plan.Ready = strings.Join(words[1:], " ")
		s.role.note(`healthcheck: "ready" runs in a shell; remove it if the image has no /bin/sh`)
	default:
		s.skip("healthcheck")
	}
}

// environment sets the variables. Those of the key environment override those of env files.
func (s *service) environment() {
	for _, item := range s.all("environment") {
		for _, e := range s.project.mappings.of(item) {
			s.setVariable(e.key, text(e.value), !isNull(e.value))
		}
		if name, value, hasValue := strings.Cut(text(item), "="); name != "" {
			s.setVariable(name, value, hasValue)
		}
	}

	for _, item := range s.all("env_file") {
		file := s.literal("env_file", cmp.Or(s.project.mappings.of(item).get("path"), item))
		if file == "" {
			continue
		}
		variables, err := s.project.variablesIn(file)
		if err != nil {
			s.role.note("env_file: %s was not read, because %v; add its variables to env", file, err)
			continue
		}
		var names []string
		for _, v := range variables {
			names = appendNew(names, v.Name)
		}
		s.project.useEnvFile(file)
		s.project.noteConflicts(file, names)
		for _, name := range names {
			s.role.Plan.Env = addPair(s.role.Plan.Env, name, "{env:"+name+"}")
		}
	}
}

func (s *service) setVariable(name, value string, hasValue bool) {
	switch {
	case name == "" || strings.ContainsAny(name, "=\x00"):
		s.role.note("environment: %q is not the name of a variable", name)
	case hasValue:
		s.role.Plan.Env = addPair(s.role.Plan.Env, name, s.project.expand(value))
	case s.project.isSet(name):
		s.role.Plan.Env = addPair(s.role.Plan.Env, name, s.project.placeholder(name))
	default:
		s.role.note("environment: %s was left out, because it has no value and is not set", name)
	}
}

// addPair appends NAME=VALUE, unless the name has a value already.
func addPair(pairs []string, name, value string) []string {
	if slices.ContainsFunc(pairs, func(pair string) bool { return strings.HasPrefix(pair, name+"=") }) {
		return pairs
	}
	return append(pairs, name+"="+value)
}
