package record

import (
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/host/pin"
)

// Servers holds the executables that a harness.Builder has built, by the name of the role that runs each. The server of a target without
// roles has the key "". The new version of an upgrade has the key that [UpgradedServer] returns, and a user's client
// the key that [BuiltClient] returns.
type Servers map[string]Executable

// UpgradedServer returns the key in [Servers] of the version to which a role is upgraded.
func UpgradedServer(role string) string { return strings.TrimSpace(role + " (upgraded)") }

// BuiltClient returns the key in [Servers] of a role's client program.
func BuiltClient(role string) string { return strings.TrimSpace(role + " (client)") }

// WithUpgrade returns the servers together with those of the new version.
func (s Servers) WithUpgrade(next Servers) Servers {
	if len(next) == 0 {
		return s
	}
	both := Servers{}
	maps.Copy(both, s)
	for role, server := range next {
		both[UpgradedServer(role)] = server
	}
	return both
}

// Executable is a server that a harness.Builder has built, or for the simulation runtime has found.
type Executable struct {
	Path      string
	SHA256    string // of the file, in hexadecimal
	GoVersion string // the toolchain that built it, such as go1.26.8
	Source    string // PACKAGE@VERSION with the exact version, if it was built from a published module
	Revision  string `json:",omitempty"` // the hash of the commit, if it was built from a git revision
	// Image is set if the server is an unpacked image, and has its name and its digest. Path is then its configuration, and SHA256 its ID.
	Image string `json:",omitempty"`
	// Note tells the user why the server was not built in the usual way.
	Note string `json:",omitempty"`
	// WithoutAssertions is the path of a program in the image that has an Antithesis SDK whose assertions are compiled out. It is only
	// looked for in a project with its own tests.
	WithoutAssertions string `json:",omitempty"`
	// ToolWithoutAssertions is such a program that neither the service nor a test command is known to run.
	ToolWithoutAssertions string `json:",omitempty"`
	// Supervision is set if the simulation runtime runs the program unchanged, under a supervisor. Otherwise the simulator is compiled into it.
	Supervision *Supervision `json:",omitempty"`
}

// Supervision is what a supervised program needs of the host. The process that records a simulation cannot find that out, because it
// has none of the user's environment.
type Supervision struct {
	Program    string   // the absolute path of the executable
	SearchPath string   // the PATH of the nodes
	Shown      []string // files and directories that the nodes must see, even if they are in a hidden directory

	// Env has the variables with which an interpreter finds its libraries, such as PYTHONPATH.
	Env map[string]string `json:",omitempty"`
}

// AreSupervised reports whether any of the servers runs under a supervisor.
func (s Servers) AreSupervised() bool {
	for _, server := range s {
		if server.Supervision != nil {
			return true
		}
	}
	return false
}

// The runtimes. Nodes are processes on this machine, containers, namespaces of Linux, or simulated in this process.
const (
	LocalRuntime     = "local"
	ContainerRuntime = "containers"
	NativeRuntime    = "native"
	VirtualRuntime   = "simulation"
)

// The keys of [RunInfo].Versions that describe an [Executable].
const (
	serverHashKey   = "server sha256"
	serverGoKey     = "server go"
	serverSourceKey = "server source"
	serverCommitKey = "server commit"
	serverNoteKey   = "server note"
	// serverSimulatorKey has one of the two values below. Earlier releases had only the patched runtime, and left it out.
	serverSimulatorKey = "server simulator"
)

const (
	patchedRuntime = "patched runtime"
	supervised     = "supervisor"
)

// serverKey returns one of those keys for a role, such as "server sha256 db".
func serverKey(key, role string) string { return strings.TrimSpace(key + " " + role) }

// SetServers records the executables that the run uses.
func (info *RunInfo) SetServers(servers Servers) {
	info.WithoutAssertions, info.ToolsWithoutAssertions = nil, nil
	defer func() {
		slices.Sort(info.WithoutAssertions)
		slices.Sort(info.ToolsWithoutAssertions)
	}()
	for role, e := range servers {
		if e.WithoutAssertions != "" {
			info.WithoutAssertions = append(info.WithoutAssertions, role+":"+e.WithoutAssertions)
		}
		if e.ToolWithoutAssertions != "" {
			info.ToolsWithoutAssertions = append(info.ToolsWithoutAssertions, role+":"+e.ToolWithoutAssertions)
		}
		values := map[string]string{
			serverHashKey: e.SHA256, serverGoKey: e.GoVersion, serverSourceKey: e.Source, serverCommitKey: e.Revision, serverNoteKey: e.Note,
		}
		switch {
		case e.Supervision != nil:
			values[serverSimulatorKey] = supervised
		case info.Runtime == VirtualRuntime && e.SHA256 != "":
			values[serverSimulatorKey] = patchedRuntime
		}
		if image, isImage := pin.Parse(e.Image); isImage {
			info.Versions[pin.KeyPrefix+image.Ref] = e.Image
		}
		for key, value := range values {
			if value != "" {
				info.Versions[serverKey(key, role)] = value
			}
		}
	}
}

// Servers returns the executables that the run used, without their paths. There are none if the target built none.
func (info *RunInfo) Servers() Servers {
	servers := Servers{}
	for key, hash := range info.Versions {
		if role, isHash := strings.CutPrefix(key, serverHashKey); isHash {
			role = strings.TrimSpace(role)
			e := Executable{
				SHA256: hash, GoVersion: info.Versions[serverKey(serverGoKey, role)], Source: info.Versions[serverKey(serverSourceKey, role)],
				Revision: info.Versions[serverKey(serverCommitKey, role)], Note: info.Versions[serverKey(serverNoteKey, role)],
			}
			if info.Versions[serverKey(serverSimulatorKey, role)] == supervised {
				e.Supervision = &Supervision{}
			}
			servers[role] = e
		}
	}
	return servers
}
