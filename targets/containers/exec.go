package containers

import (
	"context"
	"io"
	"strings"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/deploy/project"
	"github.com/capsize-dev/capsize/internal/logs/nodelog"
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

// RunHook runs a hook in the container of a process, and returns both of its output streams and its exit code.
func (d *docker) RunHook(ctx context.Context, id string, hook project.Hook) (output string, code int, err error) {
	options := client.ExecCreateOptions{Cmd: hook.Command, User: hook.User, WorkingDir: hook.WorkingDir, AttachStdout: true, AttachStderr: true}
	for name, value := range hook.Env {
		options.Env = append(options.Env, name+"="+value)
	}

	var log nodelog.Log // its size is limited
	execID, err := d.runExec(ctx, id, options, &log)
	var text strings.Builder
	_ = log.CopyTo(&text, 0, nodelog.Kept) // a builder never fails
	if err != nil {
		return text.String(), 0, err
	}
	ended, err := d.conn.docker.ExecInspect(ctx, execID, client.ExecInspectOptions{})
	return text.String(), ended.ExitCode, err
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
