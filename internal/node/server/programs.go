package server

import (
	"os/exec"
	"time"

	"github.com/capsize-dev/capsize/internal/node/childcrash"
	"github.com/capsize-dev/capsize/internal/node/damage"
	"github.com/capsize-dev/capsize/internal/node/resolver"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// The commands for the programs of a node, where the agent runs them because there is no engine that does.
const (
	MakeProgram    = "make program"
	StartProgram   = "start program"
	EndProgram     = "end program"
	PauseProgram   = "pause program"
	ResumeProgram  = "resume program"
	SignalChildren = "signal children"
	LimitProgram   = "limit program"
	ProgramState   = "program state"
	ProgramLog     = "program log"
	ProgramEnds    = "program ends"
	EraseFolder    = "erase folder"
	SyncDisk       = "sync disk"
	ForgetWrites   = "forget writes"
	SetDiskMode    = "set disk mode"
	FailDisk       = "fail disk"
	DiskErrors     = "disk errors"
	RefusedWrites  = "refused writes"
	DamageDisk     = "damage disk"
	CopyDisk       = "copy disk"
)

// The commands for Machine.SharedDisk.
const (
	SyncSharedDisk     = "sync shared disk"
	ForgetSharedWrites = "forget shared writes"
)

// CrashesFD is the descriptor on which the first process of a program reports the descendants that crash, each as a JSON object.
const CrashesFD = 3

// Machine is what an agent needs to run the programs of its node.
type Machine struct {
	// Launch returns the command for a program and its environment. Its process is the first of a pid namespace, so
	// all descendants end with it. It inherits [CrashesFD].
	Launch func(command, variables []string) *exec.Cmd
	// MountImage is called when a program that has an Image is made.
	MountImage func(Image) error
	// UpdateNames writes the current addresses to the node's hosts files. If it is nil, the node's names are those of a Docker container.
	UpdateNames func(resolver.View) error
	// Disk is nil unless the disk of the node can forget what was not synced.
	Disk interface {
		Sync() error
		Forget() (bytes int64, err error)
	}
	// SharedDisk is the directory in which disk.SharedService serves the volumes that the members of a Compose project share, or "".
	SharedDisk string
}

// Program is a program that the agent runs.
type Program struct {
	Name    string            `json:"name"`
	Command []string          `json:"command"`         // the program's path and its arguments
	Env     []string          `json:"env"`             // all of its environment, as NAME=VALUE
	Files   map[string]string `json:"files"`           // content by absolute path; written when the program is made
	Dir     string            `json:"dir"`             // where it starts
	Image   *Image            `json:"image,omitempty"` // nil if it is a program of the host
}

// Image is the root directory of a [Program].
type Image struct {
	Layout rootfs.Layout `json:"layout"`
	// Generation is the same for the programs that share their changes to the image.
	Generation int               `json:"generation"`
	Files      map[string]string `json:"files"` // like those of a Program, but inside the image
}

// Damage asks for damage to a file in a directory.
type Damage struct {
	Dir     string         `json:"dir"`
	Request damage.Request `json:"request"`
}

// End asks for the end of a program.
type End struct {
	Program string `json:"program"`
	Kill    bool   `json:"kill"` // with SIGKILL instead of SIGTERM
}

// Signal asks for a signal to those processes of a program that have a name.
type Signal struct {
	Program string `json:"program"`
	Name    string `json:"name"`
	Signal  string `json:"signal"` // such as KILL; 0 sends none
}

// Running is the state of a program.
type Running struct {
	Running  bool      `json:"running"`
	Paused   bool      `json:"paused"`
	PID      int       `json:"pid"`
	ExitCode int       `json:"exit_code"` // 128 and the signal, if one ended it
	Started  time.Time `json:"started"`   // the last time
	Log      int64     `json:"log"`       // how much it had written before
	// For how long it was held back because it had used up its CPU time, and in how many periods.
	Throttled time.Duration `json:"throttled"`
	Periods   int64         `json:"periods"`
}

// Limit limits the CPU time of a program.
type Limit struct {
	Program string  `json:"program"`
	Cores   float64 `json:"cores"` // 0 means no limit
}

// LogPart asks for a part of what a program wrote, and is the answer.
type LogPart struct {
	Program string `json:"program"`
	From    int64  `json:"from"` // counted in bytes, from the first start; what is no longer kept is skipped
	Text    []byte `json:"text"` // only in the answer; nothing means the end
	// Summary asks to skip all but the last lines. Omitted is in the answer: it stands for what was skipped, and has the
	// failures in that.
	Summary bool   `json:"summary"`
	Omitted []byte `json:"omitted"`
	Size    int64  `json:"size"` // only in the answer: of the whole log
	// Arrivals says when Text was written. It is only in the answer, and not in a summary.
	Arrivals []nodelog.Arrival `json:"arrivals,omitempty"`
}

// Ended is the end of a program.
type Ended struct {
	Program string `json:"program"`
	Code    int    `json:"code"`
	// Child is set if it is a descendant that has crashed. The program itself has not ended then.
	Child *childcrash.Crash `json:"child,omitempty"`
}
