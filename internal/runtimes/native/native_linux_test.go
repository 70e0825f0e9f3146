package native_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// crashVariable makes this program a harness that starts a cluster and waits to be killed.
const crashVariable = "CAPSIZE_TEST_CRASH"

func TestMain(m *testing.M) {
	if path := os.Getenv(mapVariable); path != "" {
		if err := writeMapped(path); err != nil {
			panic(err)
		}
		return
	}
	if mark := os.Getenv(crashVariable); mark != "" {
		if _, err := start(context.Background(), harness.Env{Nodes: 2, DisksForget: true},
			"while :; do echo >>file; done & exec sleep "+mark); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		fmt.Println("started")
		time.Sleep(time.Hour)
	}
	os.Exit(m.Run())
}

// shell is the program that the nodes run.
var shell = "sh"

// start starts a cluster whose nodes run a script of the shell.
func start(ctx context.Context, env harness.Env, script string, shown ...string) (*nodes.Cluster, error) {
	c, err := nodes.Start(ctx, native.New(), env, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process {
			return []nodes.Process{{
				Name: "server", Command: []string{shell, "-c", script}, Env: map[string]string{"A": "1"},
			}}
		},
		Ready: func(context.Context, *nodes.Node) error { return nil },
		Ports: []int{80}, Shown: shown,
	})
	if err != nil {
		return nil, err
	}
	return c.(*nodes.Cluster), nil
}

// started skips the test where the machine does not allow namespaces.
func started(t *testing.T, env harness.Env, script string, shown ...string) *nodes.Cluster {
	t.Helper()
	nativetest.Need(testtier.System(t))
	c, err := start(t.Context(), env, script, shown...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Stop(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return c
}

// said returns what a node has written up to the line "end".
func said(t *testing.T, c *nodes.Cluster, node string) []string {
	t.Helper()
	for {
		log, err := c.Logs(t.Context(), node)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(log)
		if err != nil {
			t.Fatal(err)
		}
		if before, _, ended := strings.Cut(string(text), "end\n"); ended {
			return strings.Fields(before)
		}
		if !harness.Wait(t.Context(), 10*time.Millisecond) {
			t.Fatalf("%s only said:\n%s", node, text)
		}
	}
}

// TestNodesCannotTouchTheMachine looks at the machine from inside a node. If the test runs as root, the node could
// write to devices and change the settings of the kernel, if it saw them.
func TestNodesCannotTouchTheMachine(t *testing.T) {
	t.Setenv("CAPSIZE_TEST_SECRET", "secret")
	folder := t.TempDir() // in /tmp, or elsewhere on the machine
	if err := os.WriteFile(filepath.Join(folder, "file"), nil, 0o666); err != nil {
		t.Fatal(err)
	}
	inherited, err := syscall.Open(filepath.Join(folder, "file"), syscall.O_RDONLY, 0) // without O_CLOEXEC
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Close(inherited) }()
	c := started(t, harness.Env{Nodes: 2, Variables: []string{"B=2"}}, `
		env | grep -v PWD=
		cat /proc/1/environ 2> /dev/null # which has the secret of the agent
		for folder in / /* /var/tmp /usr/bin /proc/sys/kernel `+folder+`; do
			[ -w $folder ] && echo $folder
		done
		for file in /etc/hosts /etc/passwd /proc/sys/kernel/panic /proc/sysrq-trigger /dev/null `+folder+`/file; do
			chmod --reference=$file $file 2> /dev/null && echo $file
		done
		for folder in /home /root /run; do ls -A $folder; done
		find /dev -type b
		ls -l /proc/self/fd | grep `+folder+`
		cat /proc/net/dev | grep -v -e lo: -e eth0: -e '|'
		hostname 2> /dev/null || cat /proc/sys/kernel/hostname
		echo end; exec sleep 1000`)
	if got, want := said(t, c, "n2"), []string{"A=1", "B=2", "/data", "/tmp", "n2"}; !slices.Equal(got, want) {
		t.Errorf("a node sees and can do %q, want %q", got, want)
	}
}

// TestNodesSeeNoSocketOfTheMachine: through one, a server could change the user's own database.
func TestNodesSeeNoSocketOfTheMachine(t *testing.T) {
	folder := t.TempDir()
	socket, err := net.Listen("unix", filepath.Join(folder, "a b"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = socket.Close() }()
	c := started(t, harness.Env{Nodes: 1}, `cd `+folder+`; ls; [ -S "a b" ] && echo socket; echo end; exec sleep 1000`, folder)
	if got, want := said(t, c, "n1"), []string{"a", "b"}; !slices.Equal(got, want) {
		t.Errorf("a node sees %q, want %q", got, want)
	}
}

// TestCrashOfAProgramInAHiddenFolder: a server can be where nodes see nothing else of the machine, also after a
// wipe. When it ends by itself, that is an event with what it said since its last start.
func TestCrashOfAProgramInAHiddenFolder(t *testing.T) {
	content, err := os.ReadFile("/bin/sh")
	if err != nil {
		t.Fatal(err)
	}
	folder, err := os.MkdirTemp("/tmp", "capsize-test-")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(folder) }()
	defer func(before string) { shell = before }(shell)
	shell = filepath.Join(folder, "server")
	if err := os.WriteFile(shell, content, 0o700); err != nil {
		t.Fatal(err)
	}
	crashes := make(chan harness.Event, 10)
	c := started(t, harness.Env{Nodes: 1, Event: func(e harness.Event) {
		if e.Kind == harness.NodeCrashed {
			crashes <- e
		}
	}}, `echo start
		[ -e /tmp/before ] && echo again && exit 3
		echo > /tmp/before
		echo end
		while :; do sleep 1; done`)
	said(t, c, "n1")
	n := c.Node("n1")
	for _, step := range []func(context.Context) error{n.Kill, n.Wipe, n.Restart} {
		if err := step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	said(t, c, "n1") // it did not find the file
	for _, step := range []func(context.Context) error{n.Kill, n.Restart} {
		if err := step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if e := <-crashes; e.Node != "n1" || e.Text != "exit code 3" || e.Log != "start\nagain" {
		t.Errorf("the event is %+v", e)
	}
}

// TestAProgramIsAnOrdinaryProcess: it finds itself in /proc, and SIGTERM ends it although it has no handler.
func TestAProgramIsAnOrdinaryProcess(t *testing.T) {
	c := started(t, harness.Env{Nodes: 1}, "cat /proc/$$/comm; echo end; exec sleep 1000")
	name, err := said(t, c, "n1"), c.Node("n1").Terminate(t.Context())
	if now, _ := c.Node("n1").ProcessState(t.Context()); err != nil || name[0] != "sh" || !strings.Contains(now.How, "signal 15") {
		t.Errorf("%v ended with %+v, %v", name, now, err)
	}
}

// TestAPausedProgramStandsStill: a signal takes effect only when its process has a core, and these must wait for one.
func TestAPausedProgramStandsStill(t *testing.T) {
	mark := fmt.Sprint("# busy ", os.Getpid())
	c := started(t, harness.Env{Nodes: 1}, "for i in $(seq 16); do while :; do :; done & done; echo end; wait "+mark)
	said(t, c, "n1")
	var stats []string
	eachProcess(t, func(folder string) {
		if arguments, _ := os.ReadFile(filepath.Join(folder, "cmdline")); strings.Contains(string(arguments), mark) {
			stats = append(stats, filepath.Join(folder, "stat"))
		}
	})
	if len(stats) < 16 {
		t.Fatalf("found only %v", stats)
	}
	for range 10 {
		if err := c.Node("n1").Pause(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, path := range stats {
			if stat, _ := os.ReadFile(path); !strings.Contains(string(stat), ") T ") {
				t.Fatalf("it has not stopped: %s", stat)
			}
		}
		if err := c.Node("n1").Resume(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// TestANewProcessHasANewNumber: after a kill, nobody has the number in a server's lock file.
func TestANewProcessHasANewNumber(t *testing.T) {
	n := started(t, harness.Env{Nodes: 1}, "exec sleep 1000").Node("n1")
	for _, script := range []string{"echo $$ >lock", "! kill -0 $(cat lock)"} {
		if err := n.Run(t.Context(), nodes.Process{Command: []string{"sh", "-c", script}}); err != nil {
			t.Error(script, err)
		}
	}
}

// TestRefusedConnection: a client hears of a port at which nobody listens.
func TestRefusedConnection(t *testing.T) {
	c := started(t, harness.Env{Nodes: 1}, "exec sleep 1000")
	_, err := c.Node("n1").DialPort(t.Context(), 80)
	if !errors.Is(err, harness.ErrNotApplied) || !strings.Contains(err.Error(), "connection refused") {
		t.Errorf("a port at which nobody listens: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if conn, err := c.Node("n1").DialPort(ctx, 80); !errors.Is(err, context.Canceled) {
		t.Errorf("without time: %v, %v", conn, err)
	}
}

// TestEveryFault injects each fault into a node.
func TestEveryFault(t *testing.T) {
	started(t, harness.Env{Nodes: 1}, "exec sleep 1000")
	found, err := nodes.Examine(t.Context(), native.New(), harness.Env{})
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range []map[string]string{found.Network, found.Processes} {
		for fault, why := range kind {
			if (why != "") != (fault == "memory" || fault == "unplug" && native.New().CanForget() != nil) {
				t.Errorf("%s: %q", fault, why)
			}
		}
	}
}

// TestSqueeze: a program that never rests is held back, and goes on without the limit.
func TestSqueeze(t *testing.T) {
	c := started(t, harness.Env{Nodes: 1}, "while :; do echo; done")
	n := c.Node("n1")
	if err := n.Squeeze(t.Context(), harness.Squeeze{CPUs: 0.05}); err != nil {
		t.Fatal(err)
	}
	for {
		now, err := n.Pressure(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if now.Periods >= 3 && now.Throttled > 0 {
			break
		}
		if !harness.Wait(t.Context(), 10*time.Millisecond) {
			t.Fatalf("it was not held back: %+v", now)
		}
	}
	if err := n.Release(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, memory := range []harness.Squeeze{{Memory: 1 << 30}, {CPUs: 10_000}, {}} {
		if n.CanSqueeze(memory) == nil {
			t.Errorf("%+v is possible", memory)
		}
	}
}

// TestNothingIsLeftOfAHarnessThatIsKilled: its nodes end with it, and so do their namespaces.
func TestNothingIsLeftOfAHarnessThatIsKilled(t *testing.T) {
	started(t, harness.Env{Nodes: 1}, "exec sleep 1000")
	mark := fmt.Sprint(1_000_000 + os.Getpid())
	killed := exec.Command(os.Args[0])
	killed.Env = append(os.Environ(), crashVariable+"="+mark)
	out, err := killed.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := killed.Start(); err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(out).ReadString('\n'); line != "started\n" {
		t.Fatal(line, err)
	}
	var spaces []string
	for len(spaces) < 2*2 { // the shell may not have become sleep yet
		if spaces = namespacesOf(t, mark); !harness.Wait(t.Context(), 10*time.Millisecond) {
			t.Fatalf("found the namespaces %v of two nodes", spaces)
		}
	}
	_ = killed.Process.Kill()
	_ = killed.Wait()
	for inUse(t, spaces) {
		if !harness.Wait(t.Context(), 10*time.Millisecond) {
			t.Fatalf("there are still processes in %v", spaces)
		}
	}
}

// namespacesOf returns the network and mount namespaces of the processes that have the mark in their arguments.
func namespacesOf(t *testing.T, mark string) []string {
	t.Helper()
	var found []string
	eachProcess(t, func(folder string) {
		arguments, _ := os.ReadFile(filepath.Join(folder, "cmdline"))
		if !strings.HasPrefix(string(arguments), "sleep\x00"+mark) {
			return
		}
		for _, kind := range []string{"ns/net", "ns/mnt"} {
			space, err := os.Readlink(filepath.Join(folder, kind))
			if err != nil {
				t.Fatal(err)
			}
			found = append(found, space)
		}
	})
	return found
}

// inUse reports whether a process is left in one of the namespaces.
func inUse(t *testing.T, spaces []string) bool {
	t.Helper()
	left := false
	eachProcess(t, func(folder string) {
		for _, kind := range []string{"ns/net", "ns/mnt"} {
			space, _ := os.Readlink(filepath.Join(folder, kind)) // of a process that has ended, there is none
			left = left || slices.Contains(spaces, space)
		}
	})
	return left
}

func eachProcess(t *testing.T, do func(folder string)) {
	t.Helper()
	all, err := filepath.Glob("/proc/[0-9]*")
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range all {
		do(folder)
	}
}
