package supervisor

import (
	"encoding/json"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// Program is the content of a wire.Launch frame.
type Program struct {
	Command     []string
	File        string `json:",omitempty"` // "" means the first word of Command, which is looked up in the PATH of Environment
	Environment []string
	Dir         string
	Umask       uintptr
	// NeedsHome adds the variable HOME, with the directory that the node's accounts name.
	NeedsHome      bool `json:",omitempty"`
	KeepsStdinOpen bool `json:",omitempty"`
}

const defaultUmask = 0o022

// NewProgram returns a program that starts in the data directory.
func NewProgram(command, environment []string) Program {
	return Program{Command: command, Environment: environment, Dir: wire.DataDir, Umask: defaultUmask}
}

// Frame returns the frame that launches the program.
func (p Program) Frame() wire.Frame {
	description, _ := json.Marshal(p) // it has only texts and numbers
	return wire.Frame{Kind: wire.Launch, Data: description}
}

// The modes of a supervisor.
const (
	// Serve takes steps for a coordinator. Its argument is the node's root directory. If that is an image, the directory of its disk follows.
	Serve = "serve"
	// Prepare creates the files of a node. Its input is one frame with a [Preparation]. Its output has the frames that the coordinator would
	// have seen of the initializer, and a wire.Launch frame if that must be continued. It needs the coordinator's mount namespace.
	Prepare = "prepare"

	check           = "check"
	initializeAlone = "initialize"
)

// Preparation describes the files of a node.
type Preparation struct {
	Node  NodeFiles
	Image *rootfs.Layout    // nil if there is none to mount
	Files map[string]string // of the process

	// Initializer runs in Scratch without a coordinator or a network, unless the cache has its result. If it succeeds, the node gets its
	// files. It may be nil.
	Initializer *Program
	Scratch     NodeFiles
	// Machine describes all that Scratch shows of the machine, such as the addresses of the other nodes.
	Machine string
	// StopsAtExec means that the Initializer is the server's own command. It is stopped when it has written to the disk and executes another
	// program in its place.
	StopsAtExec bool
}

// NodeFiles says where the coordinator has the files of a node.
type NodeFiles struct {
	Root string // has the disk and the temporary directories, and is the root directory unless there is an image
	Site rootfs.Site
}

// InitializationLimit is how much simulated time an initializer may take.
const InitializationLimit = 10 * time.Minute

// Executable is the path with which a process starts a supervisor.
const Executable = "/proc/self/exe"

// Command returns the arguments of a supervisor. It needs new mount and pid namespaces, the capabilities to mount, and the descriptors
// wire.MemoryFD and [CacheFD].
func Command(mode string, arguments ...string) []string {
	return append([]string{replay.SupervisorName, mode}, arguments...)
}

// Environment is the environment of a supervisor.
var Environment = []string{"GOMAXPROCS=1", "GODEBUG=asyncpreemptoff=1", "GOGC=400", "HOST_PROC=/none"}

// CacheFD is a file that the supervisors of all runs share, also those of other commands. It may be empty.
const CacheFD = wire.RootFD + 1

// SpinLimit is how much real CPU time a thread may use between two stops.
const SpinLimit = 10 * time.Second
