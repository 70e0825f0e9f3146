package testtier

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// datastoresVariable has the names of the datastores whose real servers may run, separated by spaces. If it is empty, all may.
const datastoresVariable = "CAPSIZE_TEST_DATASTORES"

// SuiteFile is the path of a datastore's cases for the shared tests, which also marks a directory below targets as that of a datastore.
const SuiteFile = "testdata/suite.yaml"

// Datastore is [System] for a test that runs the real servers of a datastore, which is named after its directory. It also skips the
// test if the datastore is not among those that a change can affect. The nightly tier runs all datastores.
func Datastore(t testing.TB, name string) testing.TB {
	t.Helper()
	required := System(t)
	skipUnlessSelected(t, name)
	return required
}

func skipUnlessSelected(t testing.TB, name string) {
	t.Helper()
	selected := strings.Fields(os.Getenv(datastoresVariable))
	if len(selected) > 0 && !slices.Contains(selected, name) && !IsNightly() {
		t.Skipf("%s is not among the datastores in %s", name, datastoresVariable)
	}
}

// ownDatastore returns the name of the datastore in whose directory the test runs, or "".
func ownDatastore() string {
	if _, err := os.Stat(SuiteFile); err != nil {
		return ""
	}
	dir, _ := os.Getwd() // the file was found in it
	return filepath.Base(dir)
}
