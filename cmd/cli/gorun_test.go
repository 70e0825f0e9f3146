package cli_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// runGoScript runs a script from testdata/gorun in a Go module that has the example server in ./kv. The script has its own cache of
// servers, but shares the compiled packages.
func runGoScript(t *testing.T, name string, variables ...string) {
	t.Helper()
	goEnv, err := exec.Command("go", "env", "GOCACHE", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	goCache, goRoot, _ := strings.Cut(strings.TrimSpace(string(goEnv)), "\n")

	testscript.Run(t, testscript.Params{
		Files: []string{filepath.Join("testdata", "gorun", name+".txtar")},
		Cmds:  map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "replace": replace},
		Setup: func(env *testscript.Env) error {
			env.Vars = append(env.Vars, variables...)
			env.Setenv("GOCACHE", goCache)
			env.Setenv("GOTOOLCHAIN", "local")
			env.Setenv("CGO_ENABLED", "0")
			env.Setenv("PATH", filepath.Join(goRoot, "bin")+string(filepath.ListSeparator)+env.Getenv("PATH"))
			env.Setenv("XDG_CACHE_HOME", filepath.Join(env.WorkDir, ".cache"))
			env.Setenv("DOCKER_HOST", os.Getenv("DOCKER_HOST"))
			env.Setenv("CAPSIZE_ALLOW_COMMAND", "true")
			if err := os.WriteFile(filepath.Join(env.WorkDir, "go.mod"), []byte("module example.com/db\n\ngo 1.27\n"), 0o644); err != nil {
				return err
			}
			return os.CopyFS(filepath.Join(env.WorkDir, "kv"), os.DirFS("../../targets/program/examples/kv"))
		},
	})
}

func TestCommandsWithASimulatedGoServer(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	runGoScript(t, "commands")
}

func TestOneGoRunCommandInEveryRuntime(t *testing.T) {
	for _, runtime := range []string{"native", "simulation", "containers"} {
		t.Run(runtime, func(t *testing.T) {
			nativetest.Need(testtier.System(t), "go")
			if runtime == "containers" {
				containerstest.Need(testtier.System(t))
			}
			runGoScript(t, "inputs", "RUNTIME="+runtime)
		})
	}
}
