package nemesis_test

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/capsize-dev/capsize/harness/history"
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
