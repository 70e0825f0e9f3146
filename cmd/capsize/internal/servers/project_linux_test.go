package servers

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// root is the repository's directory.
const root = "../../../.."

// project is the directory of a user who has capsize, kv and its client.
type project struct {
	*testing.T
	dir string
}

const examples = root + "/targets/program/examples/"

// buildKV returns the executable of the example kv, which is linked once for all tests.
var buildKV = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "capsize-kv-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if said, err := exec.Command("go", "build", "-o", dir, examples+"kv").CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w: %s", err, said)
	}
	return os.ReadFile(filepath.Join(dir, "kv"))
})

func newProject(t *testing.T, programs ...string) project {
	t.Helper()
	if slices.Contains(programs, "postgres") {
		testtier.Datastore(t, "postgres")
	}
	nativetest.Need(testtier.System(t), append(programs, "bash", "go")...)
	p := project{t, t.TempDir()}
	server, err := buildKV()
	if err == nil {
		err = os.WriteFile(filepath.Join(p.dir, "kv"), server, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	p.write("client.py", capsizetest.ReadFile(t, examples+"kv/client.py"))
	return p
}

func (p project) write(name, text string) {
	p.Helper()
	if err := os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o600); err != nil {
		p.Fatal(err)
	}
}

// typed runs a line in a shell, checks its exit code and that it says some things, and returns all that it said.
func (p project) typed(line string, exit int, says ...string) string {
	p.Helper()
	cmd := exec.CommandContext(p.Context(), "bash", "-c", line)
	cmd.Dir = p.dir
	cmd.Env = capsizetest.ShellEnviron(p.T)
	said, _ := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != exit {
		p.Fatalf("%s\nexit code %d, want %d:\n%s", line, cmd.ProcessState.ExitCode(), exit, said)
	}
	for _, want := range says {
		if !strings.Contains(strings.Join(strings.Fields(strings.ReplaceAll(string(said), "\\\n", "")), " "), want) {
			p.Errorf("%s\ndoes not say %q:\n%s", line, want, said)
		}
	}
	return string(said)
}

// example returns the block of a page of the manual that has a text.
func example(t *testing.T, page, text string) string {
	t.Helper()
	testtier.Checkout(t, root)
	for _, block := range regexp.MustCompile("(?s)```\\w+\n(.*?)\n```").FindAllStringSubmatch(capsizetest.ReadFile(t, root+"/docs/"+page), -1) {
		if strings.Contains(block[1], text) {
			return block[1]
		}
	}
	t.Fatalf("%s has no example with %s", page, text)
	return ""
}
