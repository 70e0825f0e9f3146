package lockstep_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func withDamage(serverFlags string, later ...string) plan {
	return plan{
		server: "quorum -peers {others:{name}} " + serverFlags, flags: "--nodes 3 --promises durable,read-your-writes",
		schedule: append([]string{fault("flip:n1:*.set", time.Second, 200*time.Millisecond)}, later...),
	}
}

func TestTheVerdictSaysHowFarDamageHasSpread(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for flags, want := range map[string]harness.Validity{"-checksum": harness.Valid, "": harness.Allowed, "-repair": harness.Invalid} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			o := withDamage(flags).run(t)
			o.wantVerdict(t, want)
			if detail := o.History.Strikes[0].Detail; !regexp.MustCompile(`^n1 damaged: flipped bit \d of byte \d+ in k\d+\.set$`).MatchString(detail) {
				t.Errorf("the fault is described as %q", detail)
			}
			if want == harness.Allowed && o.results.Findings[0].Guarantee != harness.DetectsDamage {
				t.Errorf("the finding breaks %s", o.results.Findings[0].Guarantee)
			}
		})
	}
}

func TestDamageIsDeterministicAndSurvivesAPowerLoss(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	p := withDamage("", fault("unplug:n1", 1250*time.Millisecond, 100*time.Millisecond))
	p.flags = "--nodes 3 --promises durable --require detects-damage"
	first, second := p.run(t), p.run(t)
	first.wantFinding(t, "phantom read", "after damage to n1")
	if first.file(t, "history.jsonl") != second.file(t, "history.jsonl") || first.file(t, "faults.jsonl") != second.file(t, "faults.jsonl") {
		t.Error("two runs with the same seed differ")
	}

	// The wrong value must still be there when the final reads begin.
	for _, index := range first.results.Findings[0].Wrong {
		if first.History.Find(index).Final {
			return
		}
	}
	t.Errorf("no final read was wrong:\n%s", first.output)
}

func TestRequestsTakeEffectWhileResponsesAreDropped(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	o := underFault(t, "clients:n2:one-way", "--op-timeout 200ms")
	o.wantVerdict(t, harness.Valid)

	s := o.History.Strikes[0]
	var lateWrites []history.Pair // long after their clients had to reconnect
	final := map[any]bool{}
	for _, p := range o.History.Pairs {
		if p.Node == "n2" && p.Call > s.Start+time.Second && p.Return < s.Heal && !p.OnlyReads() {
			lateWrites = append(lateWrites, p)
		}
		if elements, isList := history.Elements(p.Output); isList && p.Final {
			for _, e := range elements {
				final[e] = true
			}
		}
	}
	for _, p := range lateWrites {
		if p.Outcome != history.Info || !final[p.Input] {
			t.Errorf("the write of %v ended with %s (%s), and took effect: %t", p.Input, p.Outcome, p.Error, final[p.Input])
		}
	}
	if len(lateWrites) == 0 || !strings.Contains(s.Detail, "responses from n2") {
		t.Errorf("%d writes were sent during the fault %q", len(lateWrites), s.Detail)
	}
}
