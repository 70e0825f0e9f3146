package nights

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// proved returns a finding with some proofs. The first operation of each is the wrong one.
func proved(name string, proofs ...[]int) harness.Finding {
	f := harness.Finding{Name: name}
	for _, ops := range proofs {
		f.Wrong = append(f.Wrong, ops[0])
		f.Proofs = append(f.Proofs, harness.Proof{Wrong: ops[0], Ops: ops})
	}
	for _, op := range proofs[0] {
		f.Ops = append(f.Ops, record.OpResult{Index: op})
	}
	return f
}

// nightWith returns a night whose runs all have some findings, the worst first.
func nightWith(night, runs int, findings ...harness.Finding) []Run {
	return with(nightOf(night, runs), func(r *Run) {
		r.Verdict = harness.Invalid
		r.SetObservations(harness.Results{Verdict: harness.Invalid, Findings: findings})
	})
}

func TestFindingsThatRestOnTheSameOperationsAreOneFailure(t *testing.T) {
	loss := proved(lost, []int{1, 90}, []int{2, 90})
	stale := proved("stale read", []int{10, 1}, []int{11, 2})
	missed := proved("missed own write", []int{11, 5})
	first, second := nightWith(1, 1, loss), nightWith(2, 1, loss, stale, missed)
	if n := wantLast(t, State{}, exitcode.Valid, oneKnown, first, second); n.Known[0].Symptoms != "stale read; missed own write" {
		t.Errorf("the failure is %+v", n.Known[0])
	}
	wantLast(t, accepting(lost), exitcode.Valid, oneKnown, second)

	for _, independent := range []harness.Finding{
		proved("stale read", []int{12, 5}),
		proved("stale read", []int{10, 1}, []int{12, 5}), // the loss explains only one
		proved("stale read", []int{12, 90}),              // it shares an operation that is not wrong
	} {
		wantLast(t, State{}, exitcode.Violation, "First seen in db: stale read.", first, nightWith(3, 1, loss, independent))
	}
	wantLast(t, accepting("stale read"), exitcode.Violation, lostIsNew, nightWith(1, 1, stale), second)
}

func TestAFailureToRecoverIsASymptomOfANodeThatStaysDown(t *testing.T) {
	restarted := harness.Finding{Name: "crash", Crash: "no log"}
	down := harness.Finding{Name: "crash", Crash: "no log", StayedDown: true}
	outage := harness.Finding{Name: "no recovery", Guarantee: harness.Recovers}
	first, second := nightWith(1, 1, restarted), nightWith(2, 1, outage, down)
	wantLast(t, State{}, exitcode.Valid, oneKnown, first, second)
	wantLast(t, State{}, exitcode.Violation, "First seen in db: no recovery.", first, second, nightWith(3, 1, restarted, outage))
}

func TestACrashWithAnotherNameInEachRunIsOneFailure(t *testing.T) {
	lease := func(name string) some { return times(1, "crash:no lease for "+name+":renew") }
	first, second := nightOf(1, 10, lease("ann"), lease("bob"), lease("eve")), nightOf(2, 10, lease("joe"))
	n := wantLast(t, State{}, exitcode.Violation, "First seen in db: crash.", first)
	wantLast(t, State{}, exitcode.Valid, oneKnown, first, second)
	wantLast(t, accepting(string(n.New[0].Identity)), exitcode.Valid, oneKnown, second)
	wantLast(t, State{}, exitcode.Violation, "First seen in db: crash.", first, nightOf(2, 10, times(1, "crash:two leases for joe:renew")))
}

func TestACrashThatWasStoredWithARandomFileNameStaysKnown(t *testing.T) {
	crash := func(description string) harness.Finding { return harness.Finding{Name: "crash", Crash: description} }
	const stored, masked = "panic: open qzkxwvbn.job: file exists, in spool.Put", "panic: open N file exists, in spool.Put"
	old, first := nightWith(1, 50, crash(stored)), nightWith(2, 50, crash(masked))
	if n := wantLast(t, State{}, exitcode.Valid, oneKnown, old, first); len(n.Fixed) > 0 {
		t.Errorf("the old name counts as fixed: %+v", n.Fixed)
	}
	for _, key := range []string{stored, "panic: open NAME: file exists, in spool.Put"} {
		wantLast(t, accepting("crash ("+key+")"), exitcode.Valid, oneKnown, first)
	}

	fixedName := nightWith(1, 50, crash("panic: open manifest: file exists, in spool.Put"))
	wantLast(t, State{}, exitcode.Violation, "First seen in db: crash.", fixedName, first)
}

func TestAnUpgradeKeepsCrashesAndSymptomsKnown(t *testing.T) {
	crash := func(now, formerly string) harness.Finding {
		return harness.Finding{Name: "crash", Crash: now, Log: formerly}
	}
	old := nightWith(1, 50, crash("INFO closing", ""), crash("no lease for ann", ""), harness.Finding{Name: lost}, harness.Finding{Name: "stale read"})
	old = with(old, func(r *Run) { r.Format = withoutSymptoms })

	empty := crash("the log is empty", "INFO closing")
	findings := []harness.Finding{empty, crash("no lease for NAME", "no lease for bob"), proved(lost, []int{1}), proved("stale read", []int{2, 1})}
	first := nightWith(2, 50, findings...)
	if n := wantLast(t, State{}, exitcode.Valid, "No new failures. 3 known failures still occur.", old, first); len(n.Fixed) > 0 {
		t.Errorf("the old names count as fixed: %+v", n.Fixed)
	}
	another := nightWith(3, 1, slices.Insert(findings, 0, crash("two leaders", "INFO closing"))...)
	wantLast(t, State{}, exitcode.Violation, "First seen in db: crash.", old, first, another)
	wantLast(t, accepting("crash (INFO closing)"), exitcode.Valid, oneKnown, nightWith(1, 1, empty))
}

func TestAListedSymptomIsNotNewWhenItComesAlone(t *testing.T) {
	first := nightWith(1, 1, proved(lost, []int{1}), proved("stale read", []int{2, 1}))
	alone := nightWith(2, 1, proved("stale read", []int{2}))
	wantLast(t, State{}, exitcode.Valid, oneKnown, first, alone)
	withoutSymptom := nightWith(1, 1, proved(lost, []int{1}))
	wantLast(t, State{}, exitcode.Violation, "First seen in db: stale read.", withoutSymptom, alone)
}

func TestAnIdentityHasNoRemainsOfAPrefix(t *testing.T) {
	const stored, today = "N N N Unsupported volume N version N", "Unsupported volume N version N"
	crash := harness.Finding{Name: "crash", Crash: stored}
	if got := IdentityOf(crash); got.Detail() != today {
		t.Errorf("the identity is %s", got)
	}
	wantLast(t, accepting("crash ("+stored+")"), exitcode.Valid, oneKnown, nightWith(1, 1, crash))

	old := Run{Format: runFormat, Observed: &[]Observation{{Identity: identityOf("crash", stored), Anomaly: "crash"}}}
	if old.Migrate(); old.Observations()[0].Identity.Detail() != today {
		t.Errorf("a stored line has %+v", old.Observations())
	}
}

func TestAFindingWithoutABetterNameIsASymptom(t *testing.T) {
	loss, unnamed := proved(lost, []int{1}), proved("non-linearizable", []int{7})
	unnamed.Guarantee = harness.Linearizable
	first := nightWith(1, 1, loss)
	wantLast(t, State{}, exitcode.Valid, oneKnown, first, nightWith(2, 1, loss, unnamed))
	wantLast(t, State{}, exitcode.Violation, "First seen in db: non-linearizable.", first, nightWith(2, 1, unnamed))
}
