package lockstep_test

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestAClusterFormsByJoining(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	p := plan{
		server: "../../../../targets/program/testdata/joiner -config conf/id {joiners:-join n1:8080}",
		flags:  "--nodes 3 --workload register --no-contract --time-limit 8s --file conf/id=node-{number}",
		schedule: []string{
			fault("unplug:all", time.Second, time.Second), // the joiners restart before the founder has elected itself
			fault("wipe:n2", 5*time.Second, time.Second),
		},
	}
	o := p.run(t)

	if starts := strings.Count(o.log(t, "n2"), "config: node-2"); starts < 4 {
		t.Errorf("n2 read its file %d times, want once at first, twice after the power loss and once after the wipe\n%s", starts, o.output)
	}
	if crashes := o.events(harness.NodeCrashed); len(crashes) > 0 || !strings.Contains(o.notes(), "could not join n1") {
		t.Errorf("want a note and no crash, got %+v\n%s", crashes, o.output)
	}
	if again := p.run(t); again.file(t, "events.jsonl") != o.file(t, "events.jsonl") {
		t.Error("the same seed produced other events")
	}
}
