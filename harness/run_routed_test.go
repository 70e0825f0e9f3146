package harness

import (
	"strings"
	"testing"
	"time"
)

type describedTarget struct {
	fakeTarget
	about About
}

func (t describedTarget) About() About { return t.about }

func TestAStoredRunKnowsThatItWasRouted(t *testing.T) {
	for routed, want := range map[bool]string{false: "n2 still served no writes", true: "the cluster still served no writes for a client of n2"} {
		test := recoveryTest(t, func(a attempt) reaction { return refuses.when(a.isAfterHeal() && a.node == "n2" && a.F == "write") })
		test.Target = describedTarget{about: About{Routed: routed}}
		res, err := inBubble(t, test)
		if err != nil || len(res.Findings) != 1 || !strings.HasPrefix(res.Findings[0].Summary, want) {
			t.Fatalf("want %q, got %s; error %v", want, res.Reason, err)
		}

		rec, err := Open(res.Dir)
		if err != nil || rec.History.Pairs[0].Routed != routed {
			t.Fatalf("the stored history has the wrong routing; error %v", err)
		}
		if again := Judge(t.Context(), rec, test.Workload.Checker, Budget{}); text(again.Findings) != text(res.Findings) {
			t.Errorf("the stored run has %s, but the run had %s", text(again.Findings), text(res.Findings))
		}
	}
}

func TestASingleNodeIsNotRouted(t *testing.T) {
	test := fakeTest(t)
	test.Target = describedTarget{about: About{Routed: true}}
	test.Nodes = 1
	test.Now = time.Now
	if newInfo(test, "run").Routed {
		t.Error("the only node has received every request")
	}
}
