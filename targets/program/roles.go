package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/datastore/wire"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// roleSet is the target of a plan with roles.
type roleSet struct {
	plan    plans.Plan
	roles   []role
	speaker *target // the program of the role that speaks
	// speakerNodes is the size of that role, unless Plan.Nodes overrides it.
	speakerNodes int

	variables []string // whose values are secrets, in any role
	secrets   *secret.Redactor
}

func newRoleSet(p plans.Plan) (harness.Target, error) {
	if err := checkRoles(p); err != nil {
		return nil, err
	}

	s := &roleSet{plan: p}
	layout, err := s.layout()
	if err != nil {
		return nil, err
	}
	if s.roles, err = readRoles(p, layout); err != nil {
		return nil, err
	}

	for _, r := range s.roles {
		s.variables = append(s.variables, secret.Names(strings.Join(r.plan.Env, "\n"))...)
		if r.program != nil {
			s.variables = append(s.variables, r.program.variables...)
		}
		if r.ServesClients {
			s.speaker = r.program
		}
	}

	// A server may repeat a secret that another role has sent it.
	s.secrets = secret.New(s.variables...)
	for _, r := range s.roles {
		if r.program != nil {
			r.program.setSecrets(s.secrets)
		}
	}
	return s, nil
}

// checkRoles checks what concerns the plan as a whole.
func checkRoles(p plans.Plan) error {
	var speaking []string
	for _, r := range p.Roles {
		if err := plans.CheckRoleName(r.Name); err != nil {
			return err
		}
		if r.Speaks() {
			speaking = append(speaking, r.Name)
		}
	}

	switch extra := keysExcept(p, sharedKeys); {
	case len(extra) > 0:
		return advice.Refuse("a plan with roles cannot have %q at its top level or on the command line", extra[0]).
			Try("move it into the role that it describes")
	case len(speaking) == 0:
		return advice.Refuse("no role speaks, so the clients have no server to connect to").
			Try("add speaks: PROTOCOL, calls: or client: to the role that clients use")
	case len(speaking) > 1:
		return advice.Refuse("the roles %s and %s both speak, but clients can connect to only one role", speaking[0], speaking[1]).
			Try(`keep "speaks", "calls" and "client" in one role, and give the others a "port" or "ready"`)
	case p.Nodes < 0:
		return advice.Refuse("invalid node count %d: a role needs at least 1 node", p.Nodes)
	}
	return nil
}

// maxRoleNodes keeps an absurd size from using up the memory. Package plans has a lower limit for the whole cluster.
const maxRoleNodes = 1000

// layout decides the nodes of each role, and checks that the roles can run together. It needs a draft of the roles, with one node each
// and in no particular runtime, because their defaults follow from their commands.
func (s *roleSet) layout() (harness.Roles, error) {
	var layout harness.Roles
	for _, r := range s.plan.Roles {
		layout = append(layout, harness.Role{Name: r.Name, Nodes: []string{r.Name}, ServesClients: r.Speaks()})
	}
	anywhere := s.plan
	anywhere.Runtime = ""
	draft, err := readRoles(anywhere, layout)
	if err != nil {
		return nil, err
	}

	for i, r := range draft {
		count := cmp.Or(s.plan.Roles[i].Plan.Nodes, r.defaultNodes())
		if r.ServesClients {
			s.speakerNodes = count
			count = cmp.Or(s.plan.Nodes, count)
		}
		if count > maxRoleNodes {
			return nil, advice.Refuse("role %s: too many nodes (%d)", r.Name, count).Try("use fewer nodes, such as 5")
		}
		layout[i].Nodes = nodes.RoleNodes(r.Name, count)
	}
	return layout, cmp.Or(checkNodeNames(layout), checkRuntimeOf(draft, s.plan.Runtime))
}

func readRoles(p plans.Plan, layout harness.Roles) ([]role, error) {
	roles := make([]role, len(p.Roles))
	for i, given := range p.Roles {
		var err error
		if roles[i], err = newRole(p, given, layout); err != nil {
			return nil, fmt.Errorf("role %s: %w", given.Name, err)
		}
	}
	return roles, nil
}

// Name returns the target of the plan, or else the name of the program that speaks.
func (s *roleSet) Name() string { return cmp.Or(s.plan.Target, s.speaker.Name()) }

// SecretVariables returns the environment variables whose values a run must keep out of its output.
func (s *roleSet) SecretVariables() []string { return s.variables }

// About describes the role that speaks, with the runtimes, settings and timing that the other roles need.
func (s *roleSet) About() harness.About {
	about := s.speaker.About()
	about.Summary = "your own servers, in " + prose.Counted(len(s.roles), "role")
	about.Runtimes = runtimesOf(s.roles)
	about.Failover = s.plan.Failover
	about.Startup = max(about.Startup, s.plan.Startup)
	about.Invariants = s.speaker.invariants(s.plan.Checks)
	about.Settings = nil
	about.AdminCommands = nil
	about.Upgrades = nil
	about.LabelMessages = nil
	about.Recommended.Nodes = s.speakerNodes
	if len(s.roles) > 1 {
		about.Recommended.Nemesis = "" // even a single node that speaks has a network to lose
	}

	var commands []string
	for i, r := range s.roles {
		given := s.plan.Roles[i].Plan
		commands = append(commands, r.Name+": "+strings.TrimSpace(given.Target+" "+commandOf(given)))
		about.Roles = append(about.Roles, r.Role)

		own := harness.AboutOf(r.target())
		about.Failover = max(about.Failover, own.Failover)
		about.Startup = max(about.Startup, own.Startup)
		addCapabilities(&about, r.Name, own)
		about.LabelMessages = combineLabelers(about.LabelMessages, own.LabelMessages)

		// The default faults would heal before the datastore fails over.
		if slow, usual := own.Recommended, &about.Recommended; len(r.Nodes) > 1 && slow.Duration > usual.Duration {
			usual.Duration = slow.Duration
			usual.Interval = slow.Interval
			usual.TimeLimit = slow.TimeLimit
			usual.Nemesis = "partition:" + r.Name
			if r.HasLeader {
				usual.Nemesis += ".leader"
			}
		}
	}
	about.Command = strings.Join(commands, "; ")
	return about
}

// addCapabilities adds the settings, the admin commands and the upgrade of a role to the description of the whole cluster.
func addCapabilities(whole *harness.About, role string, own harness.About) {
	for _, setting := range own.Settings {
		if !slices.ContainsFunc(whole.Settings, func(other harness.Setting) bool { return other.Name == setting.Name }) {
			whole.Settings = append(whole.Settings, setting)
		}
	}
	for _, command := range own.AdminCommands {
		if !slices.Contains(whole.AdminCommands, command) {
			whole.AdminCommands = append(whole.AdminCommands, command)
		}
	}
	for _, upgrade := range own.Upgrades {
		upgrade.Role = role
		whole.Upgrades = append(whole.Upgrades, upgrade)
	}
}

// combineLabelers returns a value for [harness.About].LabelMessages that tries two others, of which either may be nil. A connection does not
// say which role it belongs to, but each labeler recognizes only its own protocol.
func combineLabelers(first, second func() harness.MessageLabeler) func() harness.MessageLabeler {
	switch {
	case first == nil:
		return second
	case second == nil:
		return first
	}
	return func() harness.MessageLabeler { return wire.FirstOf(first(), second()) }
}

// Build compiles the server of each role that needs it.
func (s *roleSet) Build(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) {
	var names []string
	var targets []harness.Target
	for _, r := range s.roles {
		names = append(names, r.Name)
		if r.program == nil && r.plan.Image != "" {
			targets = append(targets, withImage{r.server, r.plan.Image})
		} else {
			targets = append(targets, r.target())
		}
	}
	return buildRoles(ctx, cmp.Or(runtime, runtimesOf(s.roles)[0]), progress, names, targets)
}

// Start starts the roles one after another, and returns when all of them are ready. The plan, and not env, gives their sizes.
func (s *roleSet) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	env.Runtime = cmp.Or(env.Runtime, runtimesOf(s.roles)[0])
	host, env := hostFor(env)

	roles := make([]nodes.Role, len(s.roles))
	for i, r := range s.roles {
		var err error
		if roles[i], err = r.nodesRole(env); err != nil {
			return nil, s.secrets.Error(nodes.RoleError{Role: r.Name, Err: err})
		}
		roles[i].Spec.Redact = s.secrets.RedactLog
		if slices.ContainsFunc(s.roles, func(r role) bool { return r.usesAddresses }) {
			roles[i].Spec.CannotMove = configuredByAddress
		}
	}

	cluster, err := nodes.StartRoles(ctx, host, env, roles)
	if err != nil {
		return nil, s.secrets.Error(s.explain(err))
	}
	s.reportTwins(ctx, cluster, env.Event)
	return cluster, nil
}

// explain adds advice to the error of a role that did not start.
func (s *roleSet) explain(err error) error {
	var failed nodes.RoleError
	if !errors.As(err, &failed) || errors.As(err, new(advice.Error)) {
		return err
	}

	i := slices.IndexFunc(s.roles, func(r role) bool { return r.Name == failed.Role })
	r := s.roles[i]
	for _, later := range s.roles[i+1:] {
		if r.plan.Image != "" && later.plan.Image == r.plan.Image && project.Stem(later.Name) == project.Stem(r.Name) {
			return advice.Error{
				Err: err, Why: fmt.Sprintf("%s may be waiting for %s, which starts only when %[1]s is ready", r.Name, later.Name),
				Do: `replace the roles with "compose: FILE", or make those roles one role with several nodes`,
			}
		}
		if slices.Contains(r.uses, later.Name) && !slices.Contains(later.uses, r.Name) {
			return advice.Error{
				Err: err, Why: fmt.Sprintf("%s uses %s, which starts only when %[1]s is ready", r.Name, later.Name),
				Do: fmt.Sprintf("move the role %s above the role %s in the plan", later.Name, r.Name),
			}
		}
	}
	if r.program == nil {
		return err
	}
	if slices.ContainsFunc(r.program.serverTexts(), addressOfN1.MatchString) && !slices.Contains(s.About().Roles.Nodes(), "n1") {
		return advice.Error{Err: err, Why: "nodes are named after their roles, so there is no node n1", Do: "replace n1 with " + r.Nodes[0]}
	}
	return r.program.explain(err, len(r.Nodes))
}

// addressOfN1 matches the address of the first node as it is written in a plan without roles.
var addressOfN1 = regexp.MustCompile(`(^|[^\w./-]|//)n1:\d`)

// TestRedirects is [target.TestRedirects] for the role that speaks.
func (s *roleSet) TestRedirects(ctx context.Context, test harness.Test, serving []harness.Node) (hasLearned bool) {
	return s.speaker != nil && s.speaker.TestRedirects(ctx, test, serving)
}
