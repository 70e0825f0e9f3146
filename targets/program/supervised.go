package program

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/runtimes/gobuild"
	"github.com/capsize-dev/capsize/internal/simulation/lockstep"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// needsShell reports whether the plan runs scripts on the nodes. A simulated Go server then runs under the supervisor too, because only
// programs under one supervisor share a node's files and loopback interface.
func (t *target) needsShell() bool {
	return t.plan.Empty != "" || t.clients.FormedScript() != "" || len(t.scripts()) > 0
}

// prepareForSimulation returns the executable of the server or of the client.
func (r buildRequest) prepareForSimulation(ctx context.Context, progress func(string)) (built harness.Executable, err error) {
	program := r.command[0]
	if r.source != nil {
		request := *r.source
		request.Runtime = harness.VirtualRuntime
		request.IsSupervised = r.needsShell
		if built, err = gobuild.Build(ctx, request, progress); err != nil || built.Supervision == nil {
			return built, err
		}
		program = built.Path
	}

	files := namedBy(append(r.arguments, program))
	return lockstep.Supervised(built, harness.Supervision{Program: program, SearchPath: files.path, Shown: files.files, Env: files.env})
}

// simulatedSpec describes the nodes in the simulation runtime.
func (t *target) simulatedSpec(env harness.Env) nodes.Spec {
	files := filesNamedBy(t.arguments(env.Nodes))
	for _, key := range []string{record.BuiltClient(""), ""} {
		if s := env.Servers[key].Supervision; s != nil {
			files.files = append(files.files, s.Shown...)
			files.path = s.SearchPath
			files.env = s.Env
		}
	}

	command, executable := commandFor(t.plan.Run, env.Servers[""])
	found := *t
	found.plan.Run = command
	return found.spec(files, env).WithServer(executable)
}

// commandFor returns the command and the nodes.Process.Executable that run a program. A supervised one is named by its path instead.
func commandFor(command plans.Command, built harness.Executable) (_ plans.Command, executable string) {
	if built.Supervision == nil {
		return command, built.Path
	}
	return slices.Concat([]string{built.Supervision.Program}, command[1:]), ""
}

// CanSimulateAny returns nil if this machine can simulate any program, and otherwise the cause and the remedy.
func CanSimulateAny() error { return lockstep.CanSupervise() }
