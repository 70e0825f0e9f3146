package inspect

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// references say which containers refer to which others in the files of a project. They do not depend on the images, which the process of
// a simulation reads only after it has planned the faults.
type references struct {
	project *project.Project
	hosts   map[string][]string // the names of the project's containers that each service is configured with
}

func referencesIn(p *project.Project) references {
	r := references{project: p, hosts: map[string][]string{}}
	for _, c := range p.Containers {
		if _, isRead := r.hosts[c.Service]; !isRead {
			r.hosts[c.Service] = r.hostsIn(configurationOf(c))
		}
	}
	return r
}

// configurationOf returns a container's command, its variables and its mounted configuration.
func configurationOf(c *project.Container) string {
	texts := []string{strings.Join(slices.Concat(c.Entrypoint, c.Command), " ")}
	for name, value := range c.Env {
		texts = append(texts, name+"="+value)
	}
	for _, m := range c.Mounts {
		if m.Store.Kind == project.File {
			texts = append(texts, readText(c, m.Target))
			continue
		}
		entries, _ := os.ReadDir(m.Store.Source) // a volume has no source
		for _, entry := range entries {
			// A mount of the whole repository has the Compose file and the plan, which name every service.
			isAboutProject := project.HasAny(project.Words(entry.Name()), []string{"compose", "capsize", "repro"})
			if slices.Contains(configurationExtensions, path.Ext(entry.Name())) && !isAboutProject {
				texts = append(texts, readText(c, path.Join(m.Target, entry.Name())))
			}
		}
	}
	return strings.Join(texts, "\n")
}

// readText returns a mounted script or configuration file, or "" for an executable or a dump, which would take seconds to search.
func readText(c *project.Container, name string) string {
	const maxSize = 128 << 10
	if text := c.ReadFile(name); len(text) <= maxSize && !strings.Contains(text, "\x00") {
		return text
	}
	return ""
}

var configurationExtensions = strings.Fields(`.cfg .cnf .conf .env .ini .properties .template .toml .yaml .yml`)

// A service's name is often also that of a database, a user or a subcommand, so it counts only where a host is expected.
var (
	hostName   = regexp.MustCompile(`\w[\w.-]*`)
	beforeHost = regexp.MustCompile(`(?i)(//|@|\s-h\s*)$|(host|addr|server|url|uri|endpoint|broker|upstream|peer|join|seed|nodes)\w*\W+(\S+,\W*)*$`)
	afterHost  = regexp.MustCompile(`^(:[\d$]| \d{4})`)
)

func (r references) hostsIn(text string) (hosts []string) {
	const contextSize = 200
	for _, at := range hostName.FindAllStringIndex(text, -1) {
		name := text[at[0]:at[1]]
		isNamed := func(c *project.Container) bool { return c.HasName(name) }
		if slices.Contains(hosts, name) || !slices.ContainsFunc(r.project.Containers, isNamed) {
			continue
		}
		before := text[max(0, at[0]-contextSize):at[0]]
		before = before[strings.LastIndexByte(before, '\n')+1:]
		if beforeHost.MatchString(before) || afterHost.MatchString(text[at[1]:]) {
			hosts = append(hosts, name)
		}
	}
	return hosts
}

// names reports whether a container is configured with a host name of another, which is not also its own.
func (r references) names(user, used *project.Container) bool {
	return slices.ContainsFunc(r.hosts[user.Service], func(host string) bool { return used.HasName(host) && !user.HasName(host) })
}

// uses reports whether a container names another or depends on it, which a link implies. It also uses what its jobs use, such as the
// database of a migration.
func (r references) uses(user, used *project.Container) bool {
	for _, dependency := range user.DependsOn {
		if dependency.Service == used.Service {
			return true
		}
		if dependency.Condition == project.Completed && r.anyUses(r.project.Replicas(dependency.Service), used) {
			return true
		}
	}
	return r.names(user, used)
}

// anyUses reports whether a container is used by one of some others that are not of its own kind.
func (r references) anyUses(users []*project.Container, used *project.Container) bool {
	return slices.ContainsFunc(users, func(user *project.Container) bool { return !areAlike(user, used) && r.uses(user, used) })
}

// usesAny reports whether a container uses one of some others that are not of its own kind.
func (r references) usesAny(user *project.Container, others []*project.Container) bool {
	return slices.ContainsFunc(others, func(used *project.Container) bool { return !areAlike(user, used) && r.uses(user, used) })
}

// areAlike reports whether two containers are instances of one server, as api-1 and api-2 are, but service-a and service-b may not be.
func areAlike(a, b *project.Container) bool {
	return project.Stem(a.Service) == project.Stem(b.Service) && shareImage(a, b) && firstWordOf(a) == firstWordOf(b)
}

func shareImage(a, b *project.Container) bool {
	if a.Build == nil || b.Build == nil {
		return a.Image == b.Image
	}
	return a.Build.Context == b.Build.Context && a.Build.Dockerfile == b.Build.Dockerfile && a.Build.Target == b.Build.Target
}

// firstWordOf returns the program or the subcommand with which the file starts a container, or "".
func firstWordOf(c *project.Container) string {
	if args := slices.Concat(c.Entrypoint, c.Command); len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		return project.Stem(args[0]) // it may be the name of the node
	}
	return ""
}
