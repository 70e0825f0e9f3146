package testtier

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// selectionVariable has the directories whose system tests run, relative to the module, and the names of groups and of
// single tests. They are separated by spaces. If it is empty, all tests run.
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

// Group names system tests that can be selected without the other tests in their directories.
type Group string

const (
	// Manual has the tests that run the commands of the manual or the README.
	Manual Group = "manual"
	// Browser has the tests that open a page in the browser.
	Browser Group = "browser"
	// Scripts has the scripts of package cli, which compare the output of commands with the expected text.
	Scripts Group = "scripts"
)

// IsSelected reports whether the system tier is running, and includes the group.
func (g Group) IsSelected() bool {
	return isSystemRequested() && isSelected(filepath.Join(ModuleRoot(), string(g)))
}

// Add puts a test and its subtests into the group, so that [System] also lets them run if only the group is selected. It skips nothing.
func (g Group) Add(t testing.TB) {
	if g.IsSelected() {
		admit(t)
	}
}

// admitted has the names of the running tests that are selected through a datastore or a group.
var admitted sync.Map

func admit(t testing.TB) {
	admitted.Store(t.Name(), true)
	t.Cleanup(func() { admitted.Delete(t.Name()) })
}

// Datastore is [System] for a shared test that runs the real servers of a datastore. The test is selected with the datastore's
// directory below targets, instead of with its own. That also holds for later calls of System by the test and its subtests.
func Datastore(t testing.TB, name string) testing.TB {
	t.Helper()
	skipUnlessSystem(t, filepath.Join(ModuleRoot(), "targets", name))
	admit(t)
	return Prerequisite(t)
}

// isAdmitted reports whether a test or one of its parents has been admitted, or is selected by its name.
func isAdmitted(t testing.TB) bool {
	names := strings.Split(t.Name(), "/")
	if isSystemRequested() && slices.Contains(strings.Fields(os.Getenv(selectionVariable)), names[0]) {
		return true
	}
	for i := range names {
		if _, found := admitted.Load(strings.Join(names[:i+1], "/")); found {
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
