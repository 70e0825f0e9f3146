package targets_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/program"
)

// declaration is a line of the list, with the cases in its directory.
type declaration struct {
	builtin.Datastore
	suite datastoretest.Suite
}

// declarations ends the test unless the list and the directories name the same datastores.
func declarations(t *testing.T) []declaration {
	t.Helper()
	suites := datastoretest.All(t)
	var all []declaration
	for _, d := range builtin.Datastores() {
		i := slices.IndexFunc(suites, func(s datastoretest.Suite) bool { return s.Name == d.Name })
		if i < 0 {
			t.Fatalf("targets/%s lacks testdata/suite.yaml", d.Name)
		}
		all = append(all, declaration{d, suites[i]})
		suites = slices.Delete(suites, i, i+1)
	}
	if len(suites) > 0 {
		t.Fatalf("targets/%s is not in the list in targets/internal/builtin", suites[0].Name)
	}
	return all
}

func TestADatastoresDirectoryIsComplete(t *testing.T) {
	var fragile []string
	for _, d := range declarations(t) {
		family := d.Protocol().Family
		if family.Title == "" || len(family.Words) == 0 || family.Probe.Matches == nil || family.Login == nil || family.Examine == nil {
			t.Errorf("the family of %s lacks its title, its words, its probe, its login or its examination", d.Name)
		}
		if len(family.About.Promises) == 0 || family.About.Source == "" || family.About.Recommended.Workload == "" {
			t.Errorf("the family of %s lacks its promises, their source or its workload", d.Name)
		}
		if family.Probe.Rank == product.Fragile {
			fragile = append(fragile, d.Name)
		}

		hasClientPort := slices.ContainsFunc(d.suite.Ports, func(p datastoretest.Port) bool { return p.IsForClients })
		if !hasClientPort || len(d.suite.Trials) == 0 || len(d.suite.Projects) == 0 {
			t.Errorf("the suite of %s lacks a client port, a trial or a project", d.Name)
		}
		if dirs, _ := os.ReadDir(filepath.Join(d.Name, "testdata", "compose")); len(dirs) != len(d.suite.Projects) {
			t.Errorf("%s has %d Compose projects, but its suite lists %d", d.Name, len(dirs), len(d.suite.Projects))
		}

		for _, target := range d.Targets() {
			recipe := filepath.Base(imagename.StandIn(harness.AboutOf(target).Image)) + ".sh"
			if _, err := os.Stat(filepath.Join(d.Name, "testdata", "images", recipe)); err != nil {
				t.Errorf("%s has no recipe for a stand-in: %v", target.Name(), err)
			}
		}
	}
	if len(fragile) > 1 {
		t.Errorf("only one probe can be sent first, but those of %q are fragile", fragile)
	}
}

// aboutProgram describes a user's cluster.
func aboutProgram(t *testing.T, p plans.Plan) harness.About {
	t.Helper()
	target, err := program.Target(p)
	if err != nil {
		t.Fatal(err)
	}
	return harness.AboutOf(target)
}

func TestAComposeProjectGetsWhatItsDatastoreDeclares(t *testing.T) {
	file := filepath.Join(t.TempDir(), "compose.yaml")
	if err := os.WriteFile(file, []byte("services: {store: {image: example}}"), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, d := range declarations(t) {
		protocol := d.Protocol()
		project := aboutProgram(t, plans.Plan{
			Compose: []string{file}, Speaks: protocol.Name, Connect: []string{"store:7000"}, Members: []string{"store"},
		})

		for _, target := range d.Targets() {
			for _, bug := range harness.AboutOf(target).KnownBugs {
				isRecognizable := len(bug.Signature.Anomalies) > 0
				if isRecognizable && !slices.ContainsFunc(project.KnownBugs, func(b harness.KnownBug) bool { return b.Title == bug.Title }) {
					t.Errorf("a project of %s lacks the known bug %q", d.Name, bug.Title)
				}
			}
			for _, command := range d.suite.Admin {
				if !slices.Contains(harness.AboutOf(target).AdminCommands, command) {
					t.Errorf("%s lacks the admin command %s", target.Name(), command)
				}
			}
		}
		if !slices.Equal(project.AdminCommands, d.suite.Admin) {
			t.Errorf("a project of %s has the admin commands %q, want %q", d.Name, project.AdminCommands, d.suite.Admin)
		}
		if (project.LabelMessages != nil) != (len(d.suite.Labelled) > 0) {
			t.Errorf("a project of %s has a labeler: %t, but its suite has the labelled targets %q", d.Name, project.LabelMessages != nil, d.suite.Labelled)
		}
		if !slices.Equal(project.Promises, protocol.Family.About.Promises) || !strings.HasPrefix(project.Source, "https://") {
			t.Errorf("a project of %s promises %q, according to %q", d.Name, project.Promises, project.Source)
		}
	}
}

// Otherwise a swarm, or the fault admin without a command, would send commands that a small server lacks or crashes on.
func TestAServerThatOnlySpeaksAProtocolGetsNoCommandsOfTheProduct(t *testing.T) {
	for _, d := range declarations(t) {
		protocol := d.Protocol()
		server := aboutProgram(t, plans.Plan{Image: "example", Speaks: protocol.Name})
		if hasCommands := len(server.AdminCommands) > 0; hasCommands != protocol.Family.SharesAdmin || len(server.KnownBugs) > 0 {
			t.Errorf("a server that speaks %s has the commands %q and %d known bugs", protocol.Name, server.AdminCommands, len(server.KnownBugs))
		}
	}
}
