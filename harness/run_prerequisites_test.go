package harness

import (
	"context"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// demandingFault is a [fakeFault] with prerequisites.
type demandingFault struct {
	fakeFault
	needs history.Prerequisites
}

func (f demandingFault) Inject(ctx context.Context, cluster Cluster, rng *rand.Rand) (Injection, error) {
	injection, err := f.fakeFault.Inject(ctx, cluster, rng)
	injection.Prerequisites = f.needs
	return injection, err
}

// lateWrites only reads at first.
type lateWrites struct{ from time.Duration }

func (g lateWrites) Next(ask Ask) (Call, bool) {
	call, more := threeKeys{}.Next(ask)
	if ask.Now < g.from {
		call.F = "read"
	}
	return call, more
}

func TestAFaultCountsOnlyIfItsPrerequisitesWereMet(t *testing.T) {
	for name, c := range map[string]struct {
		needs      history.Prerequisites
		firstWrite time.Duration // the fault lasts from 3 s to 5 s
		want       Validity
		says       string
	}{
		"an earlier write":    {history.Prerequisites{EarlierWrite: true}, 2 * sec, Valid, ""},
		"no earlier write":    {history.Prerequisites{EarlierWrite: true}, 4 * sec, Unknown, "nothing to lose"},
		"a concurrent write":  {history.Prerequisites{ConcurrentWrite: true}, 4 * sec, Valid, ""},
		"no concurrent write": {history.Prerequisites{ConcurrentWrite: true}, 6 * sec, Unknown, "no write was attempted"},
		"no way to restart":   {history.Prerequisites{Restart: true}, 0, Unknown, "not restarted"},
		"none declared":       {history.Prerequisites{}, 6 * sec, Valid, ""},
	} {
		t.Run(name, func(t *testing.T) {
			test := recoveryTest(t, func(attempt) reaction { return serves })
			test.Workload.New = func(Load) (Generator, Generator) { return lateWrites{c.firstWrite}, nil }
			test.Nemesis = []Nemesis{script{{At: 3 * sec, For: 2 * sec, Fault: demandingFault{fakeFault{node: "n2"}, c.needs}}}}
			res, err := inBubble(t, test)
			if err != nil || res.Verdict != c.want || !strings.Contains(res.Reason, c.says) {
				t.Fatalf("%s: %s, error %v", res.Verdict, res.Reason, err)
			}
			if evidence := res.Faults[0].Evidence; !strings.Contains(evidence, c.says) {
				t.Errorf("the fault's evidence does not say why: %s", evidence)
			}
		})
	}
}
