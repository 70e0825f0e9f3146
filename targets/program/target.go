package program

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/virtualtime"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/secret"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/etcd"
	"github.com/capsize-dev/capsize/targets/internal/gobuild"
	"github.com/capsize-dev/capsize/targets/internal/lockstep"
	"github.com/capsize-dev/capsize/targets/internal/product"
	"github.com/capsize-dev/capsize/targets/mariadb"
	"github.com/capsize-dev/capsize/targets/native"
	"github.com/capsize-dev/capsize/targets/native/hub"
	"github.com/capsize-dev/capsize/targets/nats"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/postgres"
	"github.com/capsize-dev/capsize/targets/program/internal/inspect"
	"github.com/capsize-dev/capsize/targets/program/internal/placeholder"
	"github.com/capsize-dev/capsize/targets/program/spawner"
	"github.com/capsize-dev/capsize/targets/rabbitmq"
	"github.com/capsize-dev/capsize/targets/redis"
	"github.com/capsize-dev/capsize/targets/zookeeper"
)

// target is a server program.
type target struct {
	plan       plans.Plan
	role       harness.Role // the zero value in a plan without roles
	protocol   nodes.Protocol
	promises   []harness.Guarantee
	variables  []string // whose values are secrets
	secrets    *secret.Redactor
	stopSignal string
	here       string
	command    string // as it was written
	name       string
	source     *gobuild.Request // of a "go run" command; nil for any other
	// clientSource is the same for the client.
	clientSource *gobuild.Request
	tlsFiles     tlsFiles
	tls          *tls.Config   // nil if the clients use no TLS
	knownLogin   product.Login // that the configuration of a Compose project implies
	templates

	ready, leader statusQuery
	admin         []adminCommand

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
func newTarget(p plans.Plan, role harness.Role) (*target, error) {
	if len(p.Run) == 0 && p.Image == "" {
		return nil, advice.Refuse("missing server command").Try("end the command line with -- COMMAND, or add run: COMMAND to the plan")
	}
	if p.Port < 0 || p.Port > math.MaxUint16 || p.Port >= hub.AgentPort && p.Port <= spawner.Port {
		return nil, advice.Refuse("invalid server port %d", p.Port).
			Try(fmt.Sprintf("use a port up to %d, except %d to %d, which capsize reserves", math.MaxUint16, hub.AgentPort, spawner.Port))
	}
	t := &target{plan: p, role: role, command: commandOf(p), name: nameOf(p)}
	text := strings.Join(append(t.commandTexts(), p.Login), "\n")
	t.variables = append(secret.Names(text), secret.NamesInEnv(p.Env)...)
	t.variables = append(t.variables, secret.Names(slices.Concat(p.Calls, p.Headers, p.Files, p.Admin, []string{p.Ready, p.Leader, p.Formed})...)...)
	t.secrets = secret.New(t.variables...)
	var err error
	if t.stopSignal, err = stopSignalOf(p); err != nil {
		return nil, err
	}
	if t.here, err = os.Getwd(); err != nil {
		return nil, err
	}
	if err := cmp.Or(t.readPromises(), t.checkMaelstrom(), t.chooseProtocol(), placeholder.Check(text), t.readGoRun()); err != nil {
		return nil, t.secrets.Error(err)
	}
	if err := cmp.Or(t.checkImage(), t.checkJoining(), t.checkConfig(), t.readStatusQueries(), t.readAdmin(), t.checkRuntime(p.Runtime)); err != nil {
		return nil, t.secrets.Error(err)
	}
	if err := cmp.Or(t.checkSetup(), t.readTLS(), t.findPrograms(), t.readUpgrade(p)); err != nil {
		return nil, t.secrets.Error(err)
	}
	t.secrets = secret.New(t.variables...) // the new version may have more
	return t, nil
}

var plainName = regexp.MustCompile(`^\w[\w/.=-]{0,59}$`)

// SecretVariables returns the environment variables whose values a run must keep out of its output.
func (t *target) SecretVariables() []string { return t.variables }

// commandTexts returns the words of the commands and the other texts that the nodes start with.
func (t *target) commandTexts() []string {
	return slices.Concat(t.plan.Run, t.plan.Client, t.plan.Entrypoint, t.plan.Env, t.plan.Show, []string{t.plan.Empty, t.formedScript()})
}

// serverTexts returns all that can tell a node about itself and the others.
func (t *target) serverTexts() []string { return append(t.commandTexts(), t.plan.Files...) }

// texts returns all that is expanded for a node, except templates.
func (t *target) texts() []string {
	texts := t.serverTexts()
	for _, q := range t.queries() {
		texts = append(texts, q.script)
	}
	return texts
}

func (t *target) readPromises() error {
	for word := range strings.FieldsSeq(strings.ReplaceAll(t.plan.Promises, ",", " ")) {
		if err := harness.CheckGuarantee(harness.Guarantee(word)); err != nil {
			return advice.Refuse("invalid promises: %v", err).Tryf("%s", cmdline.New("list", "guarantees"))
		}
		t.promises = append(t.promises, harness.Guarantee(word))
	}
	return nil
}

// Protocols returns the names of what a server can speak.
func Protocols() []string {
	var names []string
	for _, protocol := range datastoreProtocols() {
		names = append(names, protocol.Name)
	}
	return append(names, "http", "grpc", maelstromName)
}

// datastoreProtocols returns the protocols of the built-in clients.
func datastoreProtocols() []nodes.Protocol {
	return []nodes.Protocol{
		redis.Protocol(), etcd.Protocol(), postgres.Protocol(), mariadb.Protocol(), nats.Protocol(), zookeeper.Protocol(), rabbitmq.Protocol(),
	}
}

func (t *target) chooseProtocol() (err error) {
	choice := remedy.Textf("set %s to %s; or describe the requests with %s; or run a client of your own with %s",
		t.option("speaks"), strings.Join(Protocols(), ", "), t.option("calls"), t.option("client"))
	if err := t.readTemplates(); err != nil {
		return err
	}
	switch p := t.plan; {
	case p.Speaks != "" && len(p.Client) > 0:
		return advice.Refuse("%s and %s cannot be used together", t.option("speaks"), t.option("client")).
			Try("remove one of them from the command line or the plan")
	case p.Login != "" && !t.canLogIn():
		return advice.Refuse("%s works only with %s", t.option("login"), t.option("speaks")).
			Try("remove the login from the command line or the plan")
	case len(p.Client) > 0:
		t.protocol = t.lines(nil)
		return nil
	case t.calls != nil:
		t.protocol = t.templateProtocol()
		return nil
	case t.isSilent():
		t.protocol = t.silent()
		return nil
	case p.Speaks == "":
		return advice.Refuse("no protocol or client is specified for %s", t.Name()).Tryf("%s", choice)
	}
	all := append(datastoreProtocols(), t.http(), maelstromProtocol())
	if t.protocol, err = harness.Find("protocol", t.plan.Speaks, all, func(p nodes.Protocol) string { return p.Name }); err != nil {
		return advice.Refuse("%v", err).Tryf("%s", choice)
	}
	return nil
}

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

// first returns the placeholders for texts that are the same on every node.
func (t *target) first() placeholder.Values {
	names := t.nodeNames(1)
	return placeholder.Values{Member: nodes.Member{Name: names[0], Names: names}, Here: t.here}
}

// Name returns the target of the plan, or else the name of the program.
func (t *target) Name() string { return t.name }

// About recommends three nodes, or one if nothing tells a node who it is or who the others are.
func (t *target) About() harness.About {
	r := harness.Recommendation{Workload: "register", Nodes: 3, OpTimeout: time.Second}
	if !slices.ContainsFunc(t.serverTexts(), placeholder.NamesNodes) {
		r.Nodes = 1
	}
	if cmp.Or(t.plan.Nodes, r.Nodes) == 1 {
		r.Nemesis, r.Concurrency = "pause,kill", "6"
	}
	if t.speaksMaelstrom() {
		t.recommendForMaelstrom(&r)
	}
	if len(t.plan.Client) > 0 {
		r.OpTimeout = harness.DefaultOpTimeout // the first call includes the start of its process
	}
	if family := t.protocol.Family; family != nil && !isRegister(t.protocol.Client) {
		r.Workload = family.About.Recommended.Workload
	}
	if len(t.promises) > 0 && t.promises[0].Includes(harness.ReadUncommitted) {
		r.Workload = "list-append"
	}
	about := harness.About{
		Summary: "your own server program", Command: t.command, Promises: t.promises, Client: t.protocol.Client,
		Runtimes: t.runtimes(), Recommended: r, Prototype: nodes.Spec{}.Prototype, Failover: t.plan.Failover,
		AdminCommands: t.adminNames(),
		NoRetention:   len(t.plan.Client) == 0 && t.protocol.Name != "etcd", // the others read by offset
	}
	if t.next != nil {
		about.Upgrades = []harness.Upgrade{t.upgrade}
	}
	if t.calls != nil {
		about.Recommended.Workload = t.calls.Recommended()[0]
		about.Operations = t.calls.Functions()
	}
	if slices.Contains(about.Runtimes, harness.VirtualRuntime) {
		about.Settings = lockstep.Settings
	}
	return about
}

// Start starts the nodes in the runtime of env, and returns when all of them serve.
func (t *target) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	if t.speaksMaelstrom() && t.protocol.Spec == nil {
		return t.startMaelstrom(ctx, env)
	}
	env.Nodes = cmp.Or(env.Nodes, t.About().Recommended.Nodes)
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
	client := env.Servers[harness.BuiltClient("")].Path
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
		spec = t.spec(filesNamedBy(t.arguments(env.Nodes)), env, client).WithServer(server)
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
	run := t.plan.Run
	if t.source != nil {
		run = run[1:] // the server's name is not that of a file
	}
	client := t.plan.Client
	if t.clientSource != nil {
		client = client[1:]
	}
	others := t.texts()[len(t.plan.Run)+len(t.plan.Client):]

	var arguments []string
	all := t.nodeNames(count)
	for _, name := range all {
		of := placeholder.Values{Member: nodes.Member{Name: name, Names: all}, Here: t.here}
		arguments = slices.Concat(arguments, of.FillCommand(run), of.FillCommand(client), of.FillAll(others))
	}
	return arguments
}

// nativeSpec describes nodes that can run the programs of this machine. A built server is named by its path, since a script may start it.
func (t *target) nativeSpec(env harness.Env, arguments []string) nodes.Spec {
	client := env.Servers[harness.BuiltClient("")].Path
	if t.source == nil {
		return t.spec(namedBy(arguments), env, client)
	}
	server := env.Servers[""].Path
	built := *t
	built.plan.Run = slices.Concat([]string{server}, t.plan.Run[1:])
	return built.spec(namedBy(append(arguments, server)), env, client)
}

// access reads USER:PASSWORD/DATABASE. The placeholders come second, because a password may have any character.
func (t *target) access() nodes.Access {
	parts := t.first().FillAll(login.FindStringSubmatch(t.plan.Login))
	as := inspect.Override(t.knownLogin, product.Login{User: parts[1], Password: parts[2], Database: parts[3]})
	return nodes.Access{Port: cmp.Or(t.plan.Port, t.protocol.Port), User: as.User, Password: as.Password, Database: as.Database}
}

var login = regexp.MustCompile(`^((?:\{[^}]*\}|[^:/])*):?([^/]*)/?(.*)`)
