package containers

import (
	"io/fs"
	"path/filepath"

	"github.com/testcontainers/testcontainers-go"
)

// serverDir is where a container has the executable of a nodes.Process.
const serverDir = "/usr/local/bin/"

// addBuiltServer makes a container run an executable of this machine.
func addBuiltServer(request *testcontainers.ContainerRequest, executable string) {
	request.Entrypoint = []string{serverDir + request.Entrypoint[0]}
	addFile(request, executable, request.Entrypoint[0])
}

func addFile(request *testcontainers.ContainerRequest, from, to string) {
	request.Files = append(request.Files, testcontainers.ContainerFile{HostFilePath: from, ContainerFilePath: to, FileMode: 0o555})
}

// addShownFiles copies files and directories of this machine to the same paths in a container.
func addShownFiles(request *testcontainers.ContainerRequest, shownFiles []string) error {
	for _, shown := range shownFiles {
		real, err := filepath.EvalSymlinks(shown)
		if err != nil {
			return err
		}
		err = filepath.WalkDir(real, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type().IsRegular() {
				addFile(request, path, filepath.ToSlash(shown+path[len(real):]))
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
