package harnesstest

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

const (
	terminateEnds rule = "Terminate must shut a node down and keep it down until Restart"
	wipeBack      rule = "Restart must bring back a node that was killed and wiped"
	wipeEmpties   rule = "Wipe must erase a dead node's disk, so that wiping every node loses all acknowledged writes"
)

// testKill kills and restarts one node, and then all. If the target supports it, it does the same with a request to
// end.
func (k *targetKit) testKill(forgetful bool) {
	k.t.Helper()
	if _, ok := k.nodes[0].(harness.Killer); !ok {
		k.skipped("Killer")
		return
	}
	k.testEnd("killed", killStops, forgetful, func(n harness.Node) error { return k.do(n.(harness.Killer).Kill) })
	if _, ok := k.nodes[0].(harness.Stopper); !ok {
		k.skipped("Stopper")
		return
	}
	k.testEnd("terminated", terminateEnds, forgetful, func(n harness.Node) error { return k.do(n.(harness.Stopper).Terminate) })
}

// testEnd ends and restarts one node, and then all. The rule is for nodes that do not end.
func (k *targetKit) testEnd(done string, ends rule, forgetful bool, end func(harness.Node) error) {
	k.t.Helper()
	victim, rest := k.nodes[0], k.nodes[1:]
	before := k.processState(victim)
	if err := end(victim); err != nil {
		ends.fatal(k.t, "%s could not be %s: %v", victim.Name(), done, err)
	}
	if k.firstAnswer(victim) != nil {
		ends.broken(k.t, "%s was %s but still responds", victim.Name(), done)
	}
	k.checkState(victim, "was "+done, harness.Dead, 0, true)
	k.testDeadline("an operation", victim, k.answer)
	if len(rest) > 1 {
		if _, err := k.putUntilOK(rest[0]); err != nil {
			killSpares.broken(k.t, "only %s was %s, but %s does not accept writes: %v", victim.Name(), done, rest[0].Name(), err)
		}
	}
	k.must(restartBack, victim.(harness.Killer).Restart, "restart %s", victim.Name())
	k.mustWork(restartBack, k.nodes, "%s was %s and restarted", victim.Name(), done)
	k.checkState(victim, "was restarted", harness.Running, before.PID, false)
	if !forgetful {
		k.testRestartAll(done, ends, end)
	}
}

// checkState checks the state of a node's process, and whether it has this PID or another one.
func (k *targetKit) checkState(node harness.Node, what string, want harness.RunState, pid int, same bool) {
	k.t.Helper()
	v := k.processState(node)
	if v.State != "" && (v.State != want || (v.PID == pid) != same || v.ByItself) {
		processStates.broken(k.t, "%s %s, but ProcessState reports State %q, PID %d and ByItself %t (PID for comparison: %d)",
			node.Name(), what, v.State, v.PID, v.ByItself, pid)
	}
}

// testRestartAll stops all nodes and restarts them. An acknowledged value must survive, although no node was left that
// could have copied it to the others.
func (k *targetKit) testRestartAll(done string, r rule, end func(harness.Node) error) {
	k.t.Helper()
	value, err := k.putUntilOK(k.nodes[0])
	if err != nil {
		restartBack.fatal(k.t, "a write failed with no fault active: %v", err)
	}
	for _, node := range k.nodes {
		if err := end(node); err != nil {
			r.broken(k.t, "%s could not be %s: %v", node.Name(), done, err)
		}
	}
	for _, node := range k.nodes {
		k.must(restartBack, node.(harness.Killer).Restart, "restart %s", node.Name())
	}
	for _, node := range k.nodes {
		if err := k.awaitValue(node, value, k.patience); err != nil {
			restartBack.broken(k.t, "an acknowledged write was lost after all nodes were %s and restarted: %v", done, err)
			return
		}
	}
}

// testPause pauses and resumes one node.
func (k *targetKit) testPause() {
	k.t.Helper()
	victim, rest := k.nodes[len(k.nodes)-1], k.nodes[:len(k.nodes)-1]
	pauser, ok := victim.(harness.Pauser)
	if !ok {
		k.skipped("Pauser")
		return
	}
	before := k.processState(victim)
	k.must(pauseStops, pauser.Pause, "pause %s", victim.Name())
	if k.firstAnswer(victim) != nil {
		pauseStops.broken(k.t, "%s is paused but still responds", victim.Name())
	}
	k.checkState(victim, "was paused", harness.Paused, before.PID, true)
	k.testDeadline("an operation", victim, k.answer)
	if len(rest) > 1 {
		if _, err := k.putUntilOK(rest[0]); err != nil {
			pauseStops.broken(k.t, "only %s is paused, but %s does not accept writes: %v", victim.Name(), rest[0].Name(), err)
		}
	}
	k.must(resumeBack, pauser.Resume, "resume %s", victim.Name())
	k.watchForRefused(k.nodes)
	k.mustWork(resumeBack, k.nodes, "%s was resumed", victim.Name())
	k.checkState(victim, "was resumed", harness.Running, before.PID, true)
}

// testWipe empties the disk of one node, which must work again afterwards, and then the disks of all, after which the
// data must be gone. Not every system can serve after that, so this must be the last test on a cluster.
func (k *targetKit) testWipe(forgetful bool) {
	k.t.Helper()
	if _, ok := k.nodes[0].(harness.DiskWiper); !ok {
		k.skipped("DiskWiper")
		return
	}
	if err := k.nodes[0].(harness.DiskWiper).CanWipe(); err != nil {
		k.t.Logf("not tested: the node does not support wiping: %v", err)
		return
	}
	k.wipe(k.nodes[:1])
	k.mustWork(wipeBack, k.nodes, "%s was wiped", k.nodes[0].Name())
	if forgetful {
		return
	}
	value, err := k.putUntilOK(k.nodes[0])
	if err != nil {
		wipeBack.fatal(k.t, "a write failed with no fault active: %v", err)
	}
	k.wipe(k.nodes)
	const pause = 20 * time.Millisecond
	const restart = 15 * time.Second // nodes that still had their data would answer by then
	for deadline := time.Now().Add(restart); time.Now().Before(deadline); time.Sleep(pause) {
		values, err := k.get(k.nodes[0])
		if err == nil && slices.Contains(values, value) {
			wipeEmpties.broken(k.t, "all disks were wiped, but %s still returns %d", k.nodes[0].Name(), value)
		}
		if err == nil {
			return
		}
	}
	k.t.Logf("all disks were wiped, and no node responded within %s", restart)
}

// wipe kills nodes, empties their disks and restarts them.
func (k *targetKit) wipe(nodes []harness.Node) {
	k.t.Helper()
	for _, n := range nodes {
		k.must(killStops, n.(harness.Killer).Kill, "kill %s", n.Name())
	}
	for _, n := range nodes {
		k.must(wipeBack, n.(harness.DiskWiper).Wipe, "wipe %s, which is dead", n.Name())
	}
	for _, n := range nodes {
		k.must(wipeBack, n.(harness.Killer).Restart, "restart %s, which was wiped", n.Name())
	}
}
