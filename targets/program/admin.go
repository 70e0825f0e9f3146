package program

import (
	"context"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/faultname"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// adminCommand is an entry of the plan's "admin". Like "ready", it is a request template or a shell script.
type adminCommand struct {
	name string
	statusQuery
}

// readAdmin parses the plan's "admin". The protocol must have been chosen.
func (t *target) readAdmin() error {
	for _, entry := range t.plan.Admin {
		name, text, _ := strings.Cut(entry, "=")
		if strings.TrimSpace(text) == "" {
			return advice.Refuse("invalid admin command %q: expected NAME=REQUEST", entry).
				Tryf("write it like %s", remedy.Set("admin", "compact=POST /compact"))
		}
		if err := faultname.CheckCommand(name); err != nil {
			return advice.Refuse("%s: %v", t.option("admin"), err).Try("use a name such as compact or step-down")
		}
		if slices.ContainsFunc(t.admin, func(c adminCommand) bool { return c.name == name }) {
			return advice.Refuse("the admin command %s is defined twice", name).Try("remove or rename one of them")
		}

		query, err := t.parseStatusQuery("the admin command "+name, text)
		if err != nil {
			return err
		}
		query.key = "admin"
		if query.template != nil {
			query.template.intent = hasEffect
		}
		t.admin = append(t.admin, adminCommand{name, query})
	}
	return nil
}

// queries returns all that capsize asks a node beside the workload's calls.
func (t *target) queries() []statusQuery {
	all := []statusQuery{t.ready, t.leader}
	for _, c := range t.admin {
		all = append(all, c.statusQuery)
	}
	return all
}

// adminCommands returns the plan's commands, followed by those of the protocol that they do not replace.
func (t *target) adminCommands(builtIn []nodes.AdminCommand, run scriptRunner) []nodes.AdminCommand {
	var all []nodes.AdminCommand
	for _, c := range t.admin {
		all = append(all, nodes.AdminCommand{
			Name:     c.name,
			Discards: true, // capsize does not know what the command does
			Run: func(ctx context.Context, n *nodes.Node) (did string, err error) {
				if c.template != nil {
					did, err = c.template.ask(ctx, n)
				} else {
					did, err = run(ctx, n, c.script)
				}
				// The report shortens the response, after which a secret in it could no longer be recognized.
				return t.secrets.Redact(did), t.secrets.Error(err)
			},
		})
	}

	for _, command := range builtIn {
		if !slices.ContainsFunc(t.admin, func(c adminCommand) bool { return c.name == command.Name }) {
			all = append(all, command)
		}
	}
	return all
}

// adminNames returns the names of the commands that the nodes will have.
func (t *target) adminNames() []string {
	var builtIn []nodes.AdminCommand
	if t.protocol.Spec != nil { // that of Maelstrom nodes exists only during a run
		builtIn = t.protocol.Spec(t.access()).Admin
	}
	return nodes.Spec{Admin: t.adminCommands(builtIn, nil)}.AdminCommands()
}
