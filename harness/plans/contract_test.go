package plans_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/workloads"
)

func TestASavedPlanLeavesOutWhatItsRunDid(t *testing.T) {
	folder := store.Folder{Dir: t.TempDir()}
	if err := folder.WriteJSON(store.RunFile, harness.RunInfo{LeftOut: record.Omissions{{F: "cas"}}}); err != nil {
		t.Fatal(err)
	}
	for _, noContract := range []bool{false, true} {
		p := plans.Plan{Run: plans.Command{"./kv"}, NoContract: noContract}
		for range 2 { // a replay is saved too
			if err := p.Save(folder, "Repeat the operations and fault schedule of run 1 with:"); err != nil {
				t.Fatal(err)
			}
			var err error
			p, err = plans.Read(folder.Path(store.ReproFile))
			if err != nil || !slices.Equal(p.Without, []string{"cas"}) || p.NoContract != noContract {
				t.Errorf("without %v, no_contract %t, want cas and %t (%v)", p.Without, p.NoContract, noContract, err)
			}
		}
	}
}

func TestPlansOfEarlierRunsMakeNoContractCheck(t *testing.T) {
	for text, skipped := range map[string]bool{
		"# The same calls and the same schedule as in 1:\nrun: ./kv":                     true,
		"# Repeat the operations and fault schedule of run 1 with:\nrun: ./kv":           true,
		"# The smallest plan found for a stale read in kv.\nrun: ./kv":                   true,
		"# The same calls and the same schedule as in 1:\nrun: ./kv\nno_contract: false": false,
		"# The same calls and the same schedule as in 1:\ntarget: raft":                  false,
		"# Our nightly test\nrun: ./kv":                                                  false,
	} {
		if p, err := plans.Parse([]byte(text), "repro.yaml"); err != nil || p.NoContract != skipped {
			t.Errorf("%q: no_contract is %t (%v)", text, p.NoContract, err)
		}
	}
}

type namedTarget struct{ harness.Target }

func (namedTarget) Name() string { return "db" }

func TestOnlyOptionalOperationsCanBeLeftOut(t *testing.T) {
	parts := plans.Parts{Targets: []harness.Target{namedTarget{}}, Workloads: workloads.All()}
	for f, refused := range map[string]bool{"cas": false, "read": true, "cass": true} {
		test, _, _, err := parts.Resolve(plans.Plan{Target: "db", Nemesis: "none", Without: []string{f}})
		if errors.Is(err, harness.ErrRefused) != refused || !refused && !slices.Equal(test.Without, []string{f}) {
			t.Errorf("without %s: the test leaves out %v (%v)", f, test.Without, err)
		}
	}
}
