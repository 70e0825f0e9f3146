package inspect

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compose/serviceimage"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// This file is about projects whose own tests are the workload, so that no client of capsize's connects to them.

// readTests returns the commands in a fixed order, so that a seed makes the same choices however a plan lists them.
func (c *Choices) readTests(given plans.TestCommands) (all []testcommand.Command, err error) {
	for _, test := range given {
		command := testcommand.Command{Name: testcommand.Name(test.Name)}
		containers := c.project.Named(test.Service)
		if len(containers) == 0 {
			return nil, advice.Refuse("the test %q has an %v", test.Name, prose.NoSuch("unknown service", test.Service, c.project.ServiceNames()))
		}
		if test.Line != "" {
			if command.Args, err = plans.ParseCommand(test.Line); err != nil {
				return nil, advice.Refuse("the test %q has an invalid command: %v", test.Name, err)
			}
		}
		for _, container := range containers {
			command.Node = container.Node
			all = append(all, command)
		}
	}
	slices.SortStableFunc(all, func(a, b testcommand.Command) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
	})
	return all, nil
}

func (c Choices) runsTests(node string) bool {
	return slices.ContainsFunc(c.Tests, func(test testcommand.Command) bool { return test.Node == node })
}

// isTheTest reports whether the own program of a node is a driver, so that its exit is a result.
func (c Choices) isTheTest(node string) bool {
	return slices.ContainsFunc(c.Tests, func(test testcommand.Command) bool { return test.Node == node && test.Args == nil })
}

// awaitsSetup reports whether a command is from the layout, which promises that some service reports setup_complete.
func (c Choices) awaitsSetup() bool {
	return slices.ContainsFunc(c.Tests, func(test testcommand.Command) bool { return slices.Equal(test.Args, []string{test.Name.InLayout()}) })
}

// SparedBy returns the faults that hit a member only if they name it. Besides those of its label, a node that only runs the tests is
// spared kills, because they would only take away the load and what it remembers.
func (c Choices) SparedBy(node string) exemption.Set {
	if len(c.Tests) == 0 {
		return 0
	}
	spared := c.project.Container(node).Exemptions
	onlyRunsTests := func(node string) bool { return c.runsTests(node) && c.ListenerOf(node).Port == 0 }
	if onlyRunsTests(node) && slices.ContainsFunc(c.Members, func(other string) bool { return !onlyRunsTests(other) }) {
		spared |= exemption.Kill | exemption.Stop
	}
	return spared
}

// TestRoles is [Choices.ServiceRoles] for a project with tests. One role has to count as that of the clients: a datastore with a
// leader, which the first partition then isolates, or else the services that run the tests.
func (c Choices) TestRoles() harness.Roles {
	roles := c.ServiceRoles()
	rank := func(role harness.Role) int {
		return slices.Index([]bool{role.HasLeader, c.runsTests(role.Nodes[0]), len(role.Nodes) == 1, true}, true)
	}
	slices.SortStableFunc(roles, func(a, b harness.Role) int { return rank(a) - rank(b) })
	roles[0].ServesClients = true
	return roles
}

// KnownBugs returns those of the datastores among the members.
func (c Choices) KnownBugs(datastores []nodes.Protocol) (bugs []harness.KnownBug) {
	for _, protocol := range datastores {
		runsIt := func(node string) bool {
			return c.ListenerOf(node).Protocol == protocol.Name || project.HasAny(programWords(c.project.Container(node)), protocol.Family.Words)
		}
		if slices.ContainsFunc(c.Members, runsIt) {
			bugs = append(bugs, protocol.Family.About.KnownBugs...)
		}
	}
	return bugs
}

// findTests looks for the commands of the layout in the containers' files, unless the plan names tests or asks for capsize's clients.
func (in *inspection) findTests(ctx context.Context) (err error) {
	if len(in.Choices.Tests) > 0 || !in.Plan.AllowsTests() {
		return nil
	}
	for _, service := range in.project.ServiceNames() {
		err := serviceimage.Walk(ctx, in.project.Replicas(service)[0], []string{testcommand.Layout}, func(file string, mode fs.FileMode, _ io.Reader) error {
			in.considerTest(service, file, mode)
			return nil
		})
		if err != nil {
			return err
		}
	}

	if len(in.foundTests) == 0 && (in.Plan.Workload == testcommand.Workload || len(in.notExecutable) > 0) {
		refusal := advice.Refuse("no service has an executable test command below %s", testcommand.Layout)
		if len(in.notExecutable) > 0 {
			return refusal.Try("run chmod +x on " + prose.Listed(in.notExecutable, 2))
		}
		return refusal.Try(`name your commands in a plan, with the key "tests"`)
	}
	in.Choices.Tests, err = in.Choices.readTests(in.foundTests)
	return err
}

func (in *inspection) considerTest(service, file string, mode fs.FileMode) {
	name := testcommand.Name(strings.TrimPrefix(file, testcommand.Layout+"/"))
	isInTemplate := path.Dir(path.Dir(file)) == testcommand.Layout && !strings.HasPrefix(name.Template(), "helper_")
	switch {
	case !isInTemplate || mode.IsDir() || strings.HasPrefix(path.Base(file), "helper_"):
	case name.Kind() == "":
		if mode&0o111 != 0 {
			in.withoutKind = append(in.withoutKind, string(name))
		}
	case mode&0o111 == 0:
		in.notExecutable = append(in.notExecutable, string(name))
	default:
		in.foundTests = append(in.foundTests, plans.TestCommand{Name: string(name), Service: service, Line: plans.Command{file}.String()})
	}
}

// isSettledForTests reports whether a server of a project with tests has shown what it is. After setup_complete, all of them are ready.
func (in *inspection) isSettledForTests(s *server) bool {
	switch {
	case in.Choices.isTheTest(s.Node):
		return true
	case len(in.Choices.Tests) == 0, s.datastore != nil, in.isAwaited(s):
		return false
	case in.Choices.awaitsSetup() && len(s.seen.Ports) > 0:
		return !in.expectsDatastore(s) || time.Since(in.started) > listenTimeout
	case in.Choices.runsTests(s.Node) && len(s.seen.Ports)+len(declaredPorts(s.Container)) == 0, in.Choices.awaitsSetup():
		return in.sinceDependencies(s) > quietTime
	}
	return false
}

// concludeTests makes every service that keeps running a member, as the layout's own platform does.
func (in *inspection) concludeTests(ctx context.Context) (plans.Inspection, error) {
	if err := in.checkNoneFailed(ctx); err != nil {
		return plans.Inspection{}, err
	}
	c := choice{isApplication: true}
	c.members = in.where(func(s *server) bool {
		if len(in.Choices.Members) > 0 {
			return in.Choices.names(s.Node)
		}
		return !s.seen.HasExited && !in.isIgnored(s) && !in.Choices.isTheTest(s.Node) && s.Exemptions != exemption.All
	})
	if len(c.members) == 0 {
		return plans.Inspection{}, advice.Refuse("no service is left for faults: all have exited, are exempt, or are the test itself").
			Tryf("name the services to test with %s", remedy.Set("members", "SERVICE"))
	}

	found := plans.Plan{Tests: in.foundTests}
	if in.Plan.Failover == 0 {
		found.Failover = in.failoverOf(c)
	}
	if in.Plan.StartTimeout == 0 && time.Since(in.began) > slowStart {
		found.StartTimeout = slowStartTimeout
	}
	choices := in.choicesOf(c)
	choices.addTo(&found)

	lines := []string{"tests: " + describeTests(choices.Tests), "members: " + describeRoles(choices.TestRoles())}
	return plans.Inspection{Found: found, Summary: append(lines, in.summarizeProject(c, choices, in.notesOnLayout())...)}, nil
}

// notesOnLayout names the parts of a setup that have no effect, because they may be mistakes.
func (in *inspection) notesOnLayout() (notes []string) {
	for _, name := range in.notExecutable {
		notes = append(notes, name+" is left out, because it is not executable")
	}
	for _, name := range in.withoutKind {
		notes = append(notes, name+" is left out, because its name begins with no kind of command")
	}
	for _, service := range in.project.ServiceNames() {
		for _, word := range in.project.Replicas(service)[0].UnknownExemptions {
			notes = append(notes, fmt.Sprintf("%q in the label of %s has no effect: use network, pause, stop or kill", word, service))
		}
	}
	return notes
}

func describeTests(all []testcommand.Command) string {
	var names, templates, nodeNames []string
	for _, c := range all {
		names = append(names, string(c.Name))
		templates = append(templates, c.Name.Template())
		nodeNames = append(nodeNames, c.Node)
	}
	distinct := func(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }
	text := fmt.Sprintf("%s in %s", prose.Counted(len(distinct(names)), "command"), prose.And(distinct(nodeNames)))
	if count := len(distinct(templates)); count > 1 {
		text += fmt.Sprintf(", in %d templates", count)
	}
	return text
}
