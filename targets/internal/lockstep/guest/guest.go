// Package guest contains the code that is compiled into a server so that it can run in deterministic simulation.
package guest

// GoVersions lists the releases of Go whose runtime is known to work with the hooks.
var GoVersions = []string{"go1.26", "go1.27"}

// Build describes what "go build" needs to compile a server for simulation.
type Build struct {
	Overlay map[string][]byte // the content of added and replaced files, by absolute path
	Tags    []string
	LDFlags []string
}

// Prepare returns the build of the main package in mainDir, which belongs to the module with this path.
func Prepare(goroot, mainDir, module string) (Build, error) { return Build{}, nil }

// Digest returns a hash of everything that [Prepare] adds to a server.
func Digest() string { return "" }
