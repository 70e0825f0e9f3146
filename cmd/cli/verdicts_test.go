package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// unwrapped undoes the wrapping of terminal output.
func unwrapped(printed string) string { return strings.Join(strings.Fields(printed), " ") }

func TestAnUnsupportedFaultIsRefusedBeforeTheStart(t *testing.T) {
	for arguments, want := range map[string]string{
		"etcd --nodes 3 --nemesis stall:leader":    "do --runtime simulation",
		"redis --nemesis kill,leave":               "this fault needs etcd, NATS, or raft",
		"raft --nemesis hang":                      "this fault needs the containers, native or simulation runtime",
		"raft --nemesis unplug":                    "do --runtime containers",
		"lww --runtime simulation --nemesis leave": "its membership cannot be changed",
	} {
		out := t.TempDir()
		printed, exit := command(t, append(strings.Fields("run "+arguments), "--out", out)...)
		if exit != ExitUsage || !strings.Contains(unwrapped(printed), want) || strings.Contains(printed, "harness.") {
			t.Errorf("%s: exit code %d, want %q:\n%s", arguments, exit, want, printed)
		}
		if runs, _ := os.ReadDir(out); len(runs) > 0 {
			t.Errorf("%s: a run was started", arguments)
		}
	}
}

// Every key of this run that has no finding is too short to show a stale read, so its detection power is 0.
func TestLowPowerDoesNotHideTheFindingsOfAStoredRun(t *testing.T) {
	dir := stored(t, "runs", "*-lww-register-ujaf")[0]
	for _, name := range []string{"check", "show", "explain"} {
		if printed, exit := command(t, name, dir); exit != ExitAllowed {
			t.Errorf("%s exits %d:\n%s", name, exit, printed)
		}
	}
}

func TestAFaultAfterTheTimeLimitQualifiesTheVerdict(t *testing.T) {
	dir := filepath.Join(released, "9d4eb65", "runs", "20261222T030508Z-raft-set-ejif")
	printed, exit := command(t, "check", dir)
	headline, _, _ := strings.Cut(printed, "\n\n")
	if exit != 0 || !strings.Contains(headline, "VALID, but incomplete") || !strings.Contains(headline, "partition:mixed") {
		t.Errorf("exit code %d:\n%s", exit, printed)
	}
}
