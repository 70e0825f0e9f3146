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
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/clients"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/spawner"
	"github.com/capsize-dev/capsize/targets/nodes"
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

// spec describes the nodes.
func (t *target) spec(files named, env harness.Env) nodes.Spec {
	spec := t.specWith(t.server, files, env)
	spec.Data = hub.Data
	spec.DataPlaceholder = "{data}"
	// A user's client may connect anywhere, and an image or the script "empty" may first run the server on loopback.
	if t.clients.Access().Port != 0 && len(t.plan.Client) == 0 && t.plan.Empty == "" && !t.isImage() {
		spec.PortTimeout = cmp.Or(t.plan.StartTimeout, portTimeout)
	}
	return spec
}

// server returns the process that runs the plan's command on a node.
func (t *target) server(m nodes.Member, files named) nodes.Process {
	of := t.on(m)
	server := nodes.Process{
		Name: serverProcess, Command: of.FillCommand(t.plan.Run), Env: t.environment(of, files), Files: t.config(of),
		StopSignal: t.stopSignal, Wrapper: t.wrapper(m),
	}
	if t.plan.Empty != "" {
		prepare := preparing(of.Fill(t.plan.Empty))
		server.Command = slices.Concat(prepare, server.Command)
		server.Initialize = append(prepare, "true")
	}
	return server
}

// executableOf returns the path of a server's program on this machine, or "" if it has none.
func (t *target) executableOf(server nodes.Process) string {
	if server.Executable != "" || t.isImage() {
		return server.Executable
	}
	if t.plan.Empty != "" {
		return server.Command[len(preparing(""))]
	}
	return server.Command[0]
}

// specWith describes nodes that run a server, and the spawner of a user's clients if the plan has those.
func (np *nodePlan) specWith(server func(nodes.Member, named) nodes.Process, files named, env harness.Env) nodes.Spec {
	client := env.Servers[record.BuiltClient("")]
	if client.Supervision != nil && np.hasImages() {
		files.files = append(files.files, client.Supervision.Program)
	}

	spec := np.clients.Spec(clients.Cluster{
		Joins: np.joins(), Event: env.Event,
		RunFormed: func(ctx context.Context, c *nodes.Cluster) error { return np.form(ctx, c, files, progressOf(env)) },
		Shell: func(ctx context.Context, n *nodes.Node, script string) (string, error) {
			of := np.on(n.Member())
			return n.Shell(ctx, of.Fill(script), np.environment(of, files))
		},
	})
	spec.Shown = files.files
	spec.Redact = np.secrets.RedactLog
	if np.usesAddresses() {
		spec.CannotMove = configuredByAddress
	}
	spec.Processes = func(m nodes.Member) []nodes.Process {
		if len(np.plan.Client) == 0 {
			return []nodes.Process{server(m, files)}
		}
		return []nodes.Process{server(m, files), np.spawner(m, files, client)}
	}
	return spec
}

// configuredByAddress is nodes.Spec.CannotMove for a plan that has {ip}.
const configuredByAddress = "the plan configures the nodes by address, with {ip}; use {name} instead"

func (np *nodePlan) usesAddresses() bool {
	return strings.Contains(strings.Join(append(np.texts(), np.plan.Formed), " "), "{ip}")
}

// spawner returns the process that starts a user's clients. built is the result of the client's build, if it needed one.
func (np *nodePlan) spawner(m nodes.Member, files named, built harness.Executable) nodes.Process {
	of := np.on(m)
	words, executable := commandFor(np.plan.Client, built)
	command := append(of.FillCommand(words), fmt.Sprint(m.Name, ":", np.clients.Access().Port))
	client := nodes.SandboxProcess(clientProcess, spawner.Service, command...)
	if executable != "" {
		client.Executable = executable
		client.Wrapper = []string{spawner.Service}
		client.Command = command
	}
	client.Env = np.environment(of, files)
	return client
}

// environment returns the variables of every process on a node.
func (np *nodePlan) environment(of placeholder.Values, files named) map[string]string {
	env := map[string]string{"PATH": files.path, "HOME": hub.Data}
	maps.Copy(env, files.env)
	if np.hasImages() {
		clear(env) // the image has its own
	}
	for _, variable := range np.plan.Env {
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

// form runs the "formed" script on the first node when all servers listen, and again until it succeeds or a program of it cannot be run.
func (np *nodePlan) form(ctx context.Context, c *nodes.Cluster, files named, progress func(string)) error {
	of := np.on(c.Members()[0].Member())
	command := nodes.Process{Command: []string{"/bin/sh", "-ec", of.Fill(np.plan.Formed)}, Env: np.environment(of, files)}

	var failed error
	for ctx.Err() == nil {
		for _, n := range c.Members() {
			if err := n.Until(ctx, clients.Listens); err != nil {
				return cmp.Or(failed, err)
			}
		}
		err := np.runFormed(ctx, c.Members()[0], command)
		if err == nil || errors.As(err, new(advice.Error)) { // such as an image without a shell, which no retry cures
			return err
		}

		exit, exited := errors.AsType[nodes.CommandError](err)
		err = fmt.Errorf(`the "formed" script failed: %w`, err)
		if exited {
			failed = formedError{err}
			progress(fmt.Sprintf(`repeating the "formed" script, which exits with code %d`, exit.Code))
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
func (np *nodePlan) runFormed(ctx context.Context, n *nodes.Node, command nodes.Process) error {
	if !np.hasImages() {
		return n.Run(ctx, command)
	}
	_, err := n.Shell(ctx, shellquote.Join(command.Command...), nil)
	return err
}
