package inspect

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// The names in a Compose file are only hints. They say what is worth waiting for and which services are beside the point, and they make an
// error more precise. What a server is follows from its responses.

// toolSuffixes name a tool only after the name of a datastore, as in mongo-express. Applications have these names too.
var toolSuffixes = strings.Fields(`commander console dashboard express insight ui vision`)

// foreignProtocol is one for which capsize has no client.
type foreignProtocol struct {
	name  string
	words []string
	port  int // the usual one; 0 if many other servers use it too
}

var foreignProtocols = []foreignProtocol{
	{"S3", []string{"minio"}, 0},
	{"memcached's protocol", []string{"memcached"}, 11211},
}

// programWords returns the words in the names of a container's image and of the programs that it starts with.
func programWords(c *project.Container) []string {
	words := project.ImageWords(c.Image)
	entrypoint, command := c.Args()
	for _, args := range [][]string{entrypoint, command} {
		if len(args) > 0 && !strings.HasPrefix(args[0], "-") && !strings.Contains(args[0], " ") {
			words = append(words, project.Words(path.Base(args[0]))...)
		}
	}
	return words
}

// isTool reports whether a container is somebody else's tool. What the project builds may be its application, whatever its name.
func (in *inspection) isTool(c *project.Container) bool {
	isBuilt := slices.ContainsFunc(in.project.Containers, func(other *project.Container) bool {
		return other.Build != nil && (other.Node == c.Node || other.Image == c.Image)
	})
	name, _, _ := strings.Cut(path.Base(c.Image), ":")
	name, _, _ = strings.Cut(name, "@")
	repository := path.Join(path.Dir(c.Image), name)
	return !isBuilt && (isNamed(c, project.ToolProducts) || in.namesDatastoreTool(c.Service) || in.namesDatastoreTool(repository))
}

// namesDatastoreTool reports whether a name is like redis-commander or redpandadata/console.
func (in *inspection) namesDatastoreTool(name string) bool {
	words := project.Words(name)
	if len(words) == 0 || !slices.Contains(toolSuffixes, words[len(words)-1]) {
		return false
	}

	var datastores []string
	for _, protocol := range in.Datastores {
		datastores = append(datastores, protocol.Family.Words...)
	}
	for _, foreign := range foreignProtocols {
		datastores = append(datastores, foreign.words...)
	}
	return slices.ContainsFunc(datastores, func(datastore string) bool { return strings.Contains(strings.ToLower(name), datastore) })
}

// isDatastoreImage reports whether a container's image or program is named like a datastore, with or without a client in capsize.
func isDatastoreImage(c *project.Container, datastores []nodes.Protocol) bool {
	isSuggested := func(p nodes.Protocol) bool { return project.HasAny(programWords(c), p.Family.Words) }
	return slices.ContainsFunc(datastores, isSuggested) || foreignOf(c, nil) != nil
}

func isProxy(c *project.Container) bool {
	return isNamed(c, project.ProxyProducts) || isNamed(c, project.ProxyWords)
}

// isNamed reports whether a container's service or public image has one of the words. The image of a build may have any name.
func isNamed(c *project.Container, words []string) bool {
	return project.HasAny(project.Words(c.Service), words) || project.HasAny(programWords(c), words)
}

// isIdle reports whether a container only waits, so that people can run commands in it.
func isIdle(c *project.Container) bool {
	entrypoint, command := c.Args()
	args := strings.Fields(strings.Join(slices.Concat(entrypoint, command), " "))
	endsWith := func(words ...string) bool {
		return len(args) >= len(words) && slices.Equal(args[len(args)-len(words):], words)
	}
	const longestPrefix = 3 // an entrypoint, a shell and -c
	isWaiting := len(args) <= longestPrefix+3 && (endsWith("sleep", "infinity") || endsWith("tail", "-f", "/dev/null"))
	return isWaiting || c.KeepsStdinOpen && (endsWith("bash") || endsWith("sh"))
}

// declaredPorts returns the ports that the file and the image name, in that order.
func declaredPorts(c *project.Container) []int {
	if len(c.Resolved.Ports) == 0 || runsOnlyClients(c) {
		return c.Ports
	}
	return slices.Concat(c.Ports, c.Resolved.Ports)
}

// foreignOf returns the protocol without a client that a server probably speaks, or nil.
func foreignOf(c *project.Container, ports []int) *foreignProtocol {
	for _, foreign := range foreignProtocols {
		if project.HasAny(programWords(c), foreign.words) || slices.Contains(ports, foreign.port) {
			return &foreign
		}
	}
	return nil
}

// dataDirsOf returns the directories in which a server keeps its data, as it has reported them or else as its command suggests.
func dataDirsOf(s *server) (dirs []string) {
	named := []string{LaunchOf(s.Container).Flag("--data-dir", "--datadir", "--dbpath")}
	if s.facts != nil && len(s.facts.Data) > 0 {
		named = s.facts.Data
	}
	for _, dir := range named {
		switch {
		case dir == "" || strings.Contains(dir, "$"): // a shell would have to expand it
		case path.IsAbs(dir):
			dirs = append(dirs, path.Clean(dir))
		default:
			dirs = append(dirs, path.Join("/", cmp.Or(s.WorkingDir, s.Resolved.WorkingDir), dir))
		}
	}
	return dirs
}

// LaunchOf returns how a container is started.
func LaunchOf(c *project.Container) product.Launch {
	env := map[string]string{}
	maps.Copy(env, c.Resolved.Env)
	maps.Copy(env, c.Env)
	entrypoint, command := c.Args()
	return product.Launch{Env: env, Args: slices.Concat(entrypoint, command), ReadFile: c.ReadFile}
}
