package program

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/gorun"
	"github.com/capsize-dev/capsize/targets/internal/gobuild"
	"github.com/capsize-dev/capsize/targets/native"
)

// readGoRun recognizes a "go run" command. It replaces the command of the plan with the one that nodes run: the name of the
// executable and the program's arguments.
func (t *target) readGoRun() error {
	run, err := gorun.Parse(t.plan.Run)
	if err != nil {
		return advice.Refuse("invalid server command: %v", err).Try("write it as: go run [BUILD FLAGS] PACKAGE [ARGUMENTS]")
	}
	if run == nil {
		return nil
	}

	build := t.plan.Run[:len(t.plan.Run)-len(run.Args)]
	if i := slices.IndexFunc(build, aboutNodes.MatchString); i >= 0 {
		return advice.Refuse("%s differs between nodes, but all nodes run the same executable", build[i]).
			Try("move the placeholder behind the package, into the server's arguments")
	}
	name := cmp.Or(run.Name(), "server") // nodes can see it, so it must not depend on the current directory
	of := t.first()
	t.source = &gobuild.Request{
		Command: gorun.Command{Go: run.Go, Dir: of.fill(run.Dir), Flags: of.fillAll(run.Flags), Package: of.fillAll(run.Package)},
		Name:    name,
	}
	t.plan.Run = slices.Concat([]string{name}, run.Args)
	return nil
}

// runtimes returns the runtimes that can run the command.
func (t *target) runtimes() []string {
	runtimes := t.versionRuntimes()
	if t.next == nil {
		return runtimes
	}
	return slices.DeleteFunc(runtimes, func(runtime string) bool { return !slices.Contains(t.next.runtimes(), runtime) })
}

// versionRuntimes is runtimes without regard to an upgrade.
func (t *target) versionRuntimes() []string {
	if t.isImage() {
		return []string{harness.ContainerRuntime}
	}
	if t.source == nil {
		return []string{harness.NativeRuntime}
	}
	if t.speaksMaelstrom() {
		return []string{harness.NativeRuntime, harness.ContainerRuntime}
	}
	return []string{harness.NativeRuntime, harness.ContainerRuntime, harness.VirtualRuntime}
}

// checkRuntime refuses the parts of the plan that need programs of this machine, in a runtime whose nodes have only the server.
func (t *target) checkRuntime(runtime string) error {
	if runtime != harness.VirtualRuntime && runtime != harness.ContainerRuntime || t.isImage() {
		return nil
	}
	unsupported := func(key string) advice.Error {
		return advice.Refuse("%s does not work in the %s runtime, where the server is the only program on a node", t.option(key), runtime)
	}
	switch p := t.plan; {
	case t.speaksMaelstrom() && runtime == harness.VirtualRuntime:
		return advice.Refuse("a Maelstrom node cannot run in the virtual runtime, which does not simulate stdin and stdout").
			Try("use --runtime native")
	case t.source == nil:
		return advice.Refuse(`%s does not support the %s runtime: it runs only servers that capsize builds with "go run"`, t.Name(), runtime).
			Try("use --runtime native; for a server in Go, write the command as: go run PACKAGE ARGUMENTS")
	case len(p.Client) > 0:
		return unsupported("client").Try("use " + t.option("speaks") + ", or use --runtime native")
	case p.Empty != "":
		return unsupported("empty").Try("let the server initialize an empty {data} itself, or use --runtime native")
	case p.Formed != "":
		return unsupported("formed").Try("pass the other nodes to the server with {others:TEXT}, or use --runtime native")
	case runtime == harness.ContainerRuntime && strings.Contains(strings.Join(t.texts(), " "), "{ip}"):
		return errNoAddresses
	}
	return t.refuseStatusScripts(runtime)
}

var errNoAddresses = advice.Refuse("{ip} does not work in the containers runtime, where Docker assigns the addresses").Try("use {name}")

// Build compiles the server of a "go run" command, and that of its new version. Any other command needs no build.
func (t *target) Build(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) {
	servers, err := t.buildVersion(ctx, runtime, progress)
	if err != nil || t.next == nil {
		return servers, err
	}
	next, err := t.next.buildVersion(ctx, runtime, func(detail string) { progress("new version: " + detail) })
	if err != nil {
		return nil, fmt.Errorf("the new version (%s): %w", t.upgrade.To, err)
	}
	return servers.WithUpgrade(next), nil
}

func (t *target) buildVersion(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) {
	if err := t.checkRuntime(runtime); err != nil || t.source == nil {
		return nil, err
	}
	request := *t.source
	request.Runtime = cmp.Or(runtime, harness.NativeRuntime)
	server, err := gobuild.Build(ctx, request, progress)
	if err != nil {
		return nil, err
	}
	return harness.Servers{"": server}, nil
}

// mentionsMissingCgo reports whether a log has the error of a package that compiles to a stub without cgo, as go-sqlite3 does.
func mentionsMissingCgo(log string) bool {
	return mentions(log, "cgo_enabled=0", "requires cgo", "without cgo", "needs cgo")
}

// noticeMissingCgo returns a function that passes events to record. If a node fails in a stub, it also records an unsimulated event,
// because the build for simulation has caused that failure.
func noticeMissingCgo(record func(harness.Event)) func(harness.Event) {
	if record == nil {
		return nil
	}
	return func(e harness.Event) {
		record(e)
		if (e.Kind == harness.NodeCrashed || e.Kind == harness.NodeLogged) && mentionsMissingCgo(e.Log) {
			const action = "used a package that needs cgo, which the simulator does not support"
			record(harness.Event{Kind: harness.Unsimulated, Node: e.Node, Log: e.Log, Text: e.Node + " " + action, Action: action})
		}
	}
}

// CanSimulate returns the version of the go command, or an error that says why this machine cannot simulate Go servers.
func CanSimulate(ctx context.Context) (goVersion string, err error) {
	if goVersion, err = gobuild.CanSimulate(ctx); err != nil {
		return "", err
	}
	return goVersion, native.Allowed()
}
