package containers_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// withVolumes is an image with a volume below the data directory and another one elsewhere. Its user is not root.
//
// The label keeps the tests from sharing intermediate images, which one test would remove while another is building on them.
const withVolumes = `FROM postgres:17.11
LABEL test=%q
USER root
RUN mkdir -p /data/store/db /srv/volume /usr/share/layer && echo initial >/data/store/db/file && \
	chown -R 1234 /data/store/db /srv/volume /usr/share/layer && chmod 700 /data/store/db
VOLUME /data/store/db /srv/volume
USER 1234
`

// startWithVolumes starts one node of that image, which does nothing by itself.
func startWithVolumes(t *testing.T, env harness.Env) *nodes.Node {
	t.Helper()
	containerstest.Need(testtier.System(t))
	spec := nodes.Spec{
		Image: "capsize-test-" + strings.ToLower(strings.ReplaceAll(t.Name(), "/", "-")), Data: "/data",
		Dockerfile: fmt.Sprintf(withVolumes, t.Name()),
		Processes: func(nodes.Member) []nodes.Process {
			return []nodes.Process{{Name: "server", Command: []string{"sleep", "3600"}}}
		},
		Ready: func(context.Context, *nodes.Node) error { return nil },
	}
	engine := docker(t)
	t.Cleanup(func() {
		_, _ = engine.ImageRemove(context.Background(), spec.Image, client.ImageRemoveOptions{PruneChildren: true})
	})

	start := func(ctx context.Context, small harness.Env, spec nodes.Spec) (harness.Cluster, error) {
		env.Nodes, env.Run = small.Nodes, small.Run
		return containers.Start(ctx, env, spec)
	}
	return startSpec(t, 1, spec, start).Members()[0]
}

func wantOutput(t *testing.T, n *nodes.Node, script, want string) {
	t.Helper()
	got, err := n.Shell(t.Context(), script, nil)
	if err != nil || strings.Join(strings.Fields(got), " ") != want {
		t.Fatalf("%s printed %q, want %q; error: %v", script, got, want, err)
	}
}

func TestAPowerLossReachesSharedMemoryAndAVolumeBelowTheDisk(t *testing.T) {
	t.Parallel()
	n := startWithVolumes(t, harness.Env{DisksForget: true})
	containerstest.NeedUnplug(testtier.System(t), n)
	ctx := t.Context()
	const show = "cat /data/store/db/file; ls /dev/shm"

	// Only a helper container may empty a private directory.
	wantOutput(t, n, "echo unsynced >>/data/store/db/file && mkdir -m 700 /dev/shm/dir && : >/dev/shm/dir/file", "")
	if err := errors.Join(n.Kill(ctx), n.Restart(ctx)); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, n, show, "initial unsynced dir")

	killed := n.PowerOff(ctx)
	_, forgot := n.Forget(ctx)
	if err := errors.Join(killed, forgot, n.Restart(ctx)); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, n, show, "initial")

	wantOutput(t, n, "echo replaced >/data/store/db/file && : >/dev/shm/file", "")
	if err := errors.Join(n.Kill(ctx), n.Wipe(ctx), n.Restart(ctx)); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, n, show, "initial")
}

func TestFilesOutsideTheDiskOfAContainerAreReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		env   harness.Env
		files string // that the server writes
		reads string // that it reads after a restart
		want  string
	}{
		"outside": {
			harness.Env{DisksDamaged: true, ClocksShift: true}, "/data/store/db/log /srv/volume/a /usr/share/layer/b", "/srv/volume/a /usr/share/layer/b",
			"[n1 writes /usr/share/layer/b, outside /data; keep its files there, or change the target's data directory]",
		},
		"inside": {harness.Env{DiskLimit: 8 << 20}, "/data/store/db/journal /srv/volume/a /tmp/log", "/data/store/db/journal /srv/volume/a", "[]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var mu sync.Mutex
			var reported []string
			c.env.Event = func(e harness.Event) {
				mu.Lock()
				defer mu.Unlock()
				if e.Kind == harness.StateOutsideDisk || e.Kind == harness.Noticed {
					reported = append(reported, e.Text)
				}
			}

			n := startWithVolumes(t, c.env)
			write := "for file in " + c.files + "; do echo text >>$file; done"
			wantOutput(t, n, write, "")
			n.Cluster().SurveyBeforeFaults(t.Context())
			wantOutput(t, n, write, "")
			n.Cluster().SurveyAfterFaults(t.Context(), func(context.Context) {
				wantOutput(t, n, "echo started >>/tmp/log; cat "+c.reads+" >/dev/null", "")
			})

			mu.Lock()
			defer mu.Unlock()
			if got := fmt.Sprint(reported); got != c.want {
				t.Errorf("reported %s, want %s", got, c.want)
			}
		})
	}
}
