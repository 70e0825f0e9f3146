package nodes

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/childcrash"
	"github.com/capsize-dev/capsize/internal/owntests/sdk"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
)

// Host runs the nodes of one cluster, and is all that differs between the ways to run nodes. It makes a [Place] for each
// node, and knows the processes there by ids of its own. Its methods are called concurrently.
type Host interface {
	// Open makes what the nodes share, and returns the versions of what they will run. It is called once, and first.
	Open(ctx context.Context, j Job) (versions map[string]string, err error)
	// MakeNode makes the place of a node and starts its agent. What it made before an error is in the place, too.
	MakeNode(ctx context.Context, node string) (Place, error)
	// Dial connects to one of the addresses in a place.
	Dial(ctx context.Context, address string) (net.Conn, error)
	// Erase empties the disk of a node that has no processes.
	Erase(ctx context.Context, node string) error

	// MakeProcess creates a process of a node, and does not start it. It returns an id also with an error if there is
	// something to remove.
	MakeProcess(ctx context.Context, node string, p Process) (id string, err error)
	Start(ctx context.Context, id string) error
	// End sends the signal KILL or TERM to a process, paused or not, and returns when it has ended. TERM stands for the
	// process's stop signal: see Process.StopSignal. Like Pause and Resume, it does nothing if nothing is to be done.
	End(ctx context.Context, id, signal string) error
	Pause(ctx context.Context, id string) error
	Resume(ctx context.Context, id string) error
	// SignalChildren sends KILL, TERM, STOP, CONT or 0 to the descendants of a process that have a name, and returns the
	// state that the oldest of them had.
	SignalChildren(ctx context.Context, id, name, signal string) (State, error)
	// Limit limits a process; the zero Squeeze restores the original limits.
	Limit(ctx context.Context, id string, s harness.Squeeze) error
	State(ctx context.Context, id string) (State, error)
	Pressure(ctx context.Context, id string) (harness.Pressure, error)
	// CopyLog copies what a process wrote since then, or only the last lines of it if tail is not 0. A host that
	// drops a part of a log says so in its place.
	CopyLog(ctx context.Context, to io.Writer, id string, since time.Time, tail int) error
	// RemoveProcess removes a process in any state, and all that it wrote outside the disk of its node.
	RemoveProcess(ctx context.Context, id string) error

	CanPause() error
	// CanForget returns nil if, with Env.DisksForget, the agents can make their disks forget what was not synced.
	CanForget() error
	CanSqueeze(s harness.Squeeze) error

	// Watch reports each process that ends, and each crash of a descendant that the host can see, until ctx ends. It returns
	// an error if the cluster is lost.
	Watch(ctx context.Context, ended func(Exit)) error
	// Explain adds the cause and the remedy to an error that kept the cluster from starting, if they are known.
	Explain(ctx context.Context, err error) error
	// Close removes all that was made, in any state, also after an error of Open.
	Close(ctx context.Context) error
}

// Job is what a host is to run.
type Job struct {
	ID    string      // of the cluster
	Names []string    // of the nodes of all roles
	Roles []Role      // at least one
	Spec  Spec        // of the first role; see [Job.RoleOf]
	Env   harness.Env // its Log and its functions but NodeDir are never nil
	// Assertions gets what the nodes write for an SDK, unless their agents collect that. Its type is not part of the API.
	Assertions *sdk.Reader
}

// Place is where the processes of a node run.
type Place struct {
	Sandbox   string         // id of the process that keeps the place, which is the agent
	Address   netip.Addr     // in the cluster's network
	Addresses map[int]string // for Dial, by client port
	Agent     *agent.Client
	Disk      string // folder in which the agent finds the disk, if that is limited
	SDKDir    string // where the agent finds the assertions of a Compose project's container, or ""
	IsRouted  bool   // its network leads to the host and beyond, until the agent has fenced it
}

// State is the state of a process.
type State struct {
	Running, Paused bool
	PID             int
	Started         time.Time // the last time; zero if it never was
	// Health is the result of a container's health checks, and HealthOutput is what the last one wrote. Its type is not part of the API.
	Health       project.Health
	HealthOutput string
	// How it ended, if it is not running.
	ExitCode    int
	OutOfMemory bool
	Error       string // of the host
}

// Exit is the end of a process.
type Exit struct {
	Node, Process, ID string
	Code              int
	// Child is set if it is a descendant of the process that has crashed. The process itself has not ended then, and Code is 0.
	Child *childcrash.Crash
}

// ErrUnreachable is wrapped by the error of Start if an agent runs, but does not answer.
var ErrUnreachable = errors.New("is running but unreachable")
