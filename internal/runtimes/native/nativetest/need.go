// Package nativetest provides helpers for tests that need Linux namespaces.
package nativetest

import (
	"cmp"
	"os"
	"os/exec"
	"testing"

	"github.com/capsize-dev/capsize/internal/runtimes/native"
)

// Required is an environment variable. If it is "required", a test that lacks namespaces, FUSE or a server fails instead
// of being skipped. Set it in CI.
const Required = "CAPSIZE_TEST_NATIVE"

// Need skips the test if nodes cannot run in namespaces here, or if one of the programs is not installed. It also skips the
// test with -short.
func Need(t testing.TB, programs ...string) {
	t.Helper()
	skipIfShort(t)
	err := native.Allowed()
	for _, name := range programs {
		_, missing := exec.LookPath(name)
		err = cmp.Or(err, missing)
	}
	lacking(t, err)
}

// NeedUnplug skips the test if power loss cannot be simulated here. It also skips the test with -short.
func NeedUnplug(t testing.TB) {
	t.Helper()
	skipIfShort(t)
	lacking(t, cmp.Or(native.Allowed(), native.New().CanForget()))
}

func skipIfShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("this test starts nodes in namespaces; run it without -short")
	}
}

func lacking(t testing.TB, err error) {
	t.Helper()
	switch {
	case err == nil:
	case os.Getenv(Required) == "required":
		t.Fatal(err)
	default:
		t.Skip(err)
	}
}
