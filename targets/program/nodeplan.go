package program

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/compose/checks"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/spawner"
	"github.com/capsize-dev/capsize/internal/runtimes/gobuild"
	"github.com/capsize-dev/capsize/internal/simulation/lockstep"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/internal/text/shell"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// nodePlan is what a plan says about its nodes apart from how their servers start: the clients, a user's client program, the scripts and
// the configuration files. A [target] adds a command or an image to it, and a [composeTarget] adds a project.
type nodePlan struct {
	plan         plans.Plan
	role         harness.Role // the zero value in a plan without roles
	here         string
	clients      *clients.Clients
	clientSource *gobuild.Request // of a client whose command is "go run"; nil for any other
	promises     []harness.Guarantee
	stopSignal   string
	variables    []string // whose values are secrets
	secrets      *secret.Redactor
}

// newNodePlan checks a plan, or the plan of one role. config needs only the fields that depend on the kind of target.
func newNodePlan(p plans.Plan, role harness.Role, config clients.Config) (np nodePlan, err error) {
	if p.Port < 0 || p.Port > math.MaxUint16 || p.Port >= hub.AgentPort && p.Port <= spawner.Port {
		return np, advice.Refuse("invalid server port %d", p.Port).
			Try(fmt.Sprintf("use a port up to %d, except %d to %d, which capsize reserves", math.MaxUint16, hub.AgentPort, spawner.Port))
	}
	np = nodePlan{plan: p, role: role}
	if np.stopSignal, err = stopSignalOf(p); err != nil {
		return np, err
	}
	if np.here, err = os.Getwd(); err != nil {
		return np, err
	}

	np.variables = slices.Concat(secret.Names(append(np.commandTexts(), p.Files...)...), secret.NamesInEnv(p.Env), clients.SecretVariables(p))
	secrets := secret.New(np.variables...)
	if err := cmp.Or(np.readPromises(), np.checkMaelstrom(), np.readClients(config)); err != nil {
		return np, secrets.Error(err)
	}
	np.setSecrets(secrets)

	text := strings.Join(append(np.commandTexts(), np.clients.FormedScript(), p.Login), "\n")
	np.clientSource, err = np.takeGoRun(&np.plan.Client, clientProcess)
	return np, secrets.Error(cmp.Or(placeholder.Check(text), err, np.checkConfig()))
}

func (np *nodePlan) readClients(config clients.Config) (err error) {
	config.Datastores = builtin.Protocols()
	config.First = np.first()
	config.Option = np.option
	if np.role.Name != "" && !np.role.ServesClients {
		config.Silent = new(silent(np.plan.Runtime))
	}
	if np.clients, err = clients.New(np.plan, config); err != nil {
		return err
	}
	if len(np.plan.Calls) > 0 { // which may imply the protocol
		np.plan.Speaks = np.clients.Protocol().Name
	}
	return nil
}

// setSecrets replaces the redactor of the nodes' logs, of errors and of responses.
func (np *nodePlan) setSecrets(secrets *secret.Redactor) {
	np.secrets = secrets
	np.clients.Secrets = secrets
}

// about returns the parts of a target's description that do not depend on its servers.
func (np *nodePlan) about(runtimes []string) harness.About {
	about := np.clients.About()
	about.Promises = np.promises
	about.Runtimes = runtimes
	var spec nodes.Spec
	np.clients.AddMembership(&spec, nil)
	about.Prototype = spec.Prototype
	if np.plan.Rejoins {
		about.SurvivesDiskLoss = "the plan"
	}
	about.Failover = np.plan.Failover
	about.Startup = max(about.Startup, np.plan.Startup)
	about.Invariants = np.invariants(np.plan.Checks)
	if len(np.plan.Calls) == 0 && len(np.promises) > 0 && np.promises[0].Includes(harness.ReadUncommitted) {
		about.Recommended.Workload = "list-append"
	}
	if slices.Contains(runtimes, harness.VirtualRuntime) {
		about.Settings = lockstep.Settings
	}
	return about
}

// invariants returns some checks, whose queries have this plan's login.
func (np *nodePlan) invariants(all plans.Checks) []harness.Invariant {
	p := np.plan
	p.Checks = all
	return checks.Invariants(p, loginOf(np.clients.Access()), builtin.Protocols(),
		func(n *nodes.Node, text string) string {
			if p.IsCompose() { // whose commands have no placeholders
				return text
			}
			return np.on(n.Member()).Fill(text)
		})
}

// scripts returns the shell commands that run on the nodes beside the server.
func (np *nodePlan) scripts() []clients.Script {
	all := np.clients.Scripts()
	for _, check := range np.plan.Checks {
		if !np.plan.IsCompose() && !invariant.IsQuery(check.Text) {
			all = append(all, clients.Script{Key: "checks", Text: check.Text})
		}
	}
	return all
}

// hasImages reports whether the servers run in images, which have their own programs and environment.
func (np *nodePlan) hasImages() bool { return np.plan.Image != "" || np.plan.IsCompose() }

// argumentsWith returns the texts that may name files, as they are on each of the nodes. server has those of the server's command.
func (np *nodePlan) argumentsWith(server plans.Command, count int) (all []string) {
	client := withoutBuilt(np.plan.Client, np.clientSource)
	others := np.texts()[len(np.plan.Run)+len(np.plan.Client):]
	for _, of := range np.eachNode(count) {
		all = slices.Concat(all, of.FillCommand(server), of.FillCommand(client), of.FillAll(others))
	}
	return all
}

// on returns the placeholders of a node.
func (np *nodePlan) on(m nodes.Member) placeholder.Values {
	return placeholder.Values{Member: m, Here: np.here}
}

// first returns the placeholders for texts that are the same on every node.
func (np *nodePlan) first() placeholder.Values { return np.eachNode(1)[0] }

// eachNode returns the placeholders of the nodes in a cluster of the given size. A role has a size of its own.
func (np *nodePlan) eachNode(count int) (all []placeholder.Values) {
	names := np.role.Nodes
	if names == nil {
		names = nodes.Names(count)
	}
	for _, name := range names {
		all = append(all, np.on(nodes.Member{Name: name, Names: names}))
	}
	return all
}

// commandTexts returns the words of the commands and the other texts that the nodes start with.
func (np *nodePlan) commandTexts() []string {
	return slices.Concat(np.plan.Run, np.plan.Client, np.plan.Entrypoint, np.plan.Env, np.plan.Show, []string{np.plan.Empty})
}

// serverTexts returns all that can tell a node about itself and the others.
func (np *nodePlan) serverTexts() []string {
	return slices.Concat(np.commandTexts(), []string{np.clients.FormedScript()}, np.plan.Files)
}

// texts returns all that is expanded for a node, except templates.
func (np *nodePlan) texts() []string {
	texts := np.serverTexts()
	for _, script := range np.scripts() {
		texts = append(texts, script.Text)
	}
	return texts
}

func (np *nodePlan) readPromises() error {
	for word := range strings.FieldsSeq(strings.ReplaceAll(np.plan.Promises, ",", " ")) {
		if err := consistency.CheckGuarantee(harness.Guarantee(word)); err != nil {
			return advice.Refuse("invalid promises: %v", err).Tryf("%s", cmdline.New("list", "guarantees"))
		}
		np.promises = append(np.promises, harness.Guarantee(word))
	}
	return nil
}

// option returns how the user sets a key of the server, to a value if one is given. Flags do not reach a role.
func (np *nodePlan) option(key string, value ...string) remedy.Text {
	if np.role.Name != "" {
		return remedy.Plain(strings.TrimSpace(`the role's "` + key + `" ` + shell.Join(value)))
	}
	keys := plans.Declarations()
	at := slices.IndexFunc(keys, func(k plankey.Key) bool { return k.Name == key })
	return remedy.Textf("%s", remedy.Set(keys[at].FlagName(), value...))
}
