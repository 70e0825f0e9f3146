package testtier

import (
	"os"
	"testing"
)

// childVariable is set in a child process of package virtualtime, which this package cannot import without a cycle.
const childVariable = "CAPSIZE_VIRTUAL"

// runsSlowTests is always true in such a child, because it runs only the test that its parent has named.
func runsSlowTests() bool { return isSystemRequested() || os.Getenv(childVariable) != "" }

// Slow skips a test that needs only Go, but for which the default tier has no time. Unlike a [System] test, it runs in the system tier
// whichever directories are selected, and therefore for every change that reaches its package.
func Slow(t testing.TB) {
	t.Helper()
	if !runsSlowTests() {
		t.Skipf("this test is slow; run it with %s=1 and without -short", systemVariable)
	}
}

// Quick returns the size of a test: full wherever [Slow] tests run, and quick otherwise.
func Quick[T any](quick, full T) T {
	if runsSlowTests() {
		return full
	}
	return quick
}

// QuickSample returns all cases wherever [Slow] tests run, and otherwise every nth of them, beginning with the first. A case that
// starts a child process of package virtualtime must be a subtest.
func QuickSample[T any](n int, cases []T) []T { return Quick(everyNth(n, cases), cases) }
