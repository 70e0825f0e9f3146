package hosts

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// user is an ordinary user who has capsize and Docker, but no Go. Their current directory is ~/kv.
type user struct {
	*testing.T
	home       string
	credential syscall.Credential
}

// newUser takes an ID that no other test uses.
func newUser(t *testing.T, id uint32) user {
	t.Helper()
	containerstest.Need(testtier.System(t))
	t.Parallel()

	home, err := os.MkdirTemp("/tmp", "capsize-home-") // only root can enter the parent of t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = os.RemoveAll(home)
		_ = exec.Command("docker", "volume", "rm", fmt.Sprint("capsize-home-", id)).Run() // not every test creates it
	})
	const setup = `mkdir "$0/bin"; cp "$1" "$0/bin/capsize"; cp -r testdata/kv "$0"; touch "$0/private"; chown -R "$2:$2" "$0"`
	if output, err := exec.Command("sh", "-ec", setup, home, os.Args[0], fmt.Sprint(id)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}

	var socket syscall.Stat_t
	if err := syscall.Stat("/var/run/docker.sock", &socket); err != nil {
		t.Fatal(err)
	}
	return user{t, home, syscall.Credential{Uid: id, Gid: id, Groups: []uint32{socket.Gid}}}
}

func (u user) command(line string) *exec.Cmd {
	shell := exec.CommandContext(u.Context(), "sh", "-ec", line)
	shell.Dir = filepath.Join(u.home, "kv")
	shell.Env = []string{"HOME=" + u.home, "PATH=" + u.home + "/bin:/usr/bin:/bin:/usr/local/bin", capsizetest.Variable + "=1"}
	shell.SysProcAttr = &syscall.SysProcAttr{Credential: &u.credential}
	return shell
}

// expect ends the test unless a command line has an exit code, and output that matches all patterns. It returns that output, in which
// any white space is one space.
func (u user) expect(line string, exit int, patterns ...string) string {
	u.Helper()
	shell := u.command(line)
	output, _ := shell.CombinedOutput()
	flat := strings.Join(strings.Fields(string(output)), " ")
	isMissing := func(pattern string) bool { return !regexp.MustCompile(pattern).MatchString(flat) }
	if shell.ProcessState.ExitCode() != exit || slices.ContainsFunc(patterns, isMissing) {
		u.Fatalf("$ %s\n%s\ngot %v, want exit code %d and %#q", line, output, shell.ProcessState, exit, patterns)
	}
	return flat
}

// await repeats a command line until it succeeds.
func (u user) await(line string) {
	u.Helper()
	for deadline := time.Now().Add(5 * time.Minute); u.command(line).Run() != nil; time.Sleep(250 * time.Millisecond) {
		if time.Now().After(deadline) {
			u.Fatal("this never succeeded: ", line)
		}
	}
}
