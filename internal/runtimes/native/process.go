package native

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func id(node, process string) string { return node + "/" + process }

func nodeOf(id string) string {
	node, _, _ := strings.Cut(id, "/")
	return node
}

// find returns the agent that runs a process, and the agent's name for the process.
func (h *host) find(id string) (*agent.Client, string, error) {
	node, name, _ := strings.Cut(id, "/")
	if found := h.agents[node]; found != nil {
		return found, name, nil
	}
	return nil, "", fmt.Errorf("unknown process %q", id)
}

// on does something with a process.
func (h *host) on(ctx context.Context, id string, do func(*agent.Client, context.Context, string) error) error {
	a, name, err := h.find(id)
	if err != nil {
		return err
	}
	return do(a, ctx, name)
}

// MakeProcess prepares a program. Its environment is that of the Spec and of the user's choice, and nothing else.
func (h *host) MakeProcess(ctx context.Context, node string, p nodes.Process) (string, error) {
	if p.Root != "" {
		return id(node, p.Name), h.makeInImage(ctx, node, p)
	}
	path, err := program(p)
	if err != nil {
		return "", err
	}
	command := append([]string{path}, p.Command[1:]...)
	if len(p.Wrapper) > 0 {
		command = slices.Concat([]string{nodemain.SelfPath, "node"}, p.Wrapper, command)
	}
	what := agent.Program{Name: p.Name, Command: command, Files: p.Files, Dir: hub.Data}
	if len(p.Runs) > 0 {
		folders := ""
		for _, name := range p.Runs {
			path, _ := installed(name) // Open has found it
			folders += filepath.Dir(path) + ":"
		}
		what.Env = []string{"PATH=" + folders + "/usr/bin:/bin"}
	}
	what.Env = append(what.Env, h.variablesOf(p)...)
	return id(node, p.Name), h.agents[node].MakeProgram(ctx, what)
}

// variablesOf returns the environment of a process as NAME=VALUE. A later value replaces an earlier one.
func (h *host) variablesOf(p nodes.Process) (all []string) {
	for _, name := range slices.Sorted(maps.Keys(p.Env)) {
		all = append(all, name+"="+p.Env[name])
	}
	all = append(all, h.Env.Variables...)
	if p.StopSignal != "" {
		all = append(all, hub.StopSignalVariable+"="+p.StopSignal)
	}
	return all
}

// Start starts a process.
func (h *host) Start(ctx context.Context, id string) error {
	if err := h.emptyTmpfs(ctx, id); err != nil {
		return err
	}
	return h.on(ctx, id, (*agent.Client).StartProgram)
}

// Pause stops all that belongs to a process, and Resume continues it.
func (h *host) Pause(ctx context.Context, id string) error {
	return h.on(ctx, id, (*agent.Client).PauseProgram)
}

// Resume undoes Pause.
func (h *host) Resume(ctx context.Context, id string) error {
	return h.on(ctx, id, (*agent.Client).ResumeProgram)
}

// End sends a signal and waits.
func (h *host) End(ctx context.Context, id, signal string) error {
	return h.on(ctx, id, func(a *agent.Client, ctx context.Context, name string) error {
		return a.EndProgram(ctx, name, signal == "KILL")
	})
}

// RemoveProcess ends a process, and empties /tmp. The changes to an image are lost too.
func (h *host) RemoveProcess(ctx context.Context, id string) error {
	h.images.discard(nodeOf(id))
	return h.on(ctx, id, func(a *agent.Client, ctx context.Context, name string) error {
		return errors.Join(a.EndProgram(ctx, name, true), a.Erase(ctx, "/tmp"))
	})
}

// State asks the agent for the state of a process.
func (h *host) State(ctx context.Context, id string) (nodes.State, error) {
	a, name, err := h.find(id)
	if err != nil {
		return nodes.State{}, err
	}
	now, err := a.ProgramState(ctx, name)
	return nodes.State{
		Running: now.Running, Paused: now.Paused, PID: now.PID, Started: now.Started, ExitCode: now.ExitCode,
	}, err
}

// SignalChildren asks the agent to send a signal.
func (h *host) SignalChildren(ctx context.Context, id, name, signal string) (nodes.State, error) {
	a, program, err := h.find(id)
	if err != nil {
		return nodes.State{}, err
	}
	oldest, err := a.SignalChildren(ctx, program, name, signal)
	return nodes.State{Running: oldest.Running, Paused: oldest.Paused, PID: oldest.PID}, err
}

// CopyLog copies the log of a process, or what it wrote since its last start.
func (h *host) CopyLog(ctx context.Context, to io.Writer, id string, since time.Time, tail int) error {
	if tail == 0 {
		return h.readLog(ctx, to, id, since, (*agent.Client).ProgramLog)
	}
	summary, err := h.SummarizeLog(ctx, id, since)
	_, failed := io.WriteString(to, nodelog.LastLines(summary, tail))
	return errors.Join(err, failed)
}

// SummarizeLog returns the failures and the last lines of what CopyLog copies.
func (h *host) SummarizeLog(ctx context.Context, id string, since time.Time) (string, error) {
	var summary strings.Builder
	err := h.readLog(ctx, &summary, id, since, (*agent.Client).ProgramLogSummary)
	return summary.String(), err
}

func (h *host) readLog(ctx context.Context, to io.Writer, id string, since time.Time,
	read func(a *agent.Client, ctx context.Context, to io.Writer, name string, from int64) error,
) error {
	return h.on(ctx, id, func(a *agent.Client, ctx context.Context, name string) error {
		if since.IsZero() {
			return read(a, ctx, to, name, 0)
		}
		now, err := a.ProgramState(ctx, name)
		if err != nil {
			return err
		}
		return read(a, ctx, to, name, now.Log)
	})
}

// CanPause returns nil: any user can stop his own processes.
func (h *host) CanPause() error { return nil }

// CanSqueeze returns an error for a limit of the memory: that needs control groups, which belong to root.
func (h *host) CanSqueeze(s harness.Squeeze) error {
	switch cores := runtime.NumCPU(); {
	case s.Memory != 0:
		return advice.Error{Err: errors.New("the native runtime cannot limit a node's memory")}.
			Tryf("use %s, or limit only the CPU", remedy.Set("runtime", "containers"))
	case s.CPUs < 0.01 || s.CPUs > float64(cores):
		return fmt.Errorf("invalid CPU limit %g: must be between 0.01 and %d cores (the number on this machine)", s.CPUs, cores)
	}
	return nil
}

// Limit limits the CPU time of a process.
func (h *host) Limit(ctx context.Context, id string, s harness.Squeeze) error {
	return h.on(ctx, id, func(a *agent.Client, ctx context.Context, name string) error {
		return a.LimitProgram(ctx, name, s.CPUs)
	})
}

// Pressure returns how often the limit held a process back.
func (h *host) Pressure(ctx context.Context, id string) (harness.Pressure, error) {
	a, name, err := h.find(id)
	if err != nil {
		return harness.Pressure{}, err
	}
	now, err := a.ProgramState(ctx, name)
	return harness.Pressure{Throttled: now.Throttled, Periods: now.Periods}, err
}
