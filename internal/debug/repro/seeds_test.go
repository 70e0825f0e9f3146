package repro

import (
	"io"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
)

func TestSeedsRepeatOnlyWithTheSameProgram(t *testing.T) {
	for program, want := range map[string]struct {
		runs  int
		seeds []uint64
	}{virtualtime.BuildID(): {1, []uint64{7}}, "another": {200, []uint64{7, 8}}, "": {200, []uint64{7, 8}}} {
		r := repetition{Repeater: &Repeater{Console: &console.Console{Stderr: io.Discard}, Runner: runnertest.New(t)}, Options: Options{Runs: 20}}
		r.Plan = plans.Plan{Target: "raft", Seed: new(uint64(7)), Program: program}
		var err error
		if r.series, err = r.Runner.Series(r.Plan); err != nil {
			t.Fatal(err)
		}
		r.chooseSeeds()
		for _, seed := range want.seeds {
			if j, ok := r.next(); !ok || *j.Plan.Seed != seed {
				t.Errorf("%q: seed %d, expected %d", program, *j.Plan.Seed, seed)
			}
		}
		if _, more := r.next(); more != (want.runs > len(want.seeds)) {
			t.Errorf("%q: more runs: %v", program, more)
		}
	}
}
