package quirks

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// The first line of each server in testdata/inputs says whether it is correct, and why.
func TestSmallServersInOtherLanguages(t *testing.T) {
	nativetest.Need(testtier.System(t), "/usr/bin/python3", "cc")
	for _, c := range []struct {
		command string
		exit    int
		says    string
	}{
		{"run backup.yaml --allow-command", cli.ExitValid, "VALID"},
		{"run corrupt.yaml --allow-command", cli.ExitViolation, "writes still failed"},
		{"run counter.yaml --allow-command", cli.ExitValid, "thread races"}, // the simulator cannot find its bug
		{"run enospc.yaml --allow-command", cli.ExitViolation, "writes were lost"},
		{"run flaky.yaml --allow-command", cli.ExitValid, "VALID"},
		{"run garbled.yaml --allow-command", cli.ExitViolation, "corrupt"},
		{"run graceful.yaml --allow-command", cli.ExitValid, "VALID"},
		{"run preload.yaml", cli.ExitUsage, "LD_PRELOAD"},
		{"run readonly.yaml --allow-command", cli.ExitViolation, "another writer holds LOCK"},
		{"run redirect.yaml --allow-command", cli.ExitValid, "VALID"},
		{"run scratch.yaml --allow-command", cli.ExitUnknown, "/tmp/journal"},
		{"run segfault.yaml --allow-command", cli.ExitViolation, "SIGSEGV"},
		{"run swallow.yaml --allow-command", cli.ExitViolation, "writes were lost"},
		{"run torn.yaml --allow-command", cli.ExitViolation, "writes were lost"},
		{"run unreadable.yaml --allow-command", cli.ExitViolation, "corrupt record"},
		{"run unsynced.yaml --allow-command", cli.ExitViolation, "writes were lost"},
		{"run workers.yaml --allow-command", cli.ExitViolation, "stale"},
		{"check outage.edn --require recovers", cli.ExitViolation, "writes still failed"},
	} {
		args := strings.Fields(c.command)
		t.Run(args[1], func(t *testing.T) {
			t.Parallel()
			if args[1] == "garbled.yaml" {
				nativetest.Need(testtier.Nightly(t), "node")
			}
			wantResult(t, copyInputs(t), c.command, c.exit, c.says)
		})
	}
}
