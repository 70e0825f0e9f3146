package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kballard/go-shellquote"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/native/hub"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/internal/placeholder"
	"github.com/capsize-dev/capsize/targets/program/spawner"
)

// The processes of a node.
const (
	serverProcess = "server"
	clientProcess = "client"
)

// portTimeout is how long a server may be idle with only other ports open, unless the plan has a start timeout.
const portTimeout = 5 * time.Second

// prepared runs the script in its first argument if the disk is new, and then the others as a command. A script that
// was cut short begins again. What it wrote is synced; /tmp is emptied together with the disk, but forgets nothing.
const prepared = `if [ ! -e /tmp/.capsize-prepared ]; then
	find /data -mindepth 1 -delete && { [ ! -d ` + configCopies + ` ] || cp -R ` + configCopies + `/. /data; } &&
	sh -ec "$0" && find /data -type f -exec sync {} + && : >/tmp/.capsize-prepared || exit
fi
exec "$@"`

// preparing returns the words that precede the server's command if the plan has an "empty" script.
func preparing(script string) []string { return []string{"/bin/sh", "-c", prepared, script} }

// spec describes the nodes. builtClient is the executable of a client that is not among the host's programs, or "".
func (t *target) spec(files named, env harness.Env, builtClient string) nodes.Spec {
	protocol := t.protocol
	if len(t.plan.Client) > 0 {
		protocol = t.lines(env.Event)
	}
	access := t.access()
	spec := protocol.Spec(access)
	spec.Data = hub.Data
	spec.DataPlaceholder = "{data}"
	spec.TLS = t.tls
	if access.Port != 0 { // a role that does not speak may have none
		spec.Ports = append([]int{access.Port}, spec.Ports...)
	}
	// A user's client may connect anywhere, and an image or the script "empty" may first run the server on loopback.
	if access.Port != 0 && len(t.plan.Client) == 0 && t.plan.Empty == "" && !t.isImage() {
		spec.PortTimeout = cmp.Or(t.plan.StartTimeout, portTimeout)
	}
	spec.Shown, spec.Redact = files.files, t.secrets.RedactLog
	spec.Processes = func(m nodes.Member) []nodes.Process { return t.processes(m, files, builtClient) }

	t.addStatusQueries(&spec, func(ctx context.Context, n *nodes.Node, script string) (string, error) {
		of := placeholder.Values{Member: n.Member(), Here: t.here}
		return n.Shell(ctx, of.Fill(script), t.environment(of, files))
	})
	if t.joins() {
		spec.Admit = t.admit(spec)
	}

	makeTables := spec.Form
	spec.Form = func(ctx context.Context, c *nodes.Cluster) error {
		if err := t.formByRequests(ctx, c); err != nil {
			return err
		}
		if t.formedScript() != "" {
			of := placeholder.Values{Member: c.Members()[0].Member(), Here: t.here}
			script := nodes.Process{Command: []string{"/bin/sh", "-ec", of.Fill(t.plan.Formed)}, Env: t.environment(of, files)}
			if err := t.form(ctx, c, script); err != nil {
				return err
			}
		}
		if makeTables == nil {
			return nil
		}
		return makeTables(ctx, c)
	}
	return spec
}

// formByRequests checks the gRPC templates, and sends the requests of "formed".
func (t *target) formByRequests(ctx context.Context, c *nodes.Cluster) error {
	if slices.ContainsFunc(t.allTemplates(), isGRPC) {
		if err := c.Members()[0].Until(ctx, t.checkMethods); err != nil {
			return err
		}
	}
	if t.setup == nil {
		return nil
	}

	for _, n := range c.Members() {
		if err := n.Until(ctx, listens); err != nil {
			return err
		}
	}
	return t.setUp(ctx, c)
}

// processes returns the server of a node, and the spawner of a user's clients. builtClient is "" unless capsize has built them.
func (t *target) processes(m nodes.Member, files named, builtClient string) []nodes.Process {
	of := placeholder.Values{Member: m, Here: t.here}
	server := nodes.Process{
		Name: serverProcess, Command: of.FillCommand(t.plan.Run), Env: t.environment(of, files), Files: t.config(of),
		StopSignal: t.stopSignal, Wrapper: t.wrapper(m),
	}
	if t.plan.Empty != "" {
		prepare := preparing(of.Fill(t.plan.Empty))
		server.Command = slices.Concat(prepare, server.Command)
		server.Initialize = append(prepare, "true")
	}
	if len(t.plan.Client) == 0 {
		return []nodes.Process{server}
	}

	command := append(of.FillCommand(t.plan.Client), fmt.Sprint(m.Name, ":", t.access().Port))
	client := nodes.SandboxProcess(clientProcess, spawner.Service, command...)
	if builtClient != "" {
		client.Executable = builtClient
		client.Wrapper = []string{spawner.Service}
		client.Command = command
	}
	client.Env = t.environment(of, files)
	return []nodes.Process{server, client}
}

// environment returns the variables of every process on a node.
func (t *target) environment(of placeholder.Values, files named) map[string]string {
	env := map[string]string{"PATH": files.path, "HOME": hub.Data}
	maps.Copy(env, files.env)
	if t.isImage() {
		clear(env) // the image has its own
	}
	for _, variable := range t.plan.Env {
		name, value, _ := strings.Cut(variable, "=")
		env[name] = of.Fill(value)
	}
	return env
}

// formPace is the pause before a command that is to form the cluster is tried again.
const formPace = 250 * time.Millisecond

// formedError means that the plan's "formed" script exited with an error.
type formedError struct{ error }

func (e formedError) Unwrap() error { return e.error }

// form runs a command on the first node when all servers listen, and again until it succeeds or a program of it cannot be run.
func (t *target) form(ctx context.Context, c *nodes.Cluster, command nodes.Process) error {
	var failed error
	for ctx.Err() == nil {
		for _, n := range c.Members() {
			if err := n.Until(ctx, listens); err != nil {
				return cmp.Or(failed, err)
			}
		}
		err := t.runFormed(ctx, c.Members()[0], command)
		if err == nil || errors.As(err, new(advice.Error)) { // such as an image without a shell, which no retry cures
			return err
		}

		exit, exited := errors.AsType[nodes.CommandError](err)
		err = fmt.Errorf(`the "formed" script failed: %w`, err)
		if exited {
			failed = formedError{err}
		}
		failed = cmp.Or(failed, err) // an attempt that was cut short says less than an earlier one
		if exit.Code == exitNotFound || exit.Code == exitNotExecutable {
			return failed
		}
		harness.Wait(ctx, formPace)
	}
	return cmp.Or(failed, ctx.Err())
}

// runFormed runs the command once. With an image, it runs inside the server's container, which has the image's programs.
func (t *target) runFormed(ctx context.Context, n *nodes.Node, command nodes.Process) error {
	if t.plan.Image == "" {
		return n.Run(ctx, command)
	}
	_, err := n.Shell(ctx, shellquote.Join(command.Command...), nil)
	return err
}

func listens(ctx context.Context, n *nodes.Node) error {
	conn, err := n.DialPort(ctx, n.Cluster().Ports()[0])
	if err != nil {
		return err
	}
	return conn.Close()
}
