package program

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/virtualtime"
	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/project"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/secret"
	"github.com/capsize-dev/capsize/targets/internal/inimage"
	"github.com/capsize-dev/capsize/targets/internal/product"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/internal/inspect"
	"github.com/capsize-dev/capsize/targets/program/internal/placeholder"
	"github.com/capsize-dev/capsize/targets/program/internal/serviceimage"
)

// composeProject is the Compose project of a plan. As a target, it cannot start before it has been inspected.
type composeProject struct {
	plan    plans.Plan
	loaded  *compose.Loaded
	choices inspect.Choices // the plan's
}

// composeTarget is the target of a plan that says all that an inspection would find out.
type composeTarget struct {
	composeProject
	roles   harness.Roles // of the members; clients connect to the first
	speaker *target       // describes the clients and their protocol
}

func newComposeTarget(p plans.Plan) (harness.Target, error) {
	if err := checkComposeKeys(p); err != nil {
		return nil, err
	}
	loaded, err := p.LoadCompose()
	if err != nil {
		return nil, err
	}
	if p.Runtime == harness.NativeRuntime || p.Runtime == harness.VirtualRuntime {
		if err := inimage.Check(loaded.Project, p.Runtime); err != nil {
			return nil, err
		}
	}
	if virtualtime.IsChild() { // its history must not depend on where the repository is
		loaded.MakeSourcesRelative()
	}

	c := composeProject{plan: p, loaded: loaded}
	if c.choices, err = inspect.ReadChoices(p, loaded.Project); err != nil {
		return nil, err
	}
	if !c.choices.IsComplete() || !(plans.Role{Plan: p}).Speaks() {
		return c, nil
	}

	t := &composeTarget{composeProject: c, roles: c.choices.Roles()}
	if count := len(t.roles[0].Nodes); p.Nodes != 0 && p.Nodes != count {
		return nil, advice.Refuse("the Compose project decides the number of nodes: clients connect to %d, not %d", count, p.Nodes).
			Tryf("remove %s", remedy.Set("nodes"))
	}
	if t.speaker, err = c.speakerOf(p, t.roles[0].Nodes); err != nil {
		return nil, err
	}
	t.roles[0].HasLeader = p.Leader != "" || t.speaker.protocol.Spec(t.speaker.access()).Leader != nil
	return t, nil
}

// checkComposeKeys refuses the keys that describe a server in another way.
func checkComposeKeys(p plans.Plan) error {
	others := plans.Plan{Run: p.Run, Image: p.Image, Empty: p.Empty, Show: p.Show, UpgradeTo: p.UpgradeTo, UpgradeFrom: p.UpgradeFrom}
	keys := others.KeysForRoles()
	if len(p.Roles) > 0 {
		keys = append(keys, "roles")
	}
	switch {
	case len(keys) > 0:
		return advice.Refuse("%q cannot be used with a Compose project, whose file describes the servers", keys[0]).
			Try("remove it from the plan or the command line")
	case p.Speaks == maelstromName:
		return advice.Refuse("the services of a Compose project cannot be Maelstrom nodes").Tryf("remove %s", remedy.Set("speaks"))
	}
	return nil
}

// speakerOf returns the target that describes the clients of some nodes. Its image is never started.
func (c composeProject) speakerOf(p plans.Plan, nodeNames []string) (*target, error) {
	p.Target = c.Name()
	p.Image = "compose"
	p.Env = nil // they have gone into the project
	p.Data = nil
	p.Port = cmp.Or(c.choices.Ports[nodeNames[0]], p.Port)
	speaker, err := newTarget(p, harness.Role{Nodes: nodeNames, ServesClients: true})
	if err != nil {
		return nil, err
	}
	return speaker, speaker.checkTLSServices(c.loaded.Project)
}

// Name returns the target of the plan, or else the name of the project.
func (c composeProject) Name() string {
	if !plainName.MatchString(c.loaded.Name) {
		return cmp.Or(c.plan.Target, "compose")
	}
	return cmp.Or(c.plan.Target, c.loaded.Name)
}

// About has only what does not depend on the inspection.
func (c composeProject) About() harness.About {
	files := strings.Join(c.loaded.Files, " ")
	return harness.About{Summary: "your Compose project " + files, Command: "compose: " + files, Runtimes: imageRuntimes()}
}

// Start returns an error.
func (c composeProject) Start(context.Context, harness.Env) (harness.Cluster, error) {
	return nil, errors.New("the Compose project has not been inspected: apply the result of plans.Parts.Inspect to the plan")
}

// Inspect is for plans.Parts.Inspect.
func (c composeProject) Inspect(ctx context.Context, progress func(string)) (plans.Inspection, error) {
	// What the plan says about its clients is checked before anything starts.
	draft := c.plan
	if !(plans.Role{Plan: draft}).Speaks() {
		draft.Speaks = "http"
	}
	speaker, err := c.speakerOf(draft, []string{c.loaded.Containers[0].Node})
	if err != nil {
		return plans.Inspection{}, err
	}

	// A simulation has no process in which to ask the servers, and the native runtime starts them in the same way.
	runtime := cmp.Or(c.plan.Runtime, harness.ContainerRuntime)
	if runtime == harness.VirtualRuntime {
		runtime = harness.NativeRuntime
	}
	host, _ := hostFor(harness.Env{Runtime: runtime})
	security := speaker.useTLSOf(c.loaded.Project, host)
	access := speaker.access()
	request := inspect.Request{
		Host: host, Runtime: runtime,
		Plan: c.plan, Loaded: c.loaded, Choices: c.choices, Datastores: datastoreProtocols(), TLS: speaker.tls, Progress: progress,
		Login:  product.Login{User: access.User, Password: access.Password, Database: access.Database},
		Header: speaker.headers.Fill(nil),
		Process: func(container *project.Container) nodes.Process {
			member := nodes.Member{Name: container.Node, Names: c.choices.Connect}
			return speaker.serviceProcess(container, member, slices.Contains(member.Names, member.Name))
		},
		BuiltInAPI: builtInAPI,
	}
	if (plans.Role{Plan: c.plan}).Speaks() {
		request.Speaks = speaker.plan.Speaks
	}
	found, err := inspect.Inspect(ctx, request)
	return found, secret.New(slices.Concat(speaker.variables, secret.NamesInEnv(c.plan.Env))...).Error(security.explain(err))
}

// SecretVariables returns the environment variables whose values a run must keep out of its output.
func (t *composeTarget) SecretVariables() []string {
	return slices.Concat(t.speaker.variables, secret.NamesInEnv(t.plan.Env))
}

// About describes the members, with what capsize knows about their product.
func (t *composeTarget) About() harness.About {
	about := t.speaker.About()
	own := t.composeProject.About()
	about.Summary = own.Summary
	about.Command = own.Command
	about.Roles = t.roles

	usual := &about.Recommended
	usual.Nodes = len(t.roles[0].Nodes)
	usual.Concurrency = ""
	if usual.Nodes == 1 {
		usual.Concurrency = "6"
	}
	if family := t.speaker.protocol.Family; family != nil && t.speaker.calls == nil {
		addFamily(&about, family.About)
	}
	usual.Nemesis = usualFaults(t.roles, about.ManualRecovery != "")
	return about
}

func addFamily(about *harness.About, family harness.About) {
	if about.Promises == nil {
		about.Promises = family.Promises
	}
	about.Source = family.Source
	about.Documented = family.Documented
	about.Exclusions = family.Exclusions
	if about.Recommended.Nodes > 1 { // a single server needs no quorum
		about.ManualRecovery = family.ManualRecovery
	}
	about.Failover = cmp.Or(about.Failover, family.Failover)
	about.Recommended.Workload = family.Recommended.Workload
	about.Recommended.Rate = family.Recommended.Rate
	about.Recommended.OpTimeout = cmp.Or(family.Recommended.OpTimeout, about.Recommended.OpTimeout)
}

// usualFaults includes a power loss, because a Compose file often trades durability for speed without saying so.
func usualFaults(roles harness.Roles, needsQuorumToRecover bool) string {
	served := roles[0]
	partition := "partition"
	switch {
	case len(roles.Nodes()) == 1:
		return "pause,kill,unplug"
	case len(served.Nodes) > 1 && served.HasLeader:
		partition += ":" + served.Name + ".leader-or-one"
	}
	if needsQuorumToRecover {
		return partition + ",pause,kill,unplug"
	}
	return partition + ",pause,kill,unplug:all"
}

// Build gets the images, which may take longer than the start may, and compiles a user's client.
func (t *composeTarget) Build(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) {
	runtime = cmp.Or(runtime, harness.ContainerRuntime)
	if err := checkHostFor(runtime); err != nil {
		return nil, err
	}
	servers, err := serviceimage.Prepare(ctx, t.loaded.Clone(), runtime, progress)
	if err != nil || t.speaker.clientSource == nil {
		return servers, err
	}

	client, err := t.speaker.buildClient(ctx, runtime, progress)
	all := harness.Servers{harness.BuiltClient(""): client}
	maps.Copy(all, servers)
	return all, err
}

// TestRedirects is [target.TestRedirects] for the members that serve clients.
func (t *composeTarget) TestRedirects(ctx context.Context, test harness.Test, serving []harness.Node) (hasLearned bool) {
	return t.speaker.TestRedirects(ctx, test, serving)
}

// Start starts the project as Compose would, and returns when its members serve and have shown that they form one cluster.
func (t *composeTarget) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	env.Runtime = cmp.Or(env.Runtime, harness.ContainerRuntime)
	host, env := hostFor(env)
	p := t.loaded.Clone()
	if err := setImages(ctx, p, env); err != nil {
		return nil, err
	}
	t.choices.ApplyTo(p)

	speaker := *t.speaker
	speaker.secrets = secret.New(t.SecretVariables()...)
	if family := speaker.protocol.Family; family != nil {
		speaker.knownLogin = inspect.LoginOf(p, family, t.roles[0].Nodes)
	}
	security := speaker.useTLSOf(p, host)
	roles := speaker.projectRoles(p, t.roles, env)

	cluster, err := nodes.StartRoles(ctx, host, env, roles)
	if err != nil {
		return nil, speaker.secrets.Error(speaker.explainProject(security.explain(err)))
	}
	if err := speaker.checkCluster(ctx, cluster, roles[0].Spec, progressOf(env)); err != nil {
		return nil, errors.Join(speaker.secrets.Error(err), cluster.Stop(context.WithoutCancel(ctx)))
	}
	return cluster, nil
}

func setImages(ctx context.Context, p *project.Project, env harness.Env) error {
	if env.Runtime != harness.ContainerRuntime {
		return serviceimage.Apply(p, env.Servers)
	}
	_, err := serviceimage.Prepare(ctx, p, env.Runtime, progressOf(env))
	return err
}

func progressOf(env harness.Env) func(string) {
	if env.Progress == nil {
		return func(string) {}
	}
	return env.Progress
}

// projectRoles describes all containers of a project. The target is that of the first role. Those that are left alone come last.
func (t *target) projectRoles(p *project.Project, members harness.Roles, env harness.Env) []nodes.Role {
	others := nodes.Spec{Project: p, Redact: t.secrets.RedactLog}
	others.Processes = func(m nodes.Member) []nodes.Process {
		return []nodes.Process{t.serviceProcess(p.Container(m.Name), m, false)}
	}

	roles := []nodes.Role{{Name: members[0].Name, Nodes: members[0].Nodes, Spec: t.projectSpec(p, env), ServesClients: true}}
	for _, role := range members[1:] {
		roles = append(roles, nodes.Role{Name: role.Name, Nodes: role.Nodes, Spec: others})
	}
	leftAlone := nodes.Role{Name: "(left alone)", Spec: others}
	for _, c := range p.Containers {
		if !c.IsMember {
			leftAlone.Nodes = append(leftAlone.Nodes, c.Node)
		}
	}
	if len(leftAlone.Nodes) > 0 {
		roles = append(roles, leftAlone)
	}
	return roles
}

// projectSpec describes the containers to which clients connect.
func (t *target) projectSpec(p *project.Project, env harness.Env) nodes.Spec {
	spec := t.specWithClient(named{}, env)
	spec.Project = p
	spec.Data = ""
	spec.DataPlaceholder = ""
	if family := t.protocol.Family; family != nil {
		spec.CannotWipe = family.CannotWipe
	}

	withClient := spec.Processes
	spec.Processes = func(m nodes.Member) []nodes.Process {
		all := withClient(m)
		all[0] = t.serviceProcess(p.Container(m.Name), m, true)
		return all
	}
	return spec
}

// serviceProcess returns the server of a container. The plan's keys for a server apply if clients connect to it.
func (t *target) serviceProcess(c *project.Container, m nodes.Member, servesClients bool) nodes.Process {
	server := nodes.Process{
		Name: serverProcess, Image: c.Resolved.Ref, Root: c.Resolved.Path, Env: maps.Clone(c.Env), User: c.User, StopSignal: c.StopSignal,
	}
	if !servesClients {
		return server
	}

	of := placeholder.Values{Member: m, Here: t.here}
	server.Files = t.config(of)
	if t.plan.StopSignal != "" {
		server.StopSignal = t.stopSignal
	}
	return server
}

// explainProject adds advice to the error of a project that did not start, if the servers have refused the login.
func (t *target) explainProject(err error) error {
	failure, ok := errors.AsType[interface {
		error
		startupFailure
	}](err)
	if !ok || errors.As(err, new(advice.Error)) || !mentions(failure.Unwrap().Error(), "auth", "wrongpass", "access denied", "access_refused") {
		return err
	}
	return advice.Error{Err: err}.Tryf("set the clients' credentials with %s", t.option("login", "USER:PASSWORD/DATABASE"))
}
