package plans_test

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/harness/virtualtime"
)

func TestASavedPlanPinsTheServer(t *testing.T) {
	folder := store.Folder{Dir: t.TempDir()}
	info := harness.RunInfo{Versions: map[string]string{}}
	info.SetServer(harness.Executable{SHA256: "abc", Source: "example.com/db@v1.2.3"})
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
