package harnesstest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// FaultKit holds the settings of [TestFault]. Fields that are zero have the defaults given beside them.
type FaultKit struct {
	Nodes    int           // number of nodes; 5
	Patience time.Duration // how long the cluster may take to recover; 60 s
	Answer   time.Duration // how long a call may take; 2 s
	Hold     time.Duration // how long the fault lasts, under load; 1 s
}

// The rules for faults.
const (
	faultName        rule = "a fault must have a name without whitespace, because users type it"
	faultSupports    rule = "Supports must return nil if the cluster supports the fault, and otherwise an error that explains why not"
	faultInjection   rule = "an injection must describe the fault in Detail, name the affected nodes, and provide a Heal function"
	faultHurts       rule = "Inject must disrupt the cluster, and must not return until the fault is active"
	faultProof       rule = "a fault must prove that it took effect, through Evidence or EvidenceAfterHeal, and describe what it measured"
	faultHeals       rule = "Heal must undo the fault, even if the context passed to Inject has been canceled"
	faultSeed        rule = "the choices that Inject makes must depend only on rng and on the current leader"
	faultNoCandidate rule = "if no node is eligible, Inject must either return ErrNoCandidate or succeed on whatever remains, and Heal " +
		"must not restart nodes that the fault did not stop"
	faultUndone rule = "if Inject returns an error, it must first undo any partial changes"
)

// TestFault injects the fault into a cluster of the target, under a little load, and checks its effect, its evidence
// and its heal. The target must support the fault, and its clients need the methods of at least one workload.
func TestFault(t testing.TB, fault harness.Fault, target harness.Target) {
	t.Helper()
	FaultKit{}.Test(t, fault, target)
}

// Test is [TestFault] with these settings.
func (k FaultKit) Test(t testing.TB, fault harness.Fault, target harness.Target) {
	t.Helper()
	kit := k.start(t, fault, target)
	defer func() { _ = kit.cluster.Stop(context.WithoutCancel(t.Context())) }()
	if fault.Name() == "" || strings.ContainsAny(fault.Name(), " \t\n") {
		faultName.broken(t, "the fault's name is %q", fault.Name())
	}
	kit.testSupports()
	if err := kit.awaitWorking(kit.nodes); err != nil {
		t.Fatalf("%s is not working even before the fault is injected: %v", target.Name(), err)
	}
	for seed := range uint64(3) {
		kit.testStrike(seed)
	}
	kit.testInterrupted()
	kit.testNoCandidate()
}

// faultKit tests a fault on a cluster.
type faultKit struct {
	*testbed
	fault harness.Fault
	nodes []harness.Node
	hold  time.Duration
}

func (k FaultKit) start(t testing.TB, fault harness.Fault, target harness.Target) *faultKit {
	t.Helper()
	k.Nodes = cmp.Or(k.Nodes, 5)
	k.Patience = cmp.Or(k.Patience, time.Minute)
	k.Answer = cmp.Or(k.Answer, 2*time.Second)
	k.Hold = cmp.Or(k.Hold, time.Second)
	env := TargetKit{Nodes: k.Nodes, servers: new(buildServers(t, target))}.env(t)
	ctx, cancel := context.WithTimeout(t.Context(), k.Patience)
	defer cancel()
	if p, ok := fault.(harness.Preparer); ok {
		p.Prepare(&env)
	}
	cluster, err := target.Start(ctx, env)
	if err != nil {
		t.Fatalf("start %s: %v", target.Name(), err)
	}
	return &faultKit{newTestbed(t, cluster, k.Patience, k.Answer, "capsize-kit"), fault, cluster.Nodes(), k.Hold}
}

// bareCluster hides all optional interfaces of a cluster.
type bareCluster struct{ nodes []harness.Node }

type bareNode struct{ node harness.Node }

func (p bareCluster) Nodes() []harness.Node      { return p.nodes }
func (p bareCluster) Stop(context.Context) error { return nil }
func (n bareNode) Name() string                  { return n.node.Name() }
func (n bareNode) Dial(ctx context.Context) (harness.Client, error) {
	return n.node.Dial(ctx)
}

func (k *faultKit) testSupports() {
	k.t.Helper()
	if err := k.fault.Supports(k.cluster); err != nil {
		faultSupports.fatal(k.t, "this cluster does not support %s: %v", k.fault.Name(), err)
	}
	var without bareCluster
	for _, n := range k.nodes {
		without.nodes = append(without.nodes, bareNode{n})
	}
	if err := k.fault.Supports(without); err == nil || strings.TrimSpace(err.Error()) == "" {
		faultSupports.broken(k.t, "%s did not reject a cluster that has no optional interfaces (Supports returned %v)", k.fault.Name(), err)
	}
}

// inject injects the fault. It returns nil if the fault found no node to affect.
func (k *faultKit) inject(ctx context.Context, seed uint64) *harness.Injection {
	k.t.Helper()
	injection, err := k.fault.Inject(ctx, k.cluster, rand.New(rand.NewPCG(seed, 0)))
	if errors.Is(err, harness.ErrNoCandidate) {
		return nil
	}
	if err != nil {
		faultHurts.fatal(k.t, "inject %s: %v", k.fault.Name(), err)
	}
	if injection.Heal == nil {
		faultInjection.fatal(k.t, "Injection.Heal is nil")
	}
	return &injection
}

// awaitHealthy waits until the cluster has recovered, so that the next fault finds a healthy one.
func (k *faultKit) awaitHealthy(r rule, what string) {
	k.t.Helper()
	for _, node := range k.nodes {
		if v := k.processState(node); v.State != "" && v.State != harness.Running {
			r.broken(k.t, "%s, but %s is %s", what, node.Name(), v.State)
		}
	}
	k.mustWork(r, k.nodes, "%s", what)
	if recoverer, ok := k.cluster.(harness.Recoverer); ok {
		if err := k.do(recoverer.Recovered); err != nil {
			r.broken(k.t, "%s, but the cluster did not recover: %v", what, err)
		}
	}
}

// testStrike injects the fault twice with the same seed, which must affect the same nodes. Its choice may depend on the
// leader. So if another node leads the second time, it is injected once more.
func (k *faultKit) testStrike(seed uint64) {
	k.t.Helper()
	var ledBefore []string
	var chosenBefore string
	for i := range 3 {
		leaders := k.leaders()
		chosen := k.strike(seed)
		if i > 0 && slices.Equal(leaders, ledBefore) {
			if chosen != chosenBefore {
				faultSeed.broken(k.t, "given the same seed twice, %s chose %s and then %s", k.fault.Name(), chosenBefore, chosen)
			}
			return
		}
		ledBefore, chosenBefore = leaders, chosen
	}
}

// strike injects the fault, heals it, and returns the nodes that the fault chose.
func (k *faultKit) strike(seed uint64) (chosen string) {
	k.t.Helper()
	before := k.effects()
	ctx, cancel := context.WithTimeout(k.t.Context(), k.patience)
	injection := k.inject(ctx, seed)
	cancel() // Heal must not depend on this context
	if injection == nil {
		faultHurts.fatal(k.t, "%s found no eligible node in a healthy cluster", k.fault.Name())
	}
	k.checkInjection(*injection)
	failed := k.load()
	if !failed && k.effects() == before {
		faultHurts.broken(k.t, "%s was injected (%s), but every node is running, every operation succeeded and no traffic was blocked",
			k.fault.Name(), injection.Detail)
	}
	k.healWithEvidence(*injection)
	k.awaitHealthy(faultHeals, fmt.Sprintf("%s (%s) was healed", k.fault.Name(), injection.Detail))
	return fmt.Sprint(injection.Nodes, injection.Sides)
}

// checkInjection checks what an injection says about the nodes.
func (k *faultKit) checkInjection(injection harness.Injection) {
	k.t.Helper()
	if strings.TrimSpace(injection.Detail) == "" || (len(injection.Nodes) == 0 && len(injection.Sides) == 0) {
		faultInjection.broken(k.t, "incomplete injection (Detail %q, Nodes %v)", injection.Detail, injection.Nodes)
	}
	for _, name := range slices.Concat(append(injection.Sides, injection.Nodes)...) {
		if !slices.ContainsFunc(k.nodes, func(n harness.Node) bool { return n.Name() == name }) {
			faultInjection.broken(k.t, "the injection names the unknown node %q", name)
		}
	}
}

// healWithEvidence collects the evidence and heals the fault, in the same order as a run.
func (k *faultKit) healWithEvidence(injection harness.Injection) {
	k.t.Helper()
	ask := func(when string, proof func(context.Context) (harness.Evidence, error)) {
		if proof == nil {
			return
		}
		err := k.do(func(ctx context.Context) error {
			evidence, err := proof(ctx)
			if err == nil && (!evidence.TookEffect || strings.TrimSpace(evidence.Text) == "") {
				faultProof.broken(k.t, "%s returned TookEffect %v and Text %q", when, evidence.TookEffect, evidence.Text)
			}
			return err
		})
		if err != nil {
			faultProof.broken(k.t, "%s: %v", when, err)
		}
	}
	if injection.Evidence == nil && injection.EvidenceAfterHeal == nil {
		faultProof.broken(k.t, "the injection has neither Evidence nor EvidenceAfterHeal")
	}
	ask("Evidence", injection.Evidence)
	k.must(faultHeals, injection.Heal, "heal %s", k.fault.Name())
	ask("EvidenceAfterHeal", injection.EvidenceAfterHeal)
}

// load makes calls on all nodes during the fault, and reports whether any of them failed.
func (k *faultKit) load() bool {
	k.t.Helper()
	var group sync.WaitGroup
	failed := make([]bool, len(k.nodes))
	end := time.Now().Add(k.hold)
	base := k.last
	for i, node := range k.nodes {
		group.Go(func() {
			for n := int64(0); time.Now().Before(end); n++ {
				err := k.withClient(node, func(ctx context.Context, c harness.Client) error {
					return put(ctx, c, k.key, base+1+n*int64(len(k.nodes))+int64(i))
				})
				failed[i] = failed[i] || err != nil
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
	group.Wait()
	k.last += 1 << 32
	return slices.Contains(failed, true)
}

func (k *faultKit) leaders() []string {
	k.t.Helper()
	leaders, ok := k.cluster.(harness.Leaders)
	if !ok {
		return nil
	}
	var names []string
	if err := k.do(func(ctx context.Context) (err error) { names, err = leaders.Leaders(ctx); return err }); err != nil {
		k.t.Errorf("leaders: %v", err)
	}
	slices.Sort(names)
	return names
}

// testInterrupted injects the fault with a context that has ended. Afterwards the cluster must be healthy.
func (k *faultKit) testInterrupted() {
	k.t.Helper()
	ctx, cancel := context.WithCancel(k.t.Context())
	cancel()
	injection, err := k.fault.Inject(ctx, k.cluster, rand.New(rand.NewPCG(1, 0)))
	if err == nil && injection.Heal != nil {
		k.must(faultHeals, injection.Heal, "heal %s", k.fault.Name())
	}
	k.awaitHealthy(faultUndone, fmt.Sprintf("Inject returned %v for a canceled context", err))
}

// testNoCandidate injects the fault while every node is dead.
func (k *faultKit) testNoCandidate() {
	k.t.Helper()
	for _, node := range k.nodes {
		killer, ok := node.(harness.Killer)
		if !ok {
			return
		}
		if err := k.do(killer.Kill); err != nil {
			k.t.Fatalf("kill %s: %v", node.Name(), err)
		}
	}
	injection, err := k.fault.Inject(k.t.Context(), k.cluster, rand.New(rand.NewPCG(1, 0)))
	switch {
	case err == nil && injection.Heal != nil:
		err = k.do(injection.Heal)
	case errors.Is(err, harness.ErrNoCandidate):
		err = nil
	}
	if err != nil {
		faultNoCandidate.broken(k.t, "injecting or healing the fault failed while every node was dead: %v", err)
	}
	for _, node := range k.nodes {
		if v := k.processState(node); v.State != "" && v.State != harness.Dead {
			faultNoCandidate.broken(k.t, "%s was dead before the injection, but is %s after the fault healed", node.Name(), v.State)
		}
	}
}
