package lockstep_test

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestACrashAfterARefusedCallIsUnconfirmed(t *testing.T) {
	inBothSimulators(t, func(t *testing.T, isSupervised bool) {
		if isSupervised {
			testtier.System(t)
		}
		o := plan{server: "store -misbehave refused", isSupervised: isSupervised}.run(t)
		o.wantVerdict(t, harness.Unknown)
		if len(o.results.Unconfirmed) == 0 || !strings.Contains(o.results.Reason, "renameat2 with RENAME_EXCHANGE") {
			t.Errorf("the refusal is not the reason:\n%s", o.output)
		}
	})
}

func TestARunWhoseWritesNeedARefusedCallNamesIt(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	o := plan{server: "store -tmpfile"}.run(t)
	o.wantVerdict(t, harness.Unknown)
	if !strings.Contains(o.output, "O_TMPFILE") {
		t.Errorf("the output is\n%s", o.output)
	}
}

func TestAValidRunDoesNotMentionARefusedCall(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	o := misbehave(t, "refused-with-fallback", "")
	o.wantVerdict(t, harness.Valid)
	if len(o.events(harness.CallRefused)) != 1 || strings.Contains(o.output, "renameat2") {
		t.Errorf("the events are %+v, and the output is\n%s", o.Events, o.output)
	}
}

func TestACrashAfterAnOptionalOrToleratedCallIsAViolation(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	misbehave(t, "optional", "").wantFinding(t, "function not implemented", "main.crashOn")
	misbehave(t, "refused", "--tuning tolerate=renameat2").wantFinding(t, "invalid argument", "main.crashOn")
}

func TestAPowerLossUndoesOnlyUnsyncedCopiesAndAttributes(t *testing.T) {
	testtier.System(t)
	inBothRuntimes(t, func(t *testing.T, runtimeFlag string) {
		for _, disk := range []string{"copy", "attributes"} {
			p := plan{server: "store -disk " + disk, flags: runtimeFlag + " --time-limit 3s --failover 100ms"}
			p.schedule = []string{fault("unplug:n1", time.Second, 100*time.Millisecond), fault("unplug:n1", 2*time.Second, 100*time.Millisecond)}
			p.run(t).wantVerdict(t, harness.Valid)

			p.server += " -omit sync"
			p.run(t).wantFinding(t, "lost")
		}
	})
}

func TestACopyFailsOnAFullOrBrokenDisk(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for name, message := range map[string]string{"fill:n1": "no space left on device", "eio:n1:read": "input/output error"} {
		o := plan{server: "store -disk copy", schedule: []string{fault(name, 500*time.Millisecond, 500*time.Millisecond)}}.run(t)
		o.wantVerdict(t, harness.Valid)
		if log := o.log(t, "n1"); !strings.Contains(log, "copy_file_range: "+message) {
			t.Errorf("under %s, no copy has failed:\n%s", name, log)
		}
	}
}

const threadNote = "untested thread races"

func countThreadNotes(output string) int {
	return strings.Count(strings.Join(strings.Fields(output), " "), threadNote)
}

func TestAValidSearchSaysOnceThatThreadsSwitchedOnlyAtCalls(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	for _, flags := range []string{"", "--runs 2"} {
		cmd, _ := plan{server: "store", isSupervised: true, flags: "--time-limit 1s " + flags}.command(t)
		output, err := cmd.CombinedOutput()
		if err != nil || countThreadNotes(string(output)) != 1 {
			t.Errorf("with the flags %q, got %v and\n%s", flags, err, output)
		}
		wantOutput(t, string(output), "--runtime native")
	}
}

// serialServer handles one request after the other.
const serialServer = `
import collections, http.server, json
sets = collections.defaultdict(list)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        sets[self.path] += map(int, self.rfile.read(int(self.headers.get("Content-Length", 0))).split())
        self.send_response(404 if self.path == "/leader" else 200)
        self.end_headers()
        self.wfile.write(json.dumps(sets[self.path]).encode())
    do_POST = do_GET
http.server.HTTPServer(("", 8080), Handler).serve_forever()
`

func TestOnlyTheThreadsOfTheServerAreNoted(t *testing.T) {
	nativetest.Need(testtier.System(t), "/usr/bin/python3")
	t.Parallel()
	file := "run: /usr/bin/python3 " + writeFile(t, "server.py", []byte(serialServer)) + "\nspeaks: http\nworkload: set\nnodes: 1\n" +
		"ready: /usr/bin/python3 -c 'import threading; threading.Thread().start()'\n"
	o := plan{file: file}.run(t)
	o.wantVerdict(t, harness.Valid)
	if countThreadNotes(o.output) > 0 {
		t.Error(o.output)
	}
}
