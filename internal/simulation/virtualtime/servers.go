package virtualtime

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/cryptorand"
)

// A child inherits the open executables of its servers, so its history cannot depend on where the parent has found them. They have
// consecutive descriptors from firstServerFD, in the order of their roles' names.

func rolesOf(servers harness.Servers) []string { return slices.Sorted(maps.Keys(servers)) }

// inheritedServer is what a child learns about a server besides its executable.
type inheritedServer struct {
	Role        string
	Supervision *harness.Supervision `json:",omitempty"`
	IsImage     bool                 `json:",omitempty"`
}

// inheritedImage is the Image of a server in a child, whose history must not depend on where the image came from.
const inheritedImage = "inherited"

// serversVariable returns the variable that describes the servers to a child, as NAME=VALUE.
func serversVariable(servers harness.Servers) string {
	var all []inheritedServer
	for _, role := range rolesOf(servers) {
		all = append(all, inheritedServer{role, servers[role].Supervision, servers[role].Image != ""})
	}
	text, _ := json.Marshal(all) // strings can always be encoded
	return cryptorand.ServersVariable + "=" + string(text)
}

// openServers opens the executables for a child. The caller closes the files, also if there is an error.
func openServers(servers harness.Servers) ([]*os.File, error) {
	var files []*os.File
	for _, role := range rolesOf(servers) {
		file, err := os.Open(servers[role].Path)
		if err != nil {
			return files, err
		}
		files = append(files, file)
	}
	return files, nil
}

// inheritedServers returns the servers of this process, which is a child.
func inheritedServers() harness.Servers {
	var all []inheritedServer
	if json.Unmarshal([]byte(os.Getenv(cryptorand.ServersVariable)), &all) != nil {
		return nil // the variable is not set
	}

	servers := harness.Servers{}
	for i, server := range all {
		inherited := harness.Executable{Path: fmt.Sprintf("/proc/self/fd/%d", firstServerFD+i), Supervision: server.Supervision}
		if server.IsImage {
			inherited.Image = inheritedImage
		}
		servers[server.Role] = inherited
	}
	return servers
}
