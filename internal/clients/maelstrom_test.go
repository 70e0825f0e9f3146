package clients

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/workloads"
)

func TestTheProbeOfAMaelstromNodeWritesNothing(t *testing.T) {
	for name, want := range map[string]string{"register": "read", "g-set": "read", "g-counter": "read", "broadcast": "read", "unique-ids": "generate"} {
		w, err := prose.Find("workload", name, workloads.All(), func(w harness.Workload) string { return w.Name })
		if err != nil {
			t.Fatal(err)
		}
		if call := harmlessCall(w); call.F != want {
			t.Errorf("%s is probed with %+v, want a %s", name, call, want)
		}
	}
}
