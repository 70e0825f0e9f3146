package compose

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestKeysDecideTheVerdictInEveryRuntime(t *testing.T) {
	for dir, want := range map[string]struct {
		exit    int
		pattern string
	}{
		"post-start":    {exitcode.Violation, "acknowledged writes were lost"},
		"restart-order": {exitcode.Valid, "redis to primary and replica"},
		"network-name":  {exitcode.Valid, "redis to primary and replica"},
		"build-tags":    {exitcode.Valid, "redis to primary and replica"},
	} {
		for _, runtime := range []string{harness.VirtualRuntime, harness.NativeRuntime, harness.ContainerRuntime} {
			t.Run(dir+"/"+runtime, func(t *testing.T) {
				if runtime != harness.VirtualRuntime {
					testtier.Nightly(t)
				}
				w := newWorkspace(t, "testdata/"+dir, "redis")
				t.Parallel()
				w.expect("capsize run compose.yaml --start-timeout 1m --runtime "+runtime+onePowerLoss, want.exit, want.pattern)
			})
		}
	}
}

// Many projects of MongoDB initiate their replica set in this way.
func TestAHealthCheckRunsDuringTheStartAlthoughNoServiceWaitsForIt(t *testing.T) {
	w := newWorkspace(t, "testdata/restart-order", "redis")
	t.Parallel()
	w.write("compose.override.yaml", `services:
  replica:
    command: [sh, -c, "sleep 3; exec redis-server --dir /data --protected-mode no --replicaof primary 6379"]
    healthcheck: {test: [CMD, redis-cli, -h, primary, eval, "redis.log(redis.LOG_WARNING, 'the check has run')", "0"], interval: 1s}`)
	w.expect("capsize run compose.yaml --allow-command --runtime simulation --nemesis none --time-limit 2s --rate 30 --seed 1", exitcode.Valid)
	w.expect("cat results/runs/latest/nodes/primary/server.log", 0, "the check has run")
}

// These cases change the project restart-order. They are simulated, so their long waits cost nothing.
func TestARestartFollowsComposeOrTheEngine(t *testing.T) {
	primaryAfter := func(restart string) string {
		return `primary: {command: [sh, -c, "if [ -e /data/appendonlydir ]; then ` + restart +
			`; fi; exec redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always"]`
	}
	const (
		tolerant   = `replica: {command: redis-server --dir /data --protected-mode no --replicaof primary 6379}`
		hooks      = `pre_start: [{command: [sh, -c, "echo ran; : >/data/prepared"]}], post_start: [{command: [sh, -ec, "[ -e /data/prepared ]; echo ran"]}]`
		countHooks = "cat nodes/replica/post_start.log nodes/replica-pre-start-1/server.log | grep -c ran"
		outage     = "{at: 2s, for: 1s, fault: 'unplug:all'}"
	)

	for name, c := range map[string]struct {
		services, schedule string
		exit               int
		pattern            string
		hookRuns           string
	}{
		"a wait outlasts the heal": {services: primaryAfter("sleep 35") + "}", schedule: outage, pattern: "replica started later"},
		"a fault prolongs the wait": {
			services: primaryAfter("sleep 25") + "}", schedule: outage + ", {at: 25s, for: 1s, fault: 'kill:primary'}",
		},
		"the dependency needs the dependent": {
			services: primaryAfter("until redis-cli -h replica ping; do sleep 1; done") + ", healthcheck: {retries: 5}}, " + tolerant,
			schedule: outage, pattern: "although it depends on primary, which is unhealthy",
		},
		"another fault keeps the dependency down": {
			services: tolerant, schedule: "{at: 2s, for: 10s, fault: 'kill:primary'}, {at: 3s, for: 1s, fault: 'kill:replica', lane: 1}",
			pattern: "although it depends on primary, which is down",
		},
		"a crash stays one":     {services: primaryAfter("exit 3") + "}", schedule: outage, exit: exitcode.Violation, pattern: "crashed"},
		"Compose repeats hooks": {services: "replica: {" + hooks + "}", schedule: outage, hookRuns: "4"},
		"a policy does not":     {services: "replica: {restart: always, " + hooks + "}", schedule: outage, hookRuns: "2"},
		"a wipe does":           {services: "replica: {restart: always, " + hooks + "}", schedule: "{at: 2s, for: 1s, fault: 'wipe:replica'}", hookRuns: "4"},
		"a fault interrupts a hook": {
			services: "replica: {post_start: [{command: sleep 3}]}", schedule: outage + ", {at: 6500ms, for: 1s, fault: 'unplug:replica'}",
		},
		"a hook fails": {
			services: `replica: {post_start: [{command: [sh, -c, "echo refused; exit 7"]}]}`, schedule: outage,
			exit: exitcode.Environment, pattern: "post_start hook of replica has failed: exit code 7 .*refused",
		},
	} {
		t.Run(name, func(t *testing.T) {
			testtier.Nightly(t)
			w := newWorkspace(t, "testdata/restart-order", "redis")
			t.Parallel()
			w.write("compose.override.yaml", "services: {"+c.services+"}")
			w.write("schedule.yaml", "["+c.schedule+"]")
			w.expect("capsize run compose.yaml --allow-command --runtime simulation --schedule schedule.yaml --time-limit 60s --rate 10 --seed 1",
				c.exit, c.pattern)
			if c.hookRuns != "" {
				w.expect("cd results/runs/latest && "+countHooks, 0, "^"+c.hookRuns+"$")
			}
		})
	}
}
