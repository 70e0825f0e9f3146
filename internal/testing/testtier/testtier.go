// Package testtier declares the tiers of capsize's own tests. Each tier includes the ones above it.
//
//	go test -short ./...                    unit tests
//	go test ./...                           also scripts, local clusters and simulations; needs only Go
//	CAPSIZE_TEST_SYSTEM=1 go test ./...     also datastores, containers, namespaces, the browser, Delve, compiled programs and long waits
//	CAPSIZE_TEST_NIGHTLY=1 go test ./...    also sweeps over seeds, detection rates and long searches
//
// The tier depends only on the command, never on what is installed. From the system tier on, a missing prerequisite is a failure.
//
// CAPSIZE_TEST_PACKAGES="checkers targets/etcd" limits the system tier to some directories, and the others run the default tier and their
// [Slow] tests. A shared test of a datastore counts as a test in the datastore's directory; see [Datastore]. The list may also
// name a [Group].
//
// A child process of package virtualtime does not inherit the variables, so a test that has one must ask for its tier only in the parent.
// [Slow] and [QuickSample] work in both.
package testtier

import (
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"

	"github.com/capsize-dev/capsize/internal/host/memory"
)

// The environment variables that select a tier when they are 1. The -short flag overrides both.
const (
	systemVariable  = "CAPSIZE_TEST_SYSTEM"
	nightlyVariable = "CAPSIZE_TEST_NIGHTLY"
)

// IsSystem reports whether the package under test runs the system tier, by itself or as part of the nightly tier.
func IsSystem() bool { return isSystemRequested() && isSelected(ownDir) }

func isSystemRequested() bool { return isSet(systemVariable) || IsNightly() }

// IsNightly reports whether the nightly tier is running.
func IsNightly() bool { return isSet(nightlyVariable) }

func isSet(variable string) bool { return os.Getenv(variable) == "1" && !testing.Short() }

// System skips the test unless the system tier is running. It returns [Prerequisite] of t, for the helper that checks what the test needs:
//
//	nativetest.Need(testtier.System(t), "redis-server")
func System(t testing.TB) testing.TB {
	t.Helper()
	if !isAdmitted(t) {
		skipUnlessSystem(t, ownDir)
	}
	return Prerequisite(t)
}

// Nightly is like [System] for the nightly tier.
func Nightly(t testing.TB) testing.TB {
	t.Helper()
	if !IsNightly() {
		t.Skipf("this test is in the nightly tier; run it with %s=1 and without -short", nightlyVariable)
	}
	return Prerequisite(t)
}

// Checkout skips the test if it runs from the module cache, which lacks results/gallery and the other recorded runs.
// root is the path of the module.
func Checkout(t testing.TB, root string) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(root, "results", "gallery")); err != nil {
		t.Skip("this test needs a clone of the repository, because the module does not include the recorded runs")
	}
}

// Sweep returns the size of a sweep, such as a number of seeds or a list of settings: full in the nightly tier, and sample otherwise.
func Sweep[T any](sample, full T) T {
	if IsNightly() {
		return full
	}
	return sample
}

// Sample returns the cases of a matrix in the nightly tier, and otherwise every nth of them, beginning with the first.
func Sample[T any](n int, cases []T) []T { return Sweep(everyNth(n, cases), cases) }

func everyNth[T any](n int, cases []T) []T {
	var sample []T
	for i := 0; i < len(cases); i += n {
		sample = append(sample, cases[i])
	}
	return sample
}

// Overlap lets at least n parallel tests run at once, unless -parallel is given. Call it from the TestMain of a package whose tests
// mostly wait, and would otherwise leave a small machine idle.
func Overlap(n int) {
	if err := flag.Set("test.parallel", strconv.Itoa(max(n, runtime.GOMAXPROCS(0)))); err != nil {
		panic(err)
	}
}

// Compute runs the tests of a package whose tests mostly compute, and is the body of its TestMain. They allocate much and keep little, so
// with the default settings they would spend a third of their time in the garbage collector. Benchmarks keep those settings.
func Compute(m *testing.M) {
	flag.Parse()
	if flag.Lookup("test.bench").Value.String() == "" {
		memory.TuneGCForManyShortHistories()
	}
	m.Run()
}

// Prerequisite returns t for reporting a missing prerequisite. In the system tier, skipping through the result fails the test, so
// that CI cannot pass by skipping.
func Prerequisite(t testing.TB) testing.TB {
	if isSystemRequested() {
		return unskippable{t}
	}
	return t
}

type unskippable struct{ testing.TB }

func (t unskippable) Skip(args ...any) {
	t.Helper()
	t.Log(args...)
	t.SkipNow()
}

func (t unskippable) Skipf(format string, args ...any) {
	t.Helper()
	t.Logf(format, args...)
	t.SkipNow()
}

func (t unskippable) SkipNow() {
	t.Helper()
	t.Fatal("a prerequisite of the system tier is missing; .ci/run installs them all")
}
