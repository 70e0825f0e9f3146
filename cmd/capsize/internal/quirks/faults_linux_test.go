package quirks

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/quirks/flawed"
	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// exposer is a fault, and a flaw of the kind that the fault exists to find.
type exposer struct {
	fault string
	flaw  flawed.Flaw
	// strikes is set for a fault that finds its flaw only by chance, such as by the choice of call sites. Otherwise one must be enough.
	strikes int
	span    time.Duration // of all strikes together; 0 means 2 s
}

// fillSpan allows for the injection, which takes seconds if several runs fill real disks at once.
const fillSpan = 5 * time.Second

var exposers = []exposer{
	{fault: "partition:n1,n2|n3", flaw: flawed.StaleAfterTimeout},
	{fault: "refuse:n1,n2|n3", flaw: flawed.StaleAfterError},
	{fault: "clients:n3", flaw: flawed.ExpiresWithClients},
	{fault: "flap:n3:1s", flaw: flawed.ReconnectsOnce, span: 5 * time.Second},
	{fault: "swizzle", flaw: flawed.PromotesItself},
	{fault: "stagger:n3", flaw: flawed.PromotesItself},
	{fault: "pause:n3", flaw: flawed.BlamesThePrimary},
	{fault: "stall:n1:4ms", flaw: flawed.SleepsToSynchronize, strikes: 160, span: 16 * time.Second},
	{fault: "kill:n1", flaw: flawed.BuffersWrites},
	{fault: "kill:n1", flaw: flawed.SwallowsAfterRestart},
	{fault: "stop:n1", flaw: flawed.BadCheckpoint},
	{fault: "roll:n1", flaw: flawed.BadCheckpoint},
	{fault: "move:n1", flaw: flawed.ResolvesOnce},
	{fault: "wipe:n3", flaw: flawed.RemembersPositions},
	{fault: "unplug:all", flaw: flawed.NeverSyncs},
	{fault: "flip:n3", flaw: flawed.SkipsCorruptRecords},
	{fault: "truncate:n3", flaw: flawed.RemembersPositions},
	{fault: "slow:n1", flaw: flawed.RejectsLateWrites},
	{fault: "loss:n1", flaw: flawed.RetriesLateWrites, span: 4 * time.Second},
	{fault: "throttle:n1:1kB/s", flaw: flawed.AcknowledgesLateWrites, span: 4 * time.Second},
	{fault: "reset:n3", flaw: flawed.NeverResubscribes},
	{fault: "disconnect:n1", flaw: flawed.ResendsWrites},
	{fault: "fill:n1", flaw: flawed.RepairsLater, span: fillSpan},
	{fault: "fill:n1", flaw: flawed.KeepsTornRecord, span: fillSpan},
	{fault: "fill:n1", flaw: flawed.StaysReadOnly, span: fillSpan},
	{fault: "hang:n1", flaw: flawed.RejectsSlowSyncs},
	{fault: "eio:n1:fsync", flaw: flawed.IgnoresSyncErrors},
	{fault: "squeeze:n1:cpu=0.01", flaw: flawed.RejectsSlowWork, span: 4 * time.Second},
	{fault: "clock:n3:-30s", flaw: flawed.TrustsTimestamps},
	{fault: "leave:n3", flaw: flawed.RemembersPositions},
	{fault: "admin:n1:compact", flaw: flawed.CompactsTooMuch},
	{fault: "interrupt:n1:compact:1s", flaw: flawed.CompactsInPlace, strikes: 4, span: 6 * time.Second},
	{fault: "upgrade:n1", flaw: flawed.ChangesChecksum},
}

func (e exposer) kind() string { return faultname.Kind(e.fault) }

func TestEveryFaultHasABrokenServer(t *testing.T) {
	for _, kind := range nemesis.All() {
		if !slices.ContainsFunc(exposers, func(e exposer) bool { return e.kind() == kind.Name }) {
			t.Errorf("nothing shows that the fault %s can find a bug: add a flaw to package flawed, and list it in exposers", kind.Name)
		}
	}
}

// goRuntimes run only targets that are written in Go.
var goRuntimes = []runtime{
	{name: "in-process", runtime: harness.VirtualRuntime, atOnce: 2},
	{name: "local", runtime: harness.LocalRuntime, atOnce: 8},
}

// unsupportedFaults has the kinds of fault that each runtime must refuse.
var unsupportedFaults = map[string][]string{
	"in-process": {"stall", "unplug", "flip", "truncate", "eio", "squeeze", "upgrade", "move", "disconnect"},
	"local": {
		"refuse", "clients", "stall", "stop", "wipe", "unplug", "flip", "truncate", "loss", "throttle", "fill", "hang", "eio", "squeeze", "clock",
		"leave", "admin", "interrupt", "upgrade", "move", "roll", "disconnect",
	},
	"native":     {"stall"},
	"containers": {"stall"},
}

// plan injects the fault into a server with the given flaw.
func (e exposer) plan(flaw flawed.Flaw, r runtime, executable string, seed uint64) plans.Plan {
	const quietTime = time.Second // before and after the faults
	span := cmp.Or(e.span, 2*time.Second)
	p := plans.Plan{
		Runtime: r.runtime, Nodes: 3, Workload: "append", Seed: &seed, Rate: 100, OpTimeout: opTimeout,
		TimeLimit: span + 2*quietTime + r.slowFaults/2,
	}
	strikes := max(e.strikes, 1)
	interval := span / time.Duration(strikes)
	for i := range strikes {
		p.Schedule = append(p.Schedule, nemesis.Line{At: quietTime + time.Duration(i)*interval, For: interval * 3 / 4, Fault: e.fault})
	}

	if slices.Contains(goRuntimes, r) {
		p.Target = flawedTarget{flaw}.Name()
		return p
	}

	command := func(flaw flawed.Flaw) plans.Command {
		return append(r.command("flawed", executable), string(flaw), "{name}")
	}
	p.Run = command(flaw)
	p.Speaks = "http"
	p.Failover = 100 * time.Millisecond
	p.Admin = []string{"compact=POST /compact"}
	p.Promises = "linearizable,detects-damage"
	if e.kind() == "upgrade" {
		p.Run = command(flawed.None)
		p.UpgradeTo = command(flaw).String() + " new"
	}
	return p
}

// Each change runs one seed in two simulations. The nightly tier runs ten seeds in every runtime.
func TestEveryFaultFindsItsFlaw(t *testing.T) {
	nativetest.Need(testtier.System(t))
	executable := build(t, "flawed")
	for _, r := range testtier.Sweep([]runtime{goRuntimes[0], runtimes[0]}, slices.Concat(goRuntimes, runtimes)) {
		t.Run(r.name, func(t *testing.T) {
			if r.runtime == harness.ContainerRuntime {
				containerstest.Need(testtier.System(t))
			}
			slots := make(chan struct{}, r.atOnce)
			for _, e := range exposers {
				e.test(t, r, executable, slots)
			}
		})
	}
}

func (e exposer) test(t *testing.T, r runtime, executable string, slots chan struct{}) {
	prefix := e.kind() + "/" + string(e.flaw) + "/"
	if slices.Contains(unsupportedFaults[r.name], e.kind()) {
		t.Run(prefix+"refused", func(t *testing.T) {
			file := writePlan(t, e.plan(e.flaw, r, executable, *casesSeed))
			wantResult(t, ".", "run --allow-command --out "+t.TempDir()+" "+file, cli.ExitUsage, e.kind())
		})
		return
	}

	want := func(name string, verdict harness.Validity, p plans.Plan) {
		t.Run(prefix+name, func(t *testing.T) {
			t.Parallel()
			slots <- struct{}{}
			defer func() { <-slots }()
			res := run(t, p)
			t.Logf("%s: %s", res.Verdict, res.Reason)
			if res.Verdict != verdict {
				t.Errorf("want %s for this plan:\n%s", verdict, p.Text())
			}
		})
	}
	for i := range testtier.Sweep[uint64](1, 10) {
		want(fmt.Sprint("seed-", *casesSeed+i), harness.Invalid, e.plan(e.flaw, r, executable, *casesSeed+i))
	}

	// The violation must need both the flaw and the fault. In real time, a busy host is itself a fault for some flaws.
	want("without-flaw", harness.Valid, e.plan(flawed.None, r, executable, *casesSeed))
	if testtier.IsNightly() && r.runtime == harness.VirtualRuntime && e.kind() != "upgrade" {
		healthy := e.plan(e.flaw, r, executable, *casesSeed)
		healthy.Schedule = nil
		healthy.Nemesis = "none"
		want("without-fault", harness.Valid, healthy)
	}
}
