package scaffold

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/gorun"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// FromCompose writes the plan for a Compose file, with the keys that flags have set. If service is not "", clients connect to that service
// and to the other members of its cluster. The plan has no members or ports, because each run inspects the project as it is then.
func (pr Project) FromCompose(ctx context.Context, file, service string, flags plans.Plan) error {
	existing, err := readOwnPlan()
	if err == nil && existing.IsProgram() && !existing.IsCompose() {
		err = remedy.With(errors.New("it tests another server"), remedy.Plain("rename it to write a plan for "+layout.Printable(file)))
	}
	if err != nil {
		return pr.keepPlan(err)
	}

	if !slices.Contains(existing.Compose, file) {
		flags = flags.Under(planOfProject(file))
	}
	p := flags.Under(existing)
	loaded, err := p.LoadCompose()
	if err != nil {
		return err
	}
	if service != "" {
		p.Connect = clusterOf(loaded.Project, service)
	}
	if _, err := pr.Runner.Parts.TargetOf(p); err != nil {
		return err
	}

	switch starter := pr.starterOf(ctx, p, file); {
	case ctx.Err() != nil:
		return ctx.Err()
	case starter != nil:
		err = pr.saveWithStarter(existing, p, *starter)
	default:
		err = pr.savePlan(existing, p, false)
	}
	if err := errors.Join(err, pr.writeWorkflow()); err != nil {
		return err
	}
	if ignored := loaded.IgnoredKeys(); len(ignored) > 0 {
		pr.printFact("? ", "these keys of "+file+" are ignored: "+strings.Join(ignored, ", "))
	}
	if len(loaded.Unhonoured) > 0 {
		pr.printFact("? ", "these keys of "+file+" are ignored, although they can change how the system behaves: "+loaded.Unhonoured.String())
	}
	console.PrintSteps(pr.Stdout, cmdline.New("trust").Typed(), cmdline.New("run").Typed())
	if servers := gorun.FindServers(); len(servers) > 0 {
		fmt.Fprintf(pr.Stdout, "\nTo test the Go server without Docker instead, delete %s, and run:\n  %s\n", plans.DefaultFile,
			cmdline.Command{Subcommand: "init", Server: servers[0]}.Typed())
	}
	return nil
}

// planOfProject returns the plan "compose: FILE". If possible, that plan already has the text of the file.
func planOfProject(file string) plans.Plan {
	if p, err := plans.Read(file); err == nil && slices.Contains(p.Compose, file) {
		return p
	}
	return plans.Plan{Compose: []string{file}} // loading it reports what is wrong with the file
}

// clusterOf returns the services that have the stem of a service. It returns the name alone if there is no such service.
func clusterOf(p *project.Project, service string) (services []string) {
	if len(p.Replicas(service)) == 0 {
		return []string{service}
	}
	for _, c := range p.Containers {
		if project.Stem(c.Service) == project.Stem(service) {
			services = append(services, c.Service)
		}
	}
	return slices.Compact(services)
}
