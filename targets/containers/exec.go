package containers

import (
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// Exec runs a command in the container of a process, and returns its standard output. It serves nodes.Node.Shell.
func (d *docker) Exec(ctx context.Context, id string, command []string) (string, error) {
	return d.execute(ctx, id, command...)
}

// execute runs a command in a container, and returns what it has written.
func (d *docker) execute(ctx context.Context, id string, command ...string) (string, error) {
	var output strings.Builder
	_, err := d.runExec(ctx, id, client.ExecCreateOptions{Cmd: command, AttachStdout: true}, &output)
	return output.String(), err
}

// RunHook runs a hook in the container of a process, and returns both of its output streams and its exit code. If the
// container is paused, the hook starts when it resumes.
func (d *docker) RunHook(ctx context.Context, id string, hook project.Hook) (output string, code int, err error) {
	options := client.ExecCreateOptions{Cmd: hook.Command, User: hook.User, WorkingDir: hook.WorkingDir, AttachStdout: true, AttachStderr: true}
	for name, value := range hook.Env {
		options.Env = append(options.Env, name+"="+value)
	}

	for {
		output, ended, err := d.runLogged(ctx, id, options)
		hasStarted := ended.PID != 0 || err != nil && output != ""
		if hasStarted || !d.awaitResume(ctx, id) {
			return output, ended.ExitCode, err
		}
	}
}

func (d *docker) runLogged(ctx context.Context, id string, options client.ExecCreateOptions) (string, client.ExecInspectResult, error) {
	var log nodelog.Log // its size is limited
	execID, err := d.runExec(ctx, id, options, &log)
	var text strings.Builder
	_ = log.CopyTo(&text, 0, nodelog.Kept) // a builder never fails
	if err != nil {
		return text.String(), client.ExecInspectResult{}, err
	}
	ended, err := d.conn.docker.ExecInspect(ctx, execID, client.ExecInspectOptions{})
	return text.String(), ended, err
}

// awaitResume reports whether a container was paused, and runs again. The engine refuses to execute anything in a paused one.
func (d *docker) awaitResume(ctx context.Context, id string) (hasResumed bool) {
	const pollInterval = 200 * time.Millisecond
	for wasPaused := false; ; wasPaused = true {
		now, err := d.State(ctx, id)
		if err != nil || !now.Paused {
			return err == nil && wasPaused && now.Running
		}
		harness.Wait(ctx, pollInterval)
	}
}

// KillCommands uses a helper container, because the image may have no shell.
func (d *docker) KillCommands(ctx context.Context, node, id string) error {
	helper, err := d.surveyorOf(ctx, node, id)
	if err != nil {
		return err
	}
	defer d.dismissSurveyor(ctx, helper)
	output, code, err := d.RunHook(ctx, helper, project.Hook{Command: []string{nodemain.ContainerPath, "node", server.KillCommandsService}})
	if err == nil && code != 0 {
		return errors.New(strings.TrimSpace(output))
	}
	return err
}

func (d *docker) runExec(ctx context.Context, id string, options client.ExecCreateOptions, output io.Writer) (execID string, err error) {
	made, err := d.conn.docker.ExecCreate(ctx, id, options)
	if err != nil {
		return "", err
	}
	running, err := d.conn.docker.ExecAttach(ctx, made.ID, client.ExecAttachOptions{})
	if err != nil {
		return "", err
	}
	defer running.Close()
	defer context.AfterFunc(ctx, running.Close)()
	_, err = stdcopy.StdCopy(output, output, running.Reader)
	return made.ID, err
}
