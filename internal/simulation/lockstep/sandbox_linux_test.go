package lockstep_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestANodeCannotUseTheHostsFilesOrSockets(t *testing.T) {
	testtier.System(t)
	inBothSimulators(t, testSandbox)
}

func testSandbox(t *testing.T, isSupervised bool) {
	tcp, udp := listenOnHost(t)
	hidden := writeFile(t, "hidden", []byte("private"))
	description, err := json.Marshal(map[string]string{"Hidden": hidden, "TCP": tcp.Addr().String(), "UDP": udp.LocalAddr().String()})
	if err != nil {
		t.Fatal(err)
	}
	shown := writeFile(t, "host.json", description)

	o := plan{server: "probe -host " + shown, isSupervised: isSupervised}.run(t)
	o.wantVerdict(t, harness.Valid)

	want := map[string]string{"sandbox: dial the host": "connection refused"}
	for _, way := range []string{"absolute path", "parent directories", "absolute symlink", "relative symlink"} {
		want["sandbox: read by "+way] = "no such file or directory"
		want["sandbox: write by "+way] = "no such file or directory"
	}
	for _, change := range []string{"write", "truncate", "chmod", "Chtimes", "link", "rename", "remove"} {
		want["sandbox: "+change+" of a shown file fails"] = "true"
	}
	compareObservations(t, "n1", observations(t, "n1", o.log(t, "n1")), want)

	for path, content := range map[string]string{hidden: "private", shown: string(description)} {
		if data, err := os.ReadFile(path); string(data) != content {
			t.Errorf("%s has changed: %q, %v", path, data, err)
		}
		if entries, err := os.ReadDir(filepath.Dir(path)); len(entries) != 1 {
			t.Errorf("the directory of %s has changed: %v, %v", path, entries, err)
		}
	}

	// The run has ended, so anything that the node sent is already queued.
	deadline := time.Now().Add(100 * time.Millisecond)
	if err := tcp.SetDeadline(deadline); err != nil {
		t.Fatal(err)
	}
	if _, err := tcp.Accept(); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the host's listener did not time out: %v", err)
	}
	if err := udp.SetDeadline(time.Now().Add(100 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if _, err := udp.Read(make([]byte, 100)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the host's UDP socket did not time out: %v", err)
	}
}

func listenOnHost(t *testing.T) (*net.TCPListener, *net.UDPConn) {
	t.Helper()
	loopback := net.IPv4(127, 0, 0, 1)
	tcp, err := net.ListenTCP("tcp", &net.TCPAddr{IP: loopback})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = tcp.Close() })
	udp, err := net.ListenUDP("udp", &net.UDPAddr{IP: loopback})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = udp.Close() })
	return tcp, udp
}

func TestNothingIsLeftAfterCapsizeIsKilled(t *testing.T) {
	testtier.System(t)
	inBothSimulators(t, testNothingIsLeft)
}

func testNothingIsLeft(t *testing.T, isSupervised bool) {
	cmd, out := plan{server: monitoredStore, flags: "--nodes 3 --time-limit 1h", isSupervised: isSupervised}.command(t)
	temporary := t.TempDir()
	cmd.Env = append(os.Environ(), "TMPDIR="+temporary)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()

	waitFor(t, runTimeout, "the first operations", func() bool {
		if len(exited) > 0 {
			t.Fatalf("%v exited early: %v", cmd, <-exited)
		}
		histories, _ := filepath.Glob(filepath.Join(out, "*", store.HistoryFile))
		return slices.ContainsFunc(histories, func(path string) bool {
			info, err := os.Stat(path)
			return err == nil && info.Size() > 0
		})
	})
	started := descendants(cmd.Process.Pid)
	if len(started) <= len(threeNodes) {
		t.Errorf("capsize has the descendants %v, want the simulator and three nodes", started)
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	<-exited

	waitFor(t, 30*time.Second, fmt.Sprint("the exit of the processes ", started), func() bool {
		return !slices.ContainsFunc(started, func(pid int) bool { return parentOf(pid) != 0 })
	})
	if mounts, err := os.ReadFile("/proc/self/mountinfo"); err != nil || strings.Contains(string(mounts), filepath.Dir(out)) {
		t.Errorf("a mount is left (%v):\n%s", err, mounts)
	}
	for _, pattern := range []string{filepath.Join(temporary, "*"), filepath.Join(out, "*", "tmp", "*")} {
		if left, _ := filepath.Glob(pattern); len(left) > 0 {
			t.Errorf("temporary files are left: %v", left)
		}
	}
}

func waitFor(t *testing.T, timeout time.Duration, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(timeout); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// parentOf returns the ID of a process's parent, or 0 if the process has exited.
func parentOf(pid int) int {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	afterName := string(stat[strings.LastIndexByte(string(stat), ')')+1:])
	var state string
	var parent int
	if _, err := fmt.Sscan(afterName, &state, &parent); err != nil || state == "Z" {
		return 0
	}
	return parent
}

func descendants(ancestor int) []int {
	children := map[int][]int{}
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		if pid, err := strconv.Atoi(entry.Name()); err == nil {
			parent := parentOf(pid)
			children[parent] = append(children[parent], pid)
		}
	}

	found := children[ancestor]
	for i := 0; i < len(found); i++ {
		found = append(found, children[found[i]]...)
	}
	return found
}
