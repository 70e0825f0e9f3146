package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/buildscript"
	"github.com/capsize-dev/capsize/internal/host/git"
	"github.com/capsize-dev/capsize/internal/host/gorun"
)

// project is the directory in which the user tests their own server.
type project struct {
	checkout harness.Checkout // zero outside a git repository
	prepared []string         // the build scripts of the plans so far, including empty ones
}

// Prepare runs the plan's build script, and returns the plan with what an inspection of its Compose project has found. It must be called
// after the plan is admitted, and before it is resolved, because resolving looks for the server's files.
func (r *Runner) Prepare(ctx context.Context, p plans.Plan) (plans.Plan, error) {
	if err := r.runBuildScript(ctx, p); err != nil {
		return p, err
	}
	return r.inspect(ctx, p)
}

// PrepareForClients is [Runner.Prepare] for a command that needs capsize's own clients, even if a Compose project has test commands.
func (r *Runner) PrepareForClients(ctx context.Context, p plans.Plan) (plans.Plan, error) {
	if len(p.Tests) > 0 {
		return p, advice.Refuse(`this command needs capsize's own clients, but the plan has "tests"`).Try("name the plan's Compose file instead")
	}
	p.Given = maps.Collect(maps.All(p.Given))
	p.Given["tests"] = true
	return r.Prepare(ctx, p)
}

// runBuildScript notes the commit of the user's repository, and runs the plan's build script unless this command has already run it.
func (r *Runner) runBuildScript(ctx context.Context, p plans.Plan) error {
	if !p.IsProgram() || slices.Contains(r.project.prepared, p.Build) {
		return nil
	}
	if len(r.project.prepared) == 0 { // a build may change tracked files
		r.project.checkout = readCheckout(ctx)
	}
	r.project.prepared = append(r.project.prepared, p.Build)

	if p.Build == "" {
		return nil
	}

	if p.IsCompose() {
		// The script is trusted to run anything, so it may also generate the project's files, such as an .env with an image's tag.
		loaded, err := p.LoadCompose()
		if err != nil {
			return err
		}
		defer loaded.Forget()
	}
	fmt.Fprintln(r.Display.Log(), "running the build command")
	return buildscript.Run(ctx, p.Build, r.Display.Log())
}

// checkoutOf returns what a run of the plan records about the repository.
func (pr *project) checkoutOf(p plans.Plan) harness.Checkout {
	if !p.IsProgram() || pr.checkout.Commit == "" {
		return harness.Checkout{}
	}
	checkout := pr.checkout
	checkout.Built = buildsLocalSource(p)
	return checkout
}

// buildsLocalSource reports whether running the plan rebuilds a server from the working tree.
func buildsLocalSource(p plans.Plan) bool {
	if run, _ := gorun.Parse(p.Run); run != nil && !strings.Contains(strings.Join(run.Package, " "), "@") {
		return true
	}
	return p.Build != "" || p.IsCompose() || slices.ContainsFunc(p.Roles, func(role plans.Role) bool { return buildsLocalSource(role.Plan) })
}

// readCheckout describes the repository of the current directory. Without git or a commit, it returns the zero value.
func readCheckout(ctx context.Context) harness.Checkout {
	head, err := git.Run(ctx, "", nil, "log", "-1", "--no-show-signature", "--format=%H %<(100,trunc)%s")
	if err != nil {
		return harness.Checkout{}
	}
	commit, subject, _ := strings.Cut(head, " ")
	dir, _ := git.Run(ctx, "", nil, "rev-parse", "--show-prefix")
	changes, err := git.Run(ctx, "", nil, "--no-optional-locks", "status", "--porcelain", "--untracked-files=no")
	return harness.Checkout{Commit: commit, Subject: subject, Modified: changes != "" || err != nil, Dir: strings.TrimSuffix(dir, "/")}
}
