package compose

import (
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// pauseTheLeader is the flags of a short run of testdata/no-plan.
const pauseTheLeader = " --allow-command --nemesis pause:redis.leader --time-limit 9s --interval 6s --fault-duration 2s --seed 1"

func TestAnApplicationNeedsNoPlan(t *testing.T) {
	w := newWorkspace(t, "testdata/no-plan", "redis")
	t.Parallel()
	w.expect("capsize run compose.yaml --runtime simulation"+pauseTheLeader, exitcode.Valid,
		`an application that depends on redis members api, redis \(redis-1, redis-2\), ticker `,
		"with health=GET /internal/ok", "capsize init compose.yaml")
	w.expect("grep -o 'redis-[12]' results/runs/latest/faults.jsonl | sort -u", 0, "^redis-2$")
}

func TestInitFindsTheRequestsOfATrustedApplication(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/no-plan", "redis")
	t.Parallel()
	w.expect("capsize init", 0, "the plan has no requests yet", "# calls:")
	w.expect("capsize init --allow-command && cat capsize.yaml", 0, "calls: health: GET /internal/ok")
	w.expect("capsize run"+pauseTheLeader, exitcode.Valid)
}

func TestAnApplicationThatKeepsExitingShowsItsLog(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/no-plan", "redis")
	t.Parallel()
	w.expect("REDIS_HOST=redis-1 capsize run compose.yaml --allow-command --runtime native --connect api:3000 --start-timeout 15s",
		exitcode.Environment, `api does not serve: it has exited \d+ times`, "Redis is not up", "correct the service")
}
