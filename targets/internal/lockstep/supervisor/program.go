package supervisor

import (
	"time"

	"github.com/capsize-dev/capsize/internal/replay"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

// Program is the content of a wire.Launch frame.
type Program struct {
	Command     []string // its first word is looked up in the PATH of Environment
	Environment []string
}

// The modes of a supervisor.
const (
	// Serve takes steps for a coordinator. Its argument is the node's root directory.
	Serve = "serve"
	// Initialize runs one program without a coordinator or a network, unless the cache has the result. If the program succeeds, its
	// files are copied to a node. The arguments are a scratch root directory, the node's, and a text that identifies the former's files.
	Initialize = "initialize"

	check     = "check"
	fillCache = "fill-cache"
)

// Executable is the path with which a process starts a supervisor.
const Executable = "/proc/self/exe"

// Command returns the arguments of a supervisor. It needs new mount and pid namespaces, the capabilities to mount, and the descriptors
// wire.MemoryFD and [CacheFD].
func Command(mode string, arguments ...string) []string {
	return append([]string{replay.SupervisorName, mode}, arguments...)
}

// Environment is the environment of a supervisor.
var Environment = []string{"GOMAXPROCS=1", "GODEBUG=asyncpreemptoff=1", "GOGC=400", "HOST_PROC=/none"}

// CacheFD is a file in memory that the supervisors of all runs of a search share. It may be empty.
const CacheFD = wire.RootFD + 1

// SpinLimit is how much real CPU time a thread may use between two stops.
const SpinLimit = 10 * time.Second
