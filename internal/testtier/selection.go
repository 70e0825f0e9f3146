package testtier

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// selectionVariable has the directories whose system tests run, relative to the module and separated by spaces. If it is empty, all run.
const selectionVariable = "CAPSIZE_TEST_PACKAGES"

// ownDir is the directory of the package under test. It is read before a test can change the working directory.
var ownDir, _ = os.Getwd() // without it, ModuleRoot finds nothing

// ModuleRoot returns the directory of the module whose tests are running, or "" if the process was not started in a module.
func ModuleRoot() string {
	for dir := ownDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}

// isSelected reports whether the system tests of a directory run in the system tier. The nightly tier ignores the selection.
func isSelected(dir string) bool {
	selected := strings.Fields(os.Getenv(selectionVariable))
	if len(selected) == 0 || IsNightly() {
		return true
	}
	root := ModuleRoot()
	return slices.ContainsFunc(selected, func(name string) bool { return filepath.Join(root, name) == dir })
}

// datastoreTests has the names of the running tests that [Datastore] has admitted.
var datastoreTests sync.Map

// Datastore is [System] for a shared test that runs the real servers of a datastore. The test is selected with the datastore's
// directory below targets, instead of with its own. That also holds for later calls of System by the test and its subtests.
func Datastore(t testing.TB, name string) testing.TB {
	t.Helper()
	skipUnlessSystem(t, filepath.Join(ModuleRoot(), "targets", name))
	datastoreTests.Store(t.Name(), true)
	t.Cleanup(func() { datastoreTests.Delete(t.Name()) })
	return Prerequisite(t)
}

// isDatastoreTest reports whether [Datastore] has admitted a test or one of its parents.
func isDatastoreTest(t testing.TB) bool {
	names := strings.Split(t.Name(), "/")
	for i := range names {
		if _, found := datastoreTests.Load(strings.Join(names[:i+1], "/")); found {
			return true
		}
	}
	return false
}

func skipUnlessSystem(t testing.TB, dir string) {
	t.Helper()
	if !isSystemRequested() {
		t.Skipf("this test is in the system tier; run it with %s=1 and without -short", systemVariable)
	}
	if !isSelected(dir) {
		t.Skipf("%s is not among the directories in %s", dir, selectionVariable)
	}
}
