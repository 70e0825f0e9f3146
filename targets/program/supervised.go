package program

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/targets/internal/gobuild"
	"github.com/capsize-dev/capsize/targets/internal/lockstep"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// needsShell reports whether the plan runs scripts on the nodes. A simulated Go server then runs under the supervisor too, because only
// programs under one supervisor share a node's files and loopback interface.
func (t *target) needsShell() bool {
	isScript := func(q statusQuery) bool { return q.script != "" }
	return t.plan.Empty != "" || t.formedScript() != "" || slices.ContainsFunc(t.queries(), isScript)
}

// prepareForSimulation returns the executable of the server or of the client. source is nil unless the command is "go run".
func (t *target) prepareForSimulation(ctx context.Context, command plans.Command, source *gobuild.Request, isServer bool,
	progress func(string),
) (built harness.Executable, err error) {
	// Build does not know the size of the cluster, and the result must not depend on it.
	const enoughNodes = 9

	program := command[0]
	if source != nil {
		request := *source
		request.Runtime = harness.VirtualRuntime
		request.IsSupervised = isServer && t.needsShell()
		if built, err = gobuild.Build(ctx, request, progress); err != nil || built.Supervision == nil {
			return built, err
		}
		program = built.Path
	}

	files := namedBy(append(t.arguments(max(t.plan.Nodes, enoughNodes)), program))
	return lockstep.Supervised(built, harness.Supervision{Program: program, SearchPath: files.path, Shown: files.files, Env: files.env})
}

// simulatedSpec describes the nodes in the virtual runtime.
func (t *target) simulatedSpec(env harness.Env) nodes.Spec {
	files := filesNamedBy(t.arguments(env.Nodes))
	found := *t
	supervise := func(command *plans.Command, e harness.Executable) (builtPath string) {
		if e.Supervision == nil {
			return e.Path
		}
		*command = slices.Concat([]string{e.Supervision.Program}, (*command)[1:])
		files.files = append(files.files, e.Supervision.Shown...)
		files.path = e.Supervision.SearchPath
		files.env = e.Supervision.Env
		return ""
	}

	client := supervise(&found.plan.Client, env.Servers[harness.BuiltClient("")])
	server := supervise(&found.plan.Run, env.Servers[""])
	return found.spec(files, env, client).WithServer(server)
}

// CanSimulateAny returns nil if this machine can simulate any program, and otherwise the cause and the remedy.
func CanSimulateAny() error { return lockstep.CanSupervise() }
