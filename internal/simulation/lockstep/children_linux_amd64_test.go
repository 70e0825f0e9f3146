package lockstep_test

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestOnlyAFatalSignalInAChildIsACrash(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	const harmless = `for s in TERM KILL INT QUIT PIPE; do sh -c "kill -$s \$\$"; done; sh -c "exit 139"; ` +
		`sh -c "trap : SEGV; kill -SEGV \$\$"; echo SIGTERM: shutting down`
	correct := plan{server: "store", isSupervised: true, before: harmless, flags: "--time-limit 1s"}
	correct.run(t).wantVerdict(t, harness.Valid)

	broken := correct
	broken.before = `{ (sleep 0.5; sh -c "kill -BUS \$\$"; :) & }`
	o := broken.run(t)
	o.wantFinding(t, "a child process on n1 crashed at", "sh died of SIGBUS")
	if exits := o.events(harness.NodeCrashed); len(exits) > 0 {
		t.Errorf("the node is recorded as down: %+v", exits)
	}
}
