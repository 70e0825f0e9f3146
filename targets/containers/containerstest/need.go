// Package containerstest provides helpers for tests that need Docker.
package containerstest

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/targets/containers"
)

// Required is an environment variable. If it is "required", a test without Docker fails instead of being skipped. Set it
// in CI, so that a green run cannot be one in which the tests were skipped.
const Required = "CAPSIZE_TEST_DOCKER"

// openLimit is how long connecting to the engine may take.
const openLimit = 20 * time.Second

// Need skips the test if Docker cannot be used, or if it has neither the public image of one of the targets nor its
// stand-in. Tests do not pull images. See [Required] for CI.
func Need(t testing.TB, targets ...harness.Target) {
	t.Helper()
	if testing.Short() {
		t.Skip("this test starts containers; run it without -short")
	}
	ctx, cancel := context.WithTimeout(context.Background(), openLimit)
	defer cancel()
	e, err := engine.Open(ctx)
	if err != nil {
		lacking(t, "this test requires Docker:\n%v", err)
		return
	}
	defer func() { _ = e.Close() }()
	for _, target := range targets {
		inContainers, ok := target.(containers.Target)
		if !ok || inContainers.Spec.Image == "" {
			continue // it runs capsize itself
		}
		image := inContainers.Spec.Image
		if _, found, err := images.Find(ctx, e, image); err != nil {
			t.Fatal(err)
		} else if !found {
			lacking(t, "this test requires the %s image: run docker pull %s, or run .ci/images if no registry is reachable", target.Name(), image)
		}
	}
	runtimesetup.Run(t.Context(), harness.ContainerRuntime, nil) // the test may start a cluster with its own timeout
}

// NeedUnplug skips the test if the engine has not given a node a disk that can forget.
func NeedUnplug(t testing.TB, n harness.DiskForgetter) {
	t.Helper()
	if err := n.CanForget(); err != nil {
		lacking(t, "%v", err)
	}
}

func lacking(t testing.TB, format string, args ...any) {
	t.Helper()
	if os.Getenv(Required) == "required" {
		t.Fatalf(format, args...)
	}
	t.Skipf(format, args...)
}
