package library

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/moduletest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const root = "../../../.."

// releasedPrograms returns a user's module with the programs that the manual of each release showed, and the tests that
// it exported. They are in directories such as 9441045/scoreboard.
func releasedPrograms(t *testing.T) (module string) {
	t.Helper()
	testtier.Checkout(t, root)
	dirs, err := filepath.Glob(root + "/cmd/cli/testdata/released/*/programs")
	if err != nil || len(dirs) == 0 {
		t.Fatalf("no release has programs (%v)", err)
	}

	module = moduletest.New(t, root)
	for _, dir := range dirs {
		if err := os.CopyFS(filepath.Join(module, filepath.Base(filepath.Dir(dir))), os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
	}
	return module
}

// expectGo runs a go command in a module, and checks whether it succeeds and what it prints.
func expectGo(t *testing.T, module, command string, succeeds bool, prints string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", strings.Fields(command)...)
	cmd.Dir = module
	cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir()) // a run with a violation is kept
	printed, err := cmd.CombinedOutput()
	if (err == nil) != succeeds || !strings.Contains(string(printed), prints) {
		t.Errorf("go %s returned %v, and should print %q:\n%s", command, err, prints, printed)
	}
}

// Any change can remove a name, so this test does not depend on what CI selects.
func TestReleasedProgramsCompile(t *testing.T) {
	testtier.Slow(t)
	expectGo(t, releasedPrograms(t), "vet ./...", true, "")
}

func TestReleasedProgramsRun(t *testing.T) {
	testtier.System(t)
	module := releasedPrograms(t)
	const scores = "run ./9441045/scoreboard run scoreboard --workload high-score --time-limit 2s --interval 1s --rate 300"
	for _, c := range []struct {
		command  string
		succeeds bool
		prints   string
	}{
		{scores + " --nemesis none", true, "VALID"},
		{scores + " --nemesis amnesia", false, "VIOLATION"},
		{"test -v ./9441045/quorum", true, "--- PASS: TestStore"},
		{"test -v ./9441045/onefile", true, "--- PASS: TestADatastoreInOneFile"},
		// These repeat runs of a store with a planted bug.
		{"test ./9441045/exported", false, "VIOLATION"},
		{"test ./9441045/exported-real", false, "VIOLATION"},
	} {
		expectGo(t, module, c.command, c.succeeds, c.prints)
	}
}

// The nodes of the built-in stores are the program's own executable, and in an exported test, the test's.
func TestAnExtensionRunsTheBuiltInStores(t *testing.T) {
	testtier.System(t)
	module := moduletest.New(t, root)
	if err := os.CopyFS(module, os.DirFS("testdata/builtins")); err != nil {
		t.Fatal(err)
	}

	const load = " --nodes 3 --nemesis partition:leader --time-limit 6s --interval 3s --fault-duration 2s --rate 300"
	expectGo(t, module, "run . run raft"+load, true, "VALID")
	expectGo(t, module, "run . run raft/local-reads"+load, false, "VIOLATION")
	expectGo(t, module, "run . export latest -o stale_test.go", true, "wrote")
	expectGo(t, module, "test", false, "VIOLATION")
}
