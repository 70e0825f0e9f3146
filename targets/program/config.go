package program

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// maxConfigSize limits all files of a node together. They travel to a native node in one message of its agent.
const maxConfigSize = 128 << 10

// configCopies is the directory with copies of the files in {data}, from which they are restored when "empty" clears the disk.
const configCopies = hub.Tmp + "/.capsize-files"

// checkConfig checks the plan's files, each of which is PATH=CONTENT.
func (np *nodePlan) checkConfig() error {
	var paths []string
	size := 0
	for _, file := range np.plan.Files {
		name, content, found := strings.Cut(file, "=")
		if !found || name == "" {
			return advice.Refuse("invalid file %q: expected PATH=CONTENT", file).
				Tryf("write it like %s", remedy.Set("file", "server.conf=id = {name}"))
		}
		if err := cmp.Or(placeholder.Check(name), placeholder.CheckFile(content), np.checkConfigPath(name)); err != nil {
			return err
		}

		at := configPath(np.first(), name)
		for _, other := range paths {
			if at == other || isBelow(at, other) || isBelow(other, at) {
				return advice.Refuse("cannot write both %s and %s on a node", other, at).Try("remove one of the two files")
			}
		}
		paths = append(paths, at)
		size += len(content)
	}

	if size > maxConfigSize {
		return advice.Refuse("the plan's files have %s, but may have at most %s", prose.Size(int64(size)), prose.Size(maxConfigSize)).
			Try("keep large files on your machine, and name them as {here}/FILE")
	}
	return nil
}

func (np *nodePlan) checkConfigPath(name string) error {
	at := configPath(np.first(), name)
	inContainer := np.hasImages() || np.plan.Runtime == harness.ContainerRuntime
	switch {
	case strings.HasSuffix(name, "/") || at == hub.Data || at == hub.Tmp || at == "/":
		return advice.Refuse("cannot write the file %s: it is a directory", name).Try("add the name of the file")
	case strings.Contains(name, "{here}") || !inContainer && !isBelow(at, hub.Data) && !isBelow(at, hub.Tmp):
		return advice.Refuse("cannot write the file %s: a node can write only to {data} and /tmp", name).
			Try("use a relative path, such as " + path.Base(at) + ", and pass it to the server")
	}
	return nil
}

func isBelow(file, dir string) bool { return strings.HasPrefix(file, dir+"/") }

// configPath returns the absolute path that a file has on the node.
func configPath(of placeholder.Values, name string) string {
	name = of.Fill(name)
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(hub.Data, name)
}

// config returns the content of a node's files, by their absolute paths.
func (np *nodePlan) config(of placeholder.Values) map[string]string {
	files := map[string]string{}
	for _, file := range np.plan.Files {
		name, content, _ := strings.Cut(file, "=")
		at := configPath(of, name)
		files[at] = of.Fill(content)
		if np.plan.Empty != "" && isBelow(at, hub.Data) {
			files[configCopies+strings.TrimPrefix(at, hub.Data)] = files[at]
		}
	}
	return files
}

// writesConfig reports whether each node gets a file at a relative path.
func (np *nodePlan) writesConfig(relative string) bool {
	return slices.ContainsFunc(np.plan.Files, func(file string) bool {
		name, _, _ := strings.Cut(file, "=")
		return configPath(np.first(), name) == path.Join(hub.Data, relative)
	})
}
