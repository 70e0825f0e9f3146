package containers_test

import (
	"context"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// A paused server that is killed must not do anything more, as when a machine loses its power.
func TestKilledWhilePaused(t *testing.T) {
	t.Parallel()
	cluster := startSpec(t, 1, serving(ticker), containers.Start)
	node := cluster.Members()[0]
	written := func() string {
		t.Helper()
		log, err := cluster.Logs(t.Context(), node.Name())
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(log)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	until(t, "it writes", func() bool { return written() != "" })
	if err := node.Pause(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := written()
	for after := written(); before != after; before, after = after, written() { // the engine may still have read some lines
	}
	if err := node.Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	if more, _ := strings.CutPrefix(written(), before); more != "" {
		t.Errorf("after it was killed, the server wrote %q", more)
	}
}

// On a network with IPv6, servers reach each other by either protocol.
func TestPartitionWithIPv6(t *testing.T) {
	t.Parallel()
	cluster := startSpec(t, 2, serving(visitor), containers.StartWithIPv6)
	links := []harness.Link{{From: "n1", To: "n2"}, {From: "n2", To: "n1"}}
	reaches := func(want string) {
		t.Helper()
		for _, network := range []string{"tcp4", "tcp6"} {
			until(t, "n1 reaches n2 by "+network+": "+want, func() bool {
				return strings.Contains(visits(t.Context(), cluster.Node("n1"), network+" n2"), want)
			})
		}
		open, err := cluster.Probe(t.Context())
		if err != nil || open[links[0]] != (want == "ok") || open[links[1]] != (want == "ok") {
			t.Errorf("probes say %v, %v", open, err)
		}
	}
	reaches("ok")
	if err := cluster.Cut(t.Context(), links); err != nil {
		t.Fatal(err)
	}
	reaches("timeout")
	if err := cluster.Mend(t.Context(), links); err != nil {
		t.Fatal(err)
	}
	reaches("ok")
}

// A program in a container that has Docker's socket, as in many CI jobs, cannot reach the ports that Docker publishes
// on 127.0.0.1 of the machine.
func TestFromInsideAContainer(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t))
	e := docker(t)
	socket, local := strings.CutPrefix(e.Host, "unix://")
	if !local {
		t.Skip("the engine has no socket that a container could have: ", e.Host)
	}
	image, err := images.Self(t.Context(), e, nil)
	if err != nil {
		t.Fatal(err)
	}
	made, err := e.ContainerCreate(t.Context(), client.ContainerCreateOptions{
		Config:     &container.Config{Image: image, Cmd: []string{"node", nested}, Tty: true},
		HostConfig: &container.HostConfig{Binds: []string{socket + ":/var/run/docker.sock"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_, _ = e.ContainerRemove(context.Background(), made.ID, client.ContainerRemoveOptions{Force: true})
	})
	if _, err := e.ContainerStart(t.Context(), made.ID, client.ContainerStartOptions{}); err != nil {
		t.Fatal(err)
	}
	log, err := e.ContainerLogs(t.Context(), made.ID, client.ContainerLogsOptions{ShowStdout: true, ShowStderr: true, Follow: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	said, err := io.ReadAll(log)
	if err != nil || !strings.Contains(string(said), "n1 visited n2: ok") {
		t.Errorf("it said %q (%v)", said, err)
	}
}

// Testcontainers puts the mirror of a company before the names of images. The sandbox's image is on no mirror.
func TestExaminationWithAMirror(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t))
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestExamination$")
	cmd.Env = append(os.Environ(), "TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX=127.0.0.1:1/nowhere")
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, said)
	}
}

func TestExamination(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.System(t))
	found, err := containers.Examine(t.Context(), harness.Env{Run: "test"})
	if err != nil {
		t.Fatal(err)
	}
	if found.Engine == nil || found.Engine.Version == "" || found.Sandbox == 0 {
		t.Errorf("it says too little: %+v", found)
	}
	for name, why := range found.Processes {
		if why != "" {
			t.Errorf("%s: %q", name, why)
		}
	}
	if why, wasTried := found.Network["names"]; why != "" || !wasTried {
		t.Errorf("the resolver was not tried, or failed: %q", why)
	}
	if len(found.Processes) != 8 || len(found.Network) < 7 {
		t.Errorf("not all was tried: %v %v", found.Processes, found.Network)
	}
}
