package plans_test

import (
	"fmt"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
)

func TestASavedPlanPinsTheServer(t *testing.T) {
	folder := store.Folder{Dir: t.TempDir()}
	info := harness.RunInfo{Versions: map[string]string{}}
	info.SetServers(harness.Servers{"": {SHA256: "abc", Source: "example.com/db@v1.2.3"}})
	if err := folder.WriteJSON(store.RunFile, info); err != nil {
		t.Fatal(err)
	}

	for runtime, program := range map[string]string{harness.NativeRuntime: "", harness.VirtualRuntime: virtualtime.BuildID() + "+abc"} {
		p := plans.Plan{Runtime: runtime, Run: plans.Command{"go", "run", "-tags", "a", "example.com/db@latest", "me@latest"}}
		if err := p.Save(folder, "a plan"); err != nil {
			t.Fatal(err)
		}
		saved, err := plans.Read(folder.Path(store.ReproFile))
		if err != nil || saved.Program != program || saved.Run[4] != "example.com/db@v1.2.3" || saved.Run[5] != "me@latest" {
			t.Errorf("%s: the plan has the command %s and the program %q (%v)", runtime, saved.Run, saved.Program, err)
		}
		if p.Run[4] != "example.com/db@latest" {
			t.Errorf("Save changed the caller's command to %s", p.Run)
		}
	}
}

func TestASavedPlanPinsTheServerOfEachRole(t *testing.T) {
	app := harness.Executable{SHA256: "abc"}
	db := harness.Executable{SHA256: "def", Source: "example.com/db@v1.2.3"}
	other := harness.Executable{SHA256: "123"}

	folder := store.Folder{Dir: t.TempDir()}
	info := harness.RunInfo{Versions: map[string]string{}}
	info.SetServers(harness.Servers{"app": app, "db": db})
	if err := folder.WriteJSON(store.RunFile, info); err != nil {
		t.Fatal(err)
	}
	p := plans.Plan{Runtime: harness.VirtualRuntime, Roles: plans.Roles{
		{Name: "db", Plan: plans.Plan{Run: plans.Command{"go", "run", "example.com/db@latest"}}},
		{Name: "app", Plan: plans.Plan{Run: plans.Command{"go", "run", "./app"}}},
	}}
	if err := p.Save(folder, "a plan"); err != nil {
		t.Fatal(err)
	}
	saved, err := plans.Read(folder.Path(store.ReproFile))
	if err != nil {
		t.Fatal(err)
	}

	if saved.Roles[0].Plan.Run[2] != db.Source || saved.Roles[1].Plan.Run[2] != "./app" {
		t.Errorf("the saved commands are %s and %s", saved.Roles[0].Plan.Run, saved.Roles[1].Plan.Run)
	}
	if command := p.Roles[0].Plan.Run; command[2] != "example.com/db@latest" {
		t.Errorf("Save changed the caller's command to %s", command)
	}

	if virtualtime.BuildID() == "" {
		t.Skip("only an ELF executable has a build ID")
	}
	for want, servers := range map[string]harness.Servers{
		"<nil>": {"app": app, "db": db},
		"the server of the role db has changed since the run was recorded":         {"app": app, "db": other},
		"the servers of the roles app, db have changed since the run was recorded": {"app": db, "db": app},
		"the server has changed since the run was recorded":                        {"app": app},
	} {
		if got := fmt.Sprint(saved.CheckProgram(servers)); got != want {
			t.Errorf("CheckProgram(%v) = %s, want %s", servers, got, want)
		}
	}
}

func TestASimulatedRunSavesThePlanThatItWasGiven(t *testing.T) {
	folder := store.Folder{Dir: t.TempDir()}
	if err := folder.WriteJSON(store.RunFile, harness.RunInfo{LeftOut: record.Omissions{{F: "cas"}}}); err != nil {
		t.Fatal(err)
	}

	for runtime, want := range map[string]int{harness.NativeRuntime: 1, harness.VirtualRuntime: 0} {
		if err := (plans.Plan{Runtime: runtime, Run: plans.Command{"go", "run", "."}}).Save(folder, "a plan"); err != nil {
			t.Fatal(err)
		}
		if saved, err := plans.Read(folder.Path(store.ReproFile)); err != nil || len(saved.Without) != want {
			t.Errorf("%s: the plan leaves out %q (%v), want %d operations", runtime, saved.Without, err, want)
		}
	}
}
