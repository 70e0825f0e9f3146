package hosts

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// The other machine is QEMU, with Debian's kernel, one emulated Haswell core, and the files of capsize in other places.
func TestARunReplaysOnAnotherKernelAndProcessor(t *testing.T) {
	testtier.Nightly(t)
	for name, server := range map[string]string{
		"etcd image": "etcd --image capsize-standin/etcd",
		"etcd in Go": "etcd",
		"redis":      "redis --image capsize-standin/redis",
		"postgres":   "postgres --image capsize-standin/postgres",
		"zookeeper":  "zookeeper --image capsize-standin/zookeeper",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const load = " --nodes 3 --time-limit 4s --rate 50 --nemesis partition,kill --interval 1500ms --fault-duration 1s --seed 1"
			script, err := filepath.Abs("testdata/replay.sh")
			if err != nil {
				t.Fatal(err)
			}

			cmd := exec.CommandContext(t.Context(), "bash", append([]string{script}, strings.Fields(server+load)...)...)
			cmd.Dir = t.TempDir()
			cmd.Env = capsizetest.ShellEnviron(t)
			output, err := cmd.CombinedOutput()
			if err != nil || !strings.Contains(string(output), "the histories are the same") {
				t.Errorf("%v\n%s", err, output)
			}
		})
	}
}
