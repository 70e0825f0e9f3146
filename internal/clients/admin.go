package clients

import (
	"context"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// adminCommand is an entry of the plan's "admin". Like "ready", it is a request template or a shell script.
type adminCommand struct {
	name string
	query
}

// readAdmin parses the plan's "admin". The protocol must have been chosen.
func (cl *Clients) readAdmin() error {
	for _, entry := range cl.plan.Admin {
		name, text, _ := strings.Cut(entry, "=")
		if strings.TrimSpace(text) == "" {
			return advice.Refuse("invalid admin command %q: expected NAME=REQUEST", entry).
				Tryf("write it like %s", remedy.Set("admin", "compact=POST /compact"))
		}
		if err := faultname.CheckCommand(name); err != nil {
			return advice.Refuse("%s: %v", cl.config.Option("admin"), err).Try("use a name such as compact or step-down")
		}
		if slices.ContainsFunc(cl.admin, func(c adminCommand) bool { return c.name == name }) {
			return advice.Refuse("the admin command %s is defined twice", name).Try("remove or rename one of them")
		}

		q, err := cl.parseQuery("the admin command "+name, text)
		if err != nil {
			return err
		}
		q.key = "admin"
		q.intent = hasEffect
		cl.admin = append(cl.admin, adminCommand{name, q})
	}
	return nil
}

// adminCommands returns the plan's commands, followed by those of the protocol that they do not replace and that the server
// can be expected to have.
func (cl *Clients) adminCommands(builtIn []nodes.AdminCommand, run Shell) []nodes.AdminCommand {
	var all []nodes.AdminCommand
	for _, c := range cl.admin {
		all = append(all, nodes.AdminCommand{
			Name:     c.name,
			Discards: true, // capsize does not know what the command does
			Run: func(ctx context.Context, n *nodes.Node) (string, error) {
				did, err := cl.ask(ctx, n, c.query, run)
				// The report shortens the response, after which a secret in it could no longer be recognized.
				return cl.Secrets.Redact(did), cl.Secrets.Error(err)
			},
		})
	}

	if family := cl.protocol.Family; family != nil && !family.SharesAdmin && !cl.config.IsProduct {
		return all
	}
	for _, command := range builtIn {
		if !slices.ContainsFunc(cl.admin, func(c adminCommand) bool { return c.name == command.Name }) {
			all = append(all, command)
		}
	}
	return all
}
