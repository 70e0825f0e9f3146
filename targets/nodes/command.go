package nodes

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

// commandPollInterval is short because the nodes are asked for their leader right before a fault. It grows for a long command.
const (
	commandPollInterval    = 10 * time.Millisecond
	maxCommandPollInterval = 200 * time.Millisecond
)

// Run runs a command beside the processes of a node, one at a time, and waits for its end. If its exit code is not 0, the error is a
// [CommandError] with the last lines that it wrote.
func (n *Node) Run(ctx context.Context, p Process) error {
	log, code, err := n.runProcess(ctx, p)
	if err == nil && code == 0 {
		return nil
	}
	return n.commandError(err, code, log)
}

// CommandError is the error of a command that ran, and exited with a code other than 0.
type CommandError struct{ Code int }

func (e CommandError) Error() string { return State{ExitCode: e.Code}.exitReason(true) }

// executor is a host that runs a command inside of a process's container, where the programs of its image are.
type executor interface {
	// Exec returns the command's standard output.
	Exec(ctx context.Context, id string, command []string) (string, error)
	// RunHook returns all output of the hook, and its exit code.
	RunHook(ctx context.Context, id string, hook project.Hook) (output string, code int, err error)
	// KillCommands kills the processes in a container that have server.CommandVariable.
	KillCommands(ctx context.Context, node, id string) error
}

// captured runs the script in $0. A log mixes both streams, so the standard output follows at the end, after a line with the exit code.
const captured = `exec 2>&1; output=$(/bin/sh -ec "$0"); printf '\n[capsize: exit code %s]\n%s' $? "$output"`

var capturedOutput = regexp.MustCompile(`(?s)^(.*)\n\[capsize: exit code (\d+)\]\n(.*)$`)

// errNoShell is an error that no retry can cure.
var errNoShell = advice.Error{
	Err: errors.New("cannot run a shell command, because the node's image has no /bin/sh"),
	Do:  "replace the command with a request template, such as GET /health, or use an image that has a shell",
}

// Shell runs a shell script on the node, and returns its standard output without secrets. If the server is an image, the script runs
// in that and in the server's environment, and env is ignored. If the script fails, the error is a [CommandError] with the last lines that it wrote.
func (n *Node) Shell(ctx context.Context, script string, env map[string]string) (string, error) {
	command := []string{"/bin/sh", "-c", captured, script}
	var log string
	var err error
	if host, inContainer := n.cluster.host.(executor); !inContainer {
		log, _, err = n.runProcess(ctx, Process{Command: command, Env: env})
	} else if processes := n.made(); len(processes) > 0 {
		log, err = host.Exec(ctx, processes[0].id, command)
	}

	parts := capturedOutput.FindStringSubmatch(log)
	if err == nil && parts == nil {
		if strings.Contains(log, "/bin/sh: no such file") { // Docker writes this to the command's output
			return "", errNoShell
		}
		err = errors.New("cannot run /bin/sh")
	}
	if err != nil {
		return "", n.commandError(err, 0, log)
	}
	if code, _ := strconv.Atoi(parts[2]); code != 0 {
		return "", n.commandError(nil, code, parts[1]+parts[3])
	}
	return n.cluster.redact(parts[3]), nil
}

// RunCommand runs a command of a scenario: see Spec.RunCommand.
func (n *Node) RunCommand(ctx context.Context, command string) (output string, err error) {
	if run := n.cluster.spec.RunCommand; run != nil {
		return run(ctx, n, command)
	}
	return n.Shell(ctx, command, map[string]string{"PATH": os.Getenv("PATH")})
}

// runProcess returns what a process wrote, secrets included, and its exit code. It kills the process if ctx ends first.
func (n *Node) runProcess(ctx context.Context, p Process) (log string, code int, err error) {
	if err := n.commanding.LockContext(ctx); err != nil {
		return "", 0, err
	}
	defer n.commanding.Unlock()
	return n.runAsGiven(ctx, n.inServersImage(p))
}

// runAsGiven is runProcess for a command beside which others may run.
func (n *Node) runAsGiven(ctx context.Context, p Process) (log string, code int, err error) {
	host := n.cluster.host
	id, release, err := n.commands.start(ctx, p)
	defer release()
	if id == "" {
		return "", 0, err
	}

	began := time.Now()
	now := State{Running: true}
	for err == nil && now.Running {
		harness.Wait(ctx, min(max(commandPollInterval, time.Since(began)/100), maxCommandPollInterval))
		now, err = host.State(ctx, id)
		if err == nil && now.Running {
			err = ctx.Err() // a simulated host responds even after ctx has ended
		}
	}

	detached, cancel := context.WithTimeout(context.WithoutCancel(ctx), askLimit)
	defer cancel()
	if err != nil {
		_ = n.kill(detached, id) // err says more
	}
	var text strings.Builder
	if failed := host.CopyLog(detached, &text, id, time.Time{}, 0); err == nil && failed != nil {
		err = fmt.Errorf("cannot read the command's output: %w", failed)
	}
	return text.String(), now.ExitCode, err
}

// inServersImage gives a command the unpacked image and the environment of the node's server, if that has such an image.
func (n *Node) inServersImage(p Process) Process {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.server.Root != "" {
		p.Root = n.server.Root
		p.User = n.server.User
		p.Env = n.server.Env
	}
	return p
}

// commandError returns err, or else the exit code, with the last lines of a log.
func (n *Node) commandError(err error, code int, log string) error {
	if err == nil {
		err = CommandError{code}
	}
	return withLog{err, quoteTail(n.cluster.redact(log))}
}

func (c *Cluster) redact(text string) string {
	if c.spec.Redact == nil {
		return text
	}
	return c.spec.Redact(text)
}
