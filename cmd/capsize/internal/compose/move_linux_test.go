package compose

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

const runMoving = "capsize run compose.yaml --allow-command --workload register --rate 20 --seed 1"

func TestAProjectThatResolvesAgainSurvivesMoves(t *testing.T) {
	for _, runtime := range []string{harness.VirtualRuntime, harness.NativeRuntime, harness.ContainerRuntime} {
		t.Run(runtime, func(t *testing.T) {
			w := newWorkspace(t, "testdata/move", "redis")
			t.Parallel()
			w.expect(runMoving+" --schedule overlapping.yaml --time-limit 5m --runtime "+runtime, exitcode.Valid, "under 6 faults")

			const resolves = `redis is at \S+, which is called \S*redis\S* `
			w.expect("cat results/runs/latest/nodes/app/server.log", 0, resolves+"redis does not resolve "+resolves)
			w.expect(`grep '"took_effect":true' results/runs/latest/faults.jsonl`, 0,
				`address changed from \S+ to \S+ on nginx, from \S+ to \S+ on app and from \S+ to \S+ on redis`,
				"Probes confirmed the partition on all 4 links")
		})
	}
}

func TestAProxyThatResolvesOnceIsCaught(t *testing.T) {
	forEachRuntime(t, harness.VirtualRuntime, func(t *testing.T, runtime string) {
		w := newWorkspace(t, "testdata/move", "redis")
		t.Parallel()
		run := runMoving + " --env UPSTREAM=literal --schedule app.yaml --time-limit 4s --runtime " + runtime
		w.expect(run, exitcode.Violation, "stayed down", "after move:app healed")
		if runtime == harness.VirtualRuntime {
			w.expect("capsize repro latest --allow-command", exitcode.Violation, "reproduced exactly")
		}
	})
}

func TestTheDefaultFaultsMoveTheServiceBehindAProxy(t *testing.T) {
	for upstream, want := range map[string]harness.Validity{"literal": harness.Invalid, "variable": harness.Valid} {
		t.Run(upstream, func(t *testing.T) {
			testtier.Nightly(t) // it takes a whole round of faults
			w := newWorkspace(t, "testdata/move", "redis")
			t.Parallel()
			res := w.runWithDefaults("--runtime", "simulation", "--rate", "20", "--seed", "1", "--env", "UPSTREAM="+upstream)
			if res.Verdict != want || len(res.Faults) == 0 {
				t.Fatalf("the run is %s after %d faults, want %s", res.Verdict, len(res.Faults), want)
			}
			if last := res.Faults[len(res.Faults)-1]; last.Fault != "move:app" || !last.TookEffect {
				t.Errorf("the last fault was %+v", last)
			}
		})
	}
}

func TestAStaticAddressDoesNotMove(t *testing.T) {
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	w.write("compose.yaml", `
services: {redis: {image: capsize-standin/redis, command: redis-server --protected-mode no, networks: {default: {ipv4_address: 10.231.81.9}}}}
networks: {default: {ipam: {config: [{subnet: 10.231.81.0/24}]}}}
`)
	w.expect(runMoving+" --nemesis move --runtime simulation", exitcode.Usage, "redis: its address is fixed in the Compose file")
}
