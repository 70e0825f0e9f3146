package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/clients"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/runtimes/gobuild"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/simulation/lockstep"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// target is a server that starts from a command or from an image.
type target struct {
	nodePlan
	command string // as it was written
	name    string
	source  *gobuild.Request // of a "go run" command; nil for any other

	next    *target // the version to which nodes are upgraded; nil if there is none
	upgrade harness.Upgrade
}

// Target returns the target of a plan that has a command, an image, roles or a Compose file. It is for plans.Parts.Program, and starts nothing.
func Target(p plans.Plan) (harness.Target, error) {
	if p.Failover < 0 {
		return nil, advice.Refuse("invalid failover time %s", p.Failover).Try("use a positive duration, such as 5s")
	}
	if p.Target != "" && !plainName.MatchString(p.Target) {
		return nil, advice.Refuse("invalid target name %q", p.Target).Try("use at most 60 letters, digits and the characters / . _ = -")
	}
	switch {
	case p.IsCompose():
		return newComposeTarget(p)
	case len(p.Omit)+len(p.Connect)+len(p.Members) > 0:
		return nil, advice.Refuse("%s, %s and %s apply only to a Compose project", remedy.Set("omit"), remedy.Set("connect"), remedy.Set("members")).
			Try("name a Compose file, or remove them")
	case len(p.WaitFor) > 0 || p.ManualRecovery != "":
		return nil, advice.Refuse(`%s and "manual_recovery" apply only to a Compose project`, remedy.Set("wait-for")).
			Try("name a Compose file, or remove them")
	case len(p.Tests) > 0:
		return nil, advice.Refuse("tests run in the services of a Compose project, but the plan has none").
			Try(`describe the servers in a Compose file and name it with "compose", or remove "tests"`)
	case len(p.Roles) > 0 && p.AddMember+p.RemoveMember != "":
		return nil, advice.Refuse(`a plan with roles cannot have "add_member" or "remove_member"`).
			Try(`change the members with steps such as "in db1: COMMAND"`)
	case len(p.Roles) > 0:
		return newRoleSet(p)
	}

	t, err := newTarget(p, harness.Role{})
	if err != nil {
		return nil, err
	}
	return t, nil
}

// newTarget returns the target of a plan without roles, or of one role.
func newTarget(p plans.Plan, role harness.Role) (_ *target, err error) {
	if len(p.Run) == 0 && p.Image == "" {
		return nil, advice.Refuse("missing server command").Try("end the command line with -- COMMAND, or add run: COMMAND to the plan")
	}
	t := &target{command: commandOf(p), name: nameOf(p)}
	executable := func(n *nodes.Node) string { return t.executableOf(n.Server()) }
	if t.nodePlan, err = newNodePlan(p, role, clients.Config{Name: t.name, Executable: executable}); err != nil {
		return nil, err
	}

	t.source, err = t.takeGoRun(&t.plan.Run, serverProcess)
	if err := cmp.Or(err, t.checkImage(), t.checkJoining(), t.checkRuntime(p.Runtime)); err != nil {
		return nil, t.secrets.Error(err)
	}
	if err := cmp.Or(t.findPrograms(), t.readUpgrade(p)); err != nil {
		return nil, t.secrets.Error(err)
	}
	t.setSecrets(secret.New(t.variables...)) // the new version may have more
	return t, nil
}

var plainName = regexp.MustCompile(`^\w[\w/.=-]{0,59}$`)

// SecretVariables returns the environment variables whose values a run must keep out of its output.
func (t *target) SecretVariables() []string { return t.variables }

// ContractAdvice says what to type if the workload needs the operation f, and the server does not provide it.
func (t *target) ContractAdvice(f string) remedy.Text { return t.clients.ContractAdvice(f) }

// TestRedirects is [clients.Clients.TestRedirects].
func (t *target) TestRedirects(ctx context.Context, test harness.Test, serving []harness.Node) (hasLearned bool) {
	return t.clients.TestRedirects(ctx, test, serving)
}

// Protocols returns the names of what a server can speak.
func Protocols() []string { return clients.Protocols(builtin.Protocols()) }

// findPrograms makes the paths of the programs and of what is shown absolute, because a node starts in its disk.
func (t *target) findPrograms() error {
	for _, command := range []*plans.Command{&t.plan.Run, &t.plan.Client} {
		isBuilt := command == &t.plan.Run && t.source != nil || command == &t.plan.Client && t.clientSource != nil
		if len(*command) == 0 || isBuilt || t.isImage() || virtualtime.IsChild() { // whose parent has found them
			continue
		}
		path, err := find(t.first().Fill((*command)[0]))
		if err != nil {
			return err
		}
		*command = slices.Concat([]string{path}, (*command)[1:])
	}
	t.plan.Show = t.first().FillAll(t.plan.Show)
	for i, path := range t.plan.Show {
		if _, err := os.Stat(path); err != nil {
			return advice.Refuse("cannot share %s with the nodes: %v", path, errors.Unwrap(err))
		}
		if !filepath.IsAbs(path) {
			t.plan.Show[i] = filepath.Join(t.here, path)
		}
	}
	return nil
}

// Name returns the target of the plan, or else the name of the program.
func (t *target) Name() string { return t.name }

// About recommends three nodes, or one if nothing tells a node who it is or who the others are.
func (t *target) About() harness.About {
	about := t.about(t.runtimes())
	about.Summary = "your own server program"
	about.Command = t.command
	if t.next != nil {
		about.Upgrades = []harness.Upgrade{t.upgrade}
	}

	r := &about.Recommended
	r.Standard = true
	r.Nodes = 3
	if !slices.ContainsFunc(t.serverTexts(), placeholder.NamesNodes) {
		r.Nodes = 1
	}
	if cmp.Or(t.plan.Nodes, r.Nodes) == 1 {
		r.Nemesis, r.Concurrency = "pause,kill", "6"
	}
	if t.speaksMaelstrom() {
		t.recommendForMaelstrom(r)
	}
	return about
}

// Start starts the nodes in the runtime of env, and returns when all of them serve.
func (t *target) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	env.Nodes = cmp.Or(env.Nodes, t.About().Recommended.Nodes)
	if t.speaksMaelstrom() {
		return t.startMaelstrom(ctx, env)
	}
	return t.start(ctx, env)
}

func (t *target) start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	env.Runtime = cmp.Or(env.Runtime, t.runtimes()[0])
	host, env := hostFor(env)
	if t.isImage() {
		env.Image = "" // it is that of the Spec, and replaces none
	}
	spec, err := t.specFor(env)
	if err != nil {
		return nil, err
	}

	cluster, err := nodes.Start(ctx, host, env, spec)
	if err != nil {
		return nil, t.secrets.Error(t.explain(err, env.Nodes))
	}
	return cluster, nil
}

// hostFor returns the host for the runtime of env, and env as that host needs it.
func hostFor(env harness.Env) (nodes.Host, harness.Env) {
	env.Variables = nil // they have placeholders, and are part of each process
	switch env.Runtime {
	case harness.VirtualRuntime:
		env.Event = noticeMissingCgo(env.Event)
		return lockstep.New(), env
	case harness.ContainerRuntime:
		return containers.NewHost(), env
	}
	return native.New(), env
}

// specFor describes the nodes in the runtime of env.
func (t *target) specFor(env harness.Env) (nodes.Spec, error) {
	spec, err := t.versionSpec(env)
	if err != nil || t.next == nil {
		return spec, err
	}
	return t.withUpgrade(spec, env)
}

// versionSpec is specFor without the upgrade.
func (t *target) versionSpec(env harness.Env) (nodes.Spec, error) {
	server := env.Servers[""].Path
	client := env.Servers[record.BuiltClient("")].Path
	isSimulated := env.Runtime == harness.VirtualRuntime
	if (t.source != nil || isSimulated || t.isImage() && env.Runtime == harness.NativeRuntime) && server == "" || t.clientSource != nil && client == "" {
		return nodes.Spec{}, fmt.Errorf("cannot start %s, because it has not been built: set Env.Servers to the result of harness.Build", t.name)
	}

	var spec nodes.Spec
	switch {
	case t.isImage():
		spec = t.imageSpec(env)
	case env.Runtime == harness.NativeRuntime:
		spec = t.nativeSpec(env, t.arguments(env.Nodes))
	case isSimulated:
		spec = t.simulatedSpec(env)
	default:
		spec = t.spec(filesNamedBy(t.arguments(env.Nodes)), env).WithServer(server)
		spec.Image = nodes.Sandbox
	}
	return spec, nil
}

// explain adds advice to the error of a cluster that did not start.
func (t *target) explain(err error, count int) error {
	if errors.As(err, new(advice.Error)) {
		return err
	}

	var files named
	if !t.isImage() { // whose command names the image's files
		arguments := t.arguments(count)
		files = namedBy(arguments)
		// In a simulation, a program keeps the relative path that the user typed, and the nodes find it all the same.
		files.relative = namedBy(slices.DeleteFunc(arguments, t.isProgram)).relative
	}
	explained := advice.Error{Err: err}.Tryf("%s", t.remedy(err, files))
	var script advice.Error
	if errors.As(blameScript(err, files.files), &script) {
		return explained.Because(script.Err).Try(script.Do)
	}
	return explained
}

// isProgram reports whether a word is the first of the server's or the client's command.
func (t *target) isProgram(word string) bool {
	return slices.Index(t.plan.Run, word) == 0 || slices.Index(t.plan.Client, word) == 0
}

// arguments returns the texts that may name files, as they are on each of the nodes.
func (t *target) arguments(count int) []string {
	return t.argumentsWith(withoutBuilt(t.plan.Run, t.source), count)
}

// nativeSpec describes nodes that can run the programs of this machine. A built server is named by its path, since a script may start it.
func (t *target) nativeSpec(env harness.Env, arguments []string) nodes.Spec {
	if t.source == nil {
		return t.spec(namedBy(arguments), env)
	}
	server := env.Servers[""].Path
	built := *t
	built.plan.Run = slices.Concat([]string{server}, t.plan.Run[1:])
	return built.spec(namedBy(append(arguments, server)), env)
}
