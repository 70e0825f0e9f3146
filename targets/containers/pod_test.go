package containers_test

import (
	"testing"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
)

// TestNoContainerInheritsLogCompression: an engine that compresses logs by default adds that option to every container
// that does not set it, and then refuses to start those with a single log file.
func TestNoContainerInheritsLogCompression(t *testing.T) {
	t.Parallel()
	node, _ := forgetful(t, harness.Env{})
	engine := docker(t)
	all, err := engine.ContainerList(t.Context(), client.ContainerListOptions{Filters: client.Filters{}.Add("name", node.Cluster().ID())})
	if err != nil || len(all.Items) < 3 {
		t.Fatalf("want a sandbox, a server and a disk, got %d containers, error %v", len(all.Items), err)
	}

	for _, c := range all.Items {
		seen, err := engine.ContainerInspect(t.Context(), c.ID, client.ContainerInspectOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if options := seen.Container.HostConfig.LogConfig.Config; options["compress"] != "false" {
			t.Errorf("%s has the log options %v", c.Names, options)
		}
	}
}
