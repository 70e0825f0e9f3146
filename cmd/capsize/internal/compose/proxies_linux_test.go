package compose

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestClientsReachAnApplicationThroughItsProxy(t *testing.T) {
	// What each proxy logs when it gets the stop signal of its image.
	for proxy, farewell := range map[string]string{"nginx": "gracefully shutting down", "haproxy": "Proxy app stopped"} {
		for _, runtime := range []string{harness.VirtualRuntime, harness.NativeRuntime, harness.ContainerRuntime} {
			t.Run(proxy+"/"+runtime, func(t *testing.T) {
				if proxy != "nginx" || runtime != harness.VirtualRuntime {
					testtier.Nightly(t)
				}
				w := newWorkspace(t, "testdata/proxies", "redis")
				t.Parallel()
				w.expect("chmod 644 haproxy.cfg", 0)
				run := "capsize run compose.yaml --allow-command --env COMPOSE_PROFILES=" + proxy + " --runtime " + runtime +
					" --workload register --nemesis stop:" + proxy + " --time-limit 5s --interval 3s --fault-duration 300ms --rate 30 --seed 1"

				w.expect(run, exitcode.Valid, "http to "+proxy+" on port 80")
				w.expect("cat results/runs/latest/nodes/"+proxy+"/server.log", 0, `"PUT /kv/`, farewell)

				w.expect(run+" --env CACHE=yes", exitcode.Violation, "reads were stale")
				if runtime == harness.VirtualRuntime {
					w.expect("capsize repro latest --allow-command", exitcode.Violation, "reproduced exactly")
				}
			})
		}
	}
}
