package harness

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

// ledTarget is a [fakeTarget] whose leader is n2. Its nodes are unready for a while after each fault.
type ledTarget struct {
	fakeTarget
	succession time.Duration // when n1 takes over
	startup    time.Duration
}

type ledFakeCluster struct {
	*fakeCluster
	startup time.Duration
	waits   int
}

func (t ledTarget) Start(ctx context.Context, env Env) (Cluster, error) {
	cluster, err := eventful{t.fakeTarget, t.succession, []Event{{Kind: NodeLeads, Node: "n1"}}}.Start(ctx, env)
	if err != nil {
		return nil, err
	}
	return &ledFakeCluster{fakeCluster: cluster.(*fakeCluster), startup: t.startup}, nil
}

func (*ledFakeCluster) Leaders(context.Context) ([]string, error) { return []string{"n2"}, nil }

func (c *ledFakeCluster) AwaitReady(ctx context.Context) error {
	c.waits++
	if c.waits > 1 {
		Wait(ctx, c.startup)
	}
	return ctx.Err()
}

// pacedTest hits n2 within the first second, and then n3.
func pacedTest(t *testing.T, react func(attempt) reaction) Test {
	test := recoveryTest(t, react)
	test.TimeLimit = 10 * time.Minute
	test.Nemesis = []Nemesis{script{
		{For: 20 * sec, Fault: fakeFault{node: "n2"}, Paced: true},
		{For: 20 * sec, Fault: fakeFault{node: "n3"}, Paced: true},
	}}
	return test
}

func outageUntil(end time.Duration, nodes ...string) func(attempt) reaction {
	return func(a attempt) reaction {
		return refuses.when(a.at > sec && a.at < end && slices.Contains(nodes, a.node))
	}
}

func TestPacedFaultsFollowTheCluster(t *testing.T) {
	for name, c := range map[string]struct {
		target     Target
		react      func(attempt) reaction
		heal, next time.Duration
	}{
		"no outage":             {fakeTarget{}, outageUntil(0), 4 * sec, 5 * sec},
		"a failover":            {fakeTarget{}, outageUntil(12*sec, "n1", "n3"), 13 * sec, 14 * sec},
		"no failover":           {fakeTarget{}, outageUntil(25*sec, "n1", "n3"), 21 * sec, 26 * sec},
		"a slow return":         {fakeTarget{}, outageUntil(25*sec, "n2"), 4 * sec, 26 * sec},
		"an unnoticed election": {ledTarget{succession: 10 * sec}, outageUntil(0), 11 * sec, 12 * sec},
		"serving, but unready":  {ledTarget{succession: 10 * sec, startup: 9 * sec}, outageUntil(0), 11 * sec, 21 * sec},
	} {
		test := pacedTest(t, c.react)
		test.Target = c.target
		res, err := inBubble(t, test)
		if err != nil || res.Verdict != Valid {
			t.Errorf("%s: %s: %s, error %v", name, res.Verdict, res.Reason, err)
			continue
		}

		first, second := res.Recorded.History.Strikes[0], res.Recorded.History.Strikes[1]
		if (first.Heal-c.heal).Abs() > sec || (second.Start-c.next).Abs() > sec {
			t.Errorf("%s: the heal came at %s and the next fault at %s, want %s and %s", name, first.Heal, second.Start, c.heal, c.next)
		}
		if rest := res.Recorded.Info.LoadEnd - second.End; rest < pacing.ClusterRest(0) || rest > 12*sec {
			t.Errorf("%s: the load ended %s after the last fault", name, rest)
		}
	}
}

func TestAFaultIsOmittedIfEarlierOnesLastBeyondItsLatestStart(t *testing.T) {
	for name, c := range map[string]struct {
		target Target
		latest time.Duration
		want   history.StrikeState
	}{
		"in time":              {ledTarget{succession: 10 * sec}, 20 * sec, history.Healed},
		"too late":             {ledTarget{succession: 10 * sec}, 2 * sec, history.Planned},
		"the next node's turn": {fakeTarget{}, 2 * sec, history.Healed},
	} {
		test := pacedTest(t, outageUntil(0))
		test.Target = c.target
		strikes := test.Nemesis[0].(script)
		strikes[1] = strikes[0]
		strikes[1].Optional = true
		strikes[1].Latest = c.latest
		res, err := inBubble(t, test)
		if err != nil || res.Verdict != Valid {
			t.Fatalf("%s: %s: %s, error %v", name, res.Verdict, res.Reason, err)
		}
		if got := res.Recorded.History.Strikes[1].State; got != c.want {
			t.Errorf("%s: the second fault is %s, want %s", name, got, c.want)
		}
	}
}

func TestPacedFaultsStopIfANodeDoesNotReturn(t *testing.T) {
	for outage, want := range map[time.Duration]Validity{90 * sec: Unknown, time.Hour: Invalid} {
		res, err := inBubble(t, pacedTest(t, outageUntil(outage, "n2")))
		if err != nil || res.Verdict != want {
			t.Fatalf("an outage of %s: %s: %s, error %v", outage, res.Verdict, res.Reason, err)
		}
		if second := res.Recorded.History.Strikes[1]; second.State != history.Planned || res.Recorded.Info.LoadEnd > 90*sec {
			t.Errorf("an outage of %s: the second fault is %s, and the load took %s", outage, second.State, res.Recorded.Info.LoadEnd)
		}
	}
}

func TestARunThatOmitsARepeatedFaultIsInconclusive(t *testing.T) {
	test := pacedTest(t, outageUntil(90*sec, "n2"))
	strikes := test.Nemesis[0].(script)
	strikes[1] = strikes[0]
	res, err := inBubble(t, test)
	if err != nil || res.Verdict != Unknown || !strings.Contains(res.Reason, "no more faults were injected") {
		t.Errorf("%s: %s, error %v", res.Verdict, res.Reason, err)
	}
}

func TestASlowReturnAfterTheLastPacedFaultIsNoted(t *testing.T) {
	test := pacedTest(t, outageUntil(90*sec, "n2"))
	test.Nemesis[0] = test.Nemesis[0].(script)[:1]
	res, err := inBubble(t, test)
	if err != nil || !strings.Contains(strings.Join(res.Notes, " "), "its clients were not served within") {
		t.Errorf("the notes are %q, error %v", res.Notes, err)
	}
}

func TestAnOptionalPacedFaultMayOnlyBeUnsupported(t *testing.T) {
	for want, fault := range map[Validity]fakeFault{
		Valid:   {node: "n1", refuse: errors.New("no FUSE")},
		Unknown: {node: "n1", noEffect: true},
	} {
		test := pacedTest(t, outageUntil(0))
		test.Nemesis[0].(script)[0] = Strike{For: sec, Fault: fault, Paced: true, Optional: true}
		res, err := inBubble(t, test)
		if isIncomplete := slices.Contains(res.NeverInjected, fault.Name()); err != nil || res.Verdict != want || isIncomplete != (want == Valid) {
			t.Errorf("%+v: %s without %q, error %v", fault, res.Verdict, res.NeverInjected, err)
		}
	}
}

func TestFixedAddressesAreNotedButLeaveTheVerdictComplete(t *testing.T) {
	for refusal, isComplete := range map[error]bool{
		FixedAddress{Reason: "its address is fixed"}:   true,
		errors.New("the host cannot change addresses"): false,
	} {
		test := pacedTest(t, outageUntil(0))
		test.Nemesis[0].(script)[0] = Strike{For: sec, Fault: fakeFault{refuse: refusal}, Paced: true, Optional: true}
		res, err := inBubble(t, test)
		isNoted := strings.Contains(strings.Join(res.Notes, " "), refusal.Error())
		if err != nil || res.Verdict != Valid || (len(res.NeverInjected) == 0) != isComplete || !isNoted {
			t.Errorf("%v: %s without %q, notes %q, error %v", refusal, res.Verdict, res.NeverInjected, res.Notes, err)
		}
	}
}
