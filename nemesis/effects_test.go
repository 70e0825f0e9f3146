package nemesis_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/nemesis"
)

// A stored run must get the same verdict and reports as a new run with the same faults.
func TestFaultsDeclareTheEffectsThatOldRecordsGet(t *testing.T) {
	compared := 0
	for _, f := range everyFault(t) {
		synctest.Test(t, func(t *testing.T) {
			injection := strike(t, f, newCluster(5), 1)
			mustHeal(t, injection)

			line := fmt.Appendf(nil, `{"fault":%q,"state":"healed","start_ns":1,"detail":%q}`+"\n", f.Name(), injection.Detail)
			old, err := history.ReadStrikes(line, "faults.jsonl")
			if err != nil {
				t.Fatal(err)
			}
			want := old[0].Effects
			if want == (history.Effects{}) {
				return // it may be newer than those records
			}
			compared++
			// An old record has the size of a skew only as text.
			want.ClockAhead = injection.Effects.ClockAhead
			want.ClockDrift = injection.Effects.ClockDrift
			if injection.Effects != want {
				t.Errorf("%s declares %+v, but an old record of it gets %+v", f.Name(), injection.Effects, want)
			}
		})
	}
	if compared == 0 {
		t.Error("no fault was compared")
	}
}

func TestEveryFaultDeclaresPrerequisites(t *testing.T) {
	for _, f := range everyFault(t) {
		synctest.Test(t, func(t *testing.T) {
			injection := strike(t, f, newCluster(5), 1)
			mustHeal(t, injection)
			if injection.Prerequisites == (history.Prerequisites{}) {
				t.Errorf("%s does not say what must happen before its damage can show", f.Name())
			}
		})
	}
}

func TestAClockDeclaresHowFarAheadItGets(t *testing.T) {
	for shift, want := range map[harness.ClockShift]history.Effects{
		{Offset: time.Minute}:  {ShiftsClocks: true, ClockAhead: time.Minute},
		{Offset: -time.Minute}: {ShiftsClocks: true},
		{Drift: 0.1}:           {ShiftsClocks: true, ClockDrift: 0.1},
		{Drift: -0.1}:          {ShiftsClocks: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			injection := strike(t, nemesis.Clock("one", shift), newCluster(3), 1)
			mustHeal(t, injection)
			if injection.Effects != want {
				t.Errorf("%+v declares %+v, want %+v", shift, injection.Effects, want)
			}
		})
	}
}
