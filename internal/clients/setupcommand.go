package clients

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/compose/checks"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// This file runs the steps of "formed" that are commands in a service.

// checkCommands refuses a command that has nowhere to run.
func (cl *Clients) checkCommands() error {
	for _, command := range cl.commands {
		switch {
		case cl.config.ServiceNode == nil:
			return advice.Refuse(`"in %s:" runs a command in a service of a Compose project, but the plan has none`, command.Service).
				Tryf("write %s as a script, which runs on the first node", cl.config.Option("formed"))
		case cl.config.ServiceNode(command.Service) == "":
			return advice.Refuse("%s has a command for %q, which the project does not start", cl.config.Option("formed"), command.Service).
				Try("correct the name of the service")
		case command.Script == "":
			return advice.Refuse(`%s has no command after "in %s:"`, cl.config.Option("formed"), command.Service).
				Try("write one such as: in " + command.Service + ": ./manage.py migrate")
		}
	}
	return nil
}

// commandsAt returns the commands that follow a number of requests.
func (cl *Clients) commandsAt(position int) []template.SetupCommand {
	return slices.DeleteFunc(slices.Clone(cl.commands), func(c template.SetupCommand) bool { return c.Position != position })
}

// FirstCommands returns the commands of "formed" that precede all of its requests.
func (cl *Clients) FirstCommands() []template.SetupCommand { return cl.commandsAt(0) }

// RunFirstCommands runs the [Clients.FirstCommands]. It does not wait for any service to listen, which may need them for that.
func (cl *Clients) RunFirstCommands(ctx context.Context, c *nodes.Cluster) error {
	return cl.runCommands(ctx, c, 0)
}

func (cl *Clients) runCommands(ctx context.Context, c *nodes.Cluster, position int) error {
	for _, command := range cl.commandsAt(position) {
		if err := cl.runCommand(ctx, c.Service(command.Service)[0], command); err != nil {
			return err
		}
	}
	return nil
}

// commandRetryInterval leaves the CPU to the services for which a command is waiting.
const commandRetryInterval = time.Second

// runCommand repeats a command until it succeeds, because what it needs may still be starting. It gives up soon after that has started.
func (cl *Clients) runCommand(ctx context.Context, n *nodes.Node, command template.SetupCommand) error {
	subject := fmt.Sprintf(`the command %q of "formed"`, nodelog.Shorten(oneLine(command.Script), 60))
	var failingSince time.Time
	for {
		failure, err := checks.RunCommand(ctx, n, cl.config.First.Fill(command.Script))
		if failure == nil && err == nil {
			return nil
		}

		seen, _ := n.Observe(ctx) // without it, the service counts as started
		isStarting := !seen.HasExited && len(seen.Ports) == 0 && len(n.Cluster().Project().Container(n.Name()).Ports) > 0
		if isStarting || failingSince.IsZero() {
			failingSince = time.Now()
		}
		isFinal := seen.HasExited || errors.As(err, new(invariant.Mistake)) || time.Since(failingSince) > setupRejectionTimeout
		if !isFinal && harness.Wait(ctx, commandRetryInterval) {
			continue
		}

		switch {
		case failure != nil:
			output := "\n    " + strings.ReplaceAll(strings.TrimSpace(failure.Output), "\n", "\n    ")
			return advice.Refuse("%s has failed in %s with exit code %d%s", subject, n.Name(), failure.ExitCode, cl.Secrets.Redact(output)).
				Try("correct the command; if it can succeed only later, let it wait in a loop")
		case seen.HasExited || seen.Restarts > 0:
			return advice.Error{Err: n.Explain(ctx, fmt.Errorf("cannot run %s in %s: %w", subject, n.Name(), err))}.Try(template.SetupBeforeStart)
		case ctx.Err() != nil:
			return fmt.Errorf("%s did not finish in %s: %w", subject, n.Name(), ctx.Err())
		}
		return advice.Refuse("cannot run %s in %s: %v", subject, n.Name(), cl.Secrets.Error(err)).Try("correct the command")
	}
}
