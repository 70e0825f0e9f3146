package compose

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestAScenarioNamesTheServicesOfAProject(t *testing.T) {
	inEachRuntime(t, "testdata/shared-volume", harness.ContainerRuntime, func(w workspace, run string) {
		w.write("plan.yaml", `compose: compose.yaml
scenario:
  - add s 1 on store-primary -> ok
  - start store-replica
  - until in store-replica: INFO replication -> /master_link_status:up/
  - unplug:all for 100ms
`)
		w.expect(strings.Replace(run, "compose.yaml", "plan.yaml", 1), exitcode.Violation, "lost", "✓ .* start store-replica")
	})
}
