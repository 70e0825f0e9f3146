package compose

import (
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestAnEntrypointCanDropItsBoundingSet(t *testing.T) {
	for _, runtime := range withoutEngine {
		t.Run(runtime, func(t *testing.T) {
			w := newWorkspace(t, "testdata/bounding-set", "redis")
			t.Parallel()
			w.expect("capsize run compose.yaml --runtime "+runtime+onePowerLoss, exitcode.Valid)
			w.expect("grep -c unsimulated results/runs/latest/events.jsonl", 1, "^0$")
		})
	}

	t.Run("in a container without Compose", func(t *testing.T) {
		w := newWorkspace(t, "testdata/bounding-set", "redis")
		t.Parallel()
		const tag = "capsize-test-bounding-set"
		w.expect("docker build -q -t "+tag+" .", 0)
		defer w.expect("docker rmi --no-prune "+tag, 0)
		w.expect("capsize run --image "+tag+" --speaks redis --workload set --failover 100ms"+onePowerLoss, exitcode.Valid, "in containers")
	})
}

func TestNamedPipesWorkWithoutContainers(t *testing.T) {
	testtier.Nightly(t)
	for _, runtime := range withoutEngine {
		t.Run(runtime, func(t *testing.T) {
			w := newWorkspace(t, "testdata/named-pipes", "redis")
			t.Parallel()
			w.expect("capsize run compose.yaml --runtime "+runtime+onePowerLoss, exitcode.Valid)
			w.expect("grep ' works' results/runs/latest/nodes/redis/server.log", 0, "^(/of-image works /data/of-volume works /own works ?){2,}$")
		})
	}
}

func TestSharedMemoryHasItsSizeWithoutContainers(t *testing.T) {
	testtier.Nightly(t)
	for _, runtime := range withoutEngine {
		t.Run(runtime, func(t *testing.T) {
			w := newWorkspace(t, "testdata/shared-memory", "redis")
			w.expect("capsize run compose.yaml --runtime "+runtime+onePowerLoss, exitcode.Valid)
			w.expect("grep '^fits' results/runs/latest/nodes/redis/server.log", 0, "^(fits 1048576 ?){2,}$")
		})
	}
}
