package containers

import (
	"io/fs"
	"path/filepath"

	"github.com/testcontainers/testcontainers-go"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// serverDir is where a container has the executable at Env.Server.
const serverDir = "/usr/local/bin/"

// runsBuiltServer reports whether a process runs the executable at Env.Server, instead of a program of its image.
func (d *docker) runsBuiltServer(p nodes.Process) bool { return d.Env.Server != "" && p.Image == "" }

// addBuiltServer makes a container run the executable at Env.Server, and copies the Spec's shown files into it.
func (d *docker) addBuiltServer(request *testcontainers.ContainerRequest) error {
	add := func(from, to string) {
		request.Files = append(request.Files, testcontainers.ContainerFile{HostFilePath: from, ContainerFilePath: to, FileMode: 0o555})
	}
	request.Entrypoint = []string{serverDir + request.Entrypoint[0]}
	add(d.Env.Server, request.Entrypoint[0])

	for _, shown := range d.Spec.Shown {
		real, err := filepath.EvalSymlinks(shown)
		if err != nil {
			return err
		}
		err = filepath.WalkDir(real, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type().IsRegular() {
				add(path, filepath.ToSlash(shown+path[len(real):]))
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
