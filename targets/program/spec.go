package program

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/native/hub"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/spawner"
)

// The processes of a node.
const (
	serverProcess = "server"
	clientProcess = "client"
)

// prepared runs the script in its first argument if the disk is new, and then the others as a command. A script that
// was cut short begins again. What it wrote is synced; /tmp is emptied together with the disk, but forgets nothing.
const prepared = `if [ ! -e /tmp/.capsize-prepared ]; then
	find /data -mindepth 1 -delete && sh -ec "$0" && find /data -type f -exec sync {} + && : >/tmp/.capsize-prepared || exit
fi
exec "$@"`

// spec describes the nodes. report, which may be nil, is told when a user's client breaks its protocol.
func (t *target) spec(files named, report func(harness.Event)) nodes.Spec {
	protocol := t.protocol
	if len(t.plan.Client) > 0 {
		protocol = t.lines(report)
	}
	access := t.access()
	spec := protocol.Spec(access)
	spec.Ports, spec.Data = append([]int{access.Port}, spec.Ports...), hub.Data
	spec.Shown, spec.Redact = files.files, t.secrets.RedactLog
	complete := func(m nodes.Member, p nodes.Process) nodes.Process {
		of := placeholders{m, t.here}
		p.Command, p.Env = of.fillAll(p.Command), map[string]string{"PATH": files.path, "HOME": hub.Data}
		for _, variable := range t.plan.Env {
			name, value, _ := strings.Cut(variable, "=")
			p.Env[name] = of.fill(value)
		}
		return p
	}
	spec.Processes = func(m nodes.Member) []nodes.Process {
		server := nodes.Process{Name: serverProcess, Command: t.plan.Run, StopSignal: t.stopSignal, Wrapper: t.wrapper(m)}
		if t.plan.Empty != "" {
			server.Command = slices.Concat([]string{"/bin/sh", "-c", prepared, t.plan.Empty}, t.plan.Run)
		}
		all := []nodes.Process{complete(m, server)}
		if len(t.plan.Client) > 0 {
			command := slices.Concat(t.plan.Client, []string{fmt.Sprint(m.Name, ":", access.Port)})
			all = append(all, complete(m, nodes.SandboxProcess(clientProcess, spawner.Service, command...)))
		}
		return all
	}
	makeTables := spec.Form
	spec.Form = func(ctx context.Context, c *nodes.Cluster) error {
		if t.plan.Formed != "" {
			first := nodes.Member{Name: "n1", Names: nodes.Names(len(c.Members()))}
			if err := form(ctx, c, complete(first, nodes.Process{Command: []string{"/bin/sh", "-ec", t.plan.Formed}})); err != nil {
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

// formPace is the pause before a command that is to form the cluster is tried again.
const formPace = 250 * time.Millisecond

// form runs a command on the first node when all servers listen, and again until it succeeds.
func form(ctx context.Context, c *nodes.Cluster, command nodes.Process) error {
	var failed error
	for ctx.Err() == nil {
		for _, n := range c.Members() {
			if err := n.Until(ctx, listens); err != nil {
				return cmp.Or(failed, err)
			}
		}
		err := c.Members()[0].Run(ctx, command)
		if err == nil {
			return nil
		}
		if failed == nil || ctx.Err() == nil {
			failed = fmt.Errorf(`the "formed" script failed: %w`, err)
		}
		harness.Wait(ctx, formPace)
	}
	return cmp.Or(failed, ctx.Err())
}

func listens(ctx context.Context, n *nodes.Node) error {
	conn, err := n.DialPort(ctx, n.Cluster().Ports()[0])
	if err != nil {
		return err
	}
	return conn.Close()
}
