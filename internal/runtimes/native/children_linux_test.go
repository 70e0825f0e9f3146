package native_test

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// Every kernel shows the death of an orphan. The package childcrash tests the children that their parents reap.
func TestTheCrashOfAnOrphanIsAnEvent(t *testing.T) {
	// An orphan signals itself once it has been adopted. The shell waits until it has been reaped.
	const script = `ulimit -c 0
for signal in TERM SEGV KILL; do
	pid=$(sh -c 'until grep -q "^PPid:.1$" /proc/$$/status; do sleep 0.01; done; kill -$0 $$' $signal >/dev/null & echo $!)
	while [ -e /proc/$pid ]; do sleep 0.01; done
done
exit 3`
	events := make(chan harness.Event, 10)
	started(t, harness.Env{Nodes: 1, Event: func(e harness.Event) { events <- e }}, script)

	var crashes []string
	for e := <-events; e.Kind != harness.NodeCrashed; e = <-events {
		if e.Kind == harness.ChildCrashed {
			crashes = append(crashes, e.Node+": "+e.Text)
		}
	}
	if want := []string{"n1: sh died of SIGSEGV"}; !slices.Equal(crashes, want) {
		t.Errorf("the crashes are %q, want %q", crashes, want)
	}
}
