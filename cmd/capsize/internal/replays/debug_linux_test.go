package replays

import (
	"bufio"
	"flag"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/internal/debug/delve"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

var seeds = flag.Int("seeds", 1, "how many seeds of each system TestReplaysAreIdentical replays")

const identical = "the history stayed identical"

// needDelve returns the path of Delve.
func (u user) needDelve() string {
	u.Helper()
	program, err := delve.Find(u.Context())
	if err != nil {
		u.Fatal(err)
	}
	return program
}

// typing gives Delve some commands, and then leaves it without killing the process.
func typing(cmd *exec.Cmd, commands ...string) *exec.Cmd {
	cmd.Stdin = strings.NewReader(strings.Join(append(commands, "quit", "n", ""), "\n"))
	return cmd
}

// recordTarget returns a recorder for a short run of a built-in target, whatever its verdict.
func recordTarget(target string) recorder {
	return func(u user, seed int) store.Folder {
		u.Helper()
		if target != "raft" {
			nativetest.Need(testtier.System(u.T), "go")
		}

		const options = "--runtime simulation --nodes 3 --rate 100 --time-limit 6s --nemesis partition,kill,pause --interval 2s --fault-duration 1s"
		cmd := u.command("run %s %s --seed %d", target, options, seed)
		output, _ := cmd.CombinedOutput()
		if exit := cmd.ProcessState.ExitCode(); exit == cli.ExitUsage || exit == cli.ExitEnvironment {
			u.Fatalf("%s", output)
		}
		return u.resolve(store.Latest)
	}
}

// debug first replays a run with recording, and refuses to continue unless that history is identical too.
func TestReplaysAreIdentical(t *testing.T) {
	for name, c := range map[string]struct {
		record   recorder
		function string
	}{
		"raft":    {recordTarget("raft"), "github.com/hashicorp/raft.(*Raft).processLogs"},
		"go test": {recordCacheTest, "cache.(*Node).forward"},
		"server":  {recordCacheServer, "cache.(*Node).forward"},
		"etcd":    {recordTarget("etcd"), "etcdserver.(*EtcdServer).applyEntries"},
		"nats":    {recordTarget("nats-kv"), "server.(*raft).applyCommit"},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "etcd" || name == "nats" { // Delve takes minutes to load them; "server" is simulated in the same way
				testtier.Nightly(t)
			}
			u := newUser(t)
			u.needDelve()
			for seed := 1; seed <= *seeds; seed++ {
				cmd := u.command("debug %s --at 100ms --node n2", c.record(u, seed).Dir)
				typing(cmd, "nodebreak "+c.function, "continue", "next", "args", "stack", "continue", "clearall")
				output := u.expect(cmd, cli.ExitValid, "total:2", "=>", identical)
				if strings.Contains(output, "Command failed") {
					t.Errorf("seed %d:\n%s", seed, output)
				}
			}
			t.Logf("%d seeds were replayed with recording and under Delve", *seeds)
		})
	}
}

func TestDebugStopsJustBeforeTheViolation(t *testing.T) {
	for name, record := range caches {
		t.Run(name, func(t *testing.T) {
			u := newUser(t)
			u.needDelve()
			cmd := u.command("debug %s", record(u, 1).Dir)
			typing(cmd, "nodebreak cache.(*Node).fallBack", "continue", "now", "print n.Name", "goroutines", "now", "clearall")
			output := u.expect(cmd, cli.ExitValid, "Held at 1.", "before the violation: stale read", `"n3"`, identical)

			if times := regexp.MustCompile(`\b1\.\d{6} s`).FindAllString(output, -1); len(times) != 2 || times[0] != times[1] {
				t.Errorf("the simulated times at a breakpoint are %q, want one time twice:\n%s", times, output)
			}
		})
	}
}

func TestDebugSaysThatTheHistoryHasChanged(t *testing.T) {
	u := newUser(t)
	u.needDelve()
	cmd := u.command("debug %s --at 500ms --node n1", recordCacheServer(u, 1).Dir)
	// Logging takes simulated time.
	typing(cmd, "nodebreak cache.(*Node).local", "continue", "set n.Verbose = true", "clearall")
	u.expect(cmd, cli.ExitUnknown, "the history changed under the debugger, from 0.5")
}

func TestAnEditorCanAttach(t *testing.T) {
	u := newUser(t)
	program := u.needDelve()
	cmd := u.command("debug %s --listen 127.0.0.1:0", recordCacheServer(u, 1).Dir)
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	output := bufio.NewReader(stdout)
	announcement, err := output.ReadString('\n')
	address := regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(announcement)
	if address == "" {
		t.Fatalf("Delve announced no address: %q, %v", announcement, err)
	}
	editor := exec.CommandContext(t.Context(), program, "connect", address, "--allow-non-terminal-interactive")
	u.expect(typing(editor, "break cache.(*Node).fallBack", "continue", "print n.Name", "clearall"), 0, `"n3"`)

	rest, _ := io.ReadAll(output)
	if err := cmd.Wait(); err != nil || !strings.Contains(string(rest), identical) {
		t.Errorf("%v\n%s", err, rest)
	}
}

func TestDebugRefusals(t *testing.T) {
	u := newUser(t)
	run := u.search(localReads)
	u.expect(u.command("debug %s --listen :2345", run.Dir), cli.ExitUsage, "--listen 127.0.0.1:2345")

	withoutDelve := u.command("debug %s", run.Dir)
	withoutDelve.Env = append(withoutDelve.Env, "PATH="+filepath.Join(u.out, "missing"))
	u.expect(withoutDelve, cli.ExitEnvironment, "go install github.com/go-delve/delve/cmd/dlv@latest")

	u.needDelve()
	u.expect(u.command("debug %s --node n9", run.Dir), cli.ExitUsage, "n1, n2, n3")
	u.expect(u.command("debug %s --at 1h", run.Dir), cli.ExitUsage, "the run lasts from")
}
