package clients

import (
	"context"

	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/scenario"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// parseCommand parses a template or a script that may change the system.
func (cl *Clients) parseCommand(key, text string) (query, error) {
	q, err := cl.parseQuery(key, text)
	q.intent = hasEffect
	return q, err
}

// readSteps checks the commands of the plan's scenario. Which nodes get each of them is known only during the run.
func (cl *Clients) readSteps() error {
	for _, text := range scenario.Commands(cl.plan.Scenario) {
		if cl.config.Silent != nil && template.ProtocolOf(text) != "" { // it is probably for another role
			continue
		}
		q, err := cl.parseCommand("scenario", text)
		if err != nil {
			return err
		}
		cl.actions = append(cl.actions, q)
	}
	return nil
}

// commandRunner returns nodes.Spec.RunCommand.
func (cl *Clients) commandRunner(run Shell) func(context.Context, *nodes.Node, string) (string, error) {
	return func(ctx context.Context, n *nodes.Node, text string) (string, error) {
		q, err := cl.parseCommand("scenario", text)
		if err != nil {
			return "", err
		}
		output, err := cl.ask(ctx, n, q, run)
		return output, cl.Secrets.Error(err)
	}
}
