package lockstep_test

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestDiskFaultsCountOnlyWhereTheStateIs(t *testing.T) {
	inBothSimulators(t, func(t *testing.T, isSupervised bool) {
		testtier.System(t)
		testFilesOutside(t, plan{isSupervised: isSupervised})
	})
}

func TestDiskFaultsCountOnlyWhereTheStateIsOnNativeNodes(t *testing.T) {
	nativetest.NeedUnplug(testtier.System(t))
	t.Parallel()
	testFilesOutside(t, plan{flags: "--runtime native"})
}

func testFilesOutside(t *testing.T, base plan) {
	for name, c := range map[string]struct {
		server, fault string
		want          harness.Validity
	}{
		"a journal in /tmp":             {"-dir /tmp", "unplug", harness.Unknown},
		"with metadata on the disk":     {"-dir /tmp -metadata -clutter", "unplug", harness.Unknown},
		"a snapshot in /tmp":            {"-dir /tmp -metadata -rewrite", "unplug", harness.Unknown},
		"a file that is read on demand": {"-dir /tmp -metadata -reread", "unplug", harness.Unknown},
		"a full disk":                   {"-dir /tmp -metadata", "fill", harness.Unknown},
		"other files in /tmp":           {"-sync -clutter", "unplug", harness.Valid},
		"a power loss empties /dev/shm": {"-dir /dev/shm -sync", "unplug", harness.Invalid},
		"a kill does not":               {"-dir /dev/shm", "kill", harness.Valid},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := base
			p.server = "journal " + c.server
			p.flags += " --failover 100ms"
			p.schedule = []string{fault(c.fault+":n1", 500*time.Millisecond, 100*time.Millisecond)}

			o := p.run(t)
			o.wantVerdict(t, c.want)
			if c.want == harness.Unknown && !strings.Contains(o.results.Reason, "n1 writes /tmp/journal, outside {data}") {
				t.Errorf("the reason does not name just the journal: %s", o.results.Reason)
			}
		})
	}
}
