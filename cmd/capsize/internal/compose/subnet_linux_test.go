package compose

import (
	"fmt"
	"os"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// holdSubnet creates a network with the labels of a run, and a project that declares the same subnet.
func (w workspace) holdSubnet(network, subnet string, pid int) {
	w.t.Helper()
	w.expect("docker network rm "+network+" || true", 0) // after a test that was killed
	w.expect(fmt.Sprintf("docker network create --subnet %s --label capsize.cluster=%s --label capsize.host=$(uname -n) --label capsize.pid=%d %[2]s",
		subnet, network, pid), 0)
	w.write("compose.yaml", `
services: {redis: {image: capsize-standin/redis}}
networks: {default: {ipam: {config: [{subnet: `+subnet+`}]}}}
`)
}

func TestTheSubnetOfAKilledRunEndsTheStart(t *testing.T) {
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	const network, impossiblePID = "capsize-test-killed", 99_999_999
	w.holdSubnet(network, "10.231.79.0/24", impossiblePID)
	defer w.expect("docker network rm "+network, 0)

	w.expect("capsize run compose.yaml --allow-command", exitcode.Environment, network+", which a killed run has left behind", "remove it with capsize clean")
}

func TestTheSubnetOfALiveRunIsAwaitedUntilTheStartTimeout(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	const network = "capsize-test-live"
	w.holdSubnet(network, "10.231.80.0/24", os.Getpid())
	defer w.expect("docker network rm "+network, 0)

	w.expect("capsize run compose.yaml --allow-command --start-timeout 45s", exitcode.Environment, "another run still uses the subnet")
}
