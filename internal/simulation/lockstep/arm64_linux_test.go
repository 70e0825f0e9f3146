package lockstep_test

import (
	"debug/elf"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/simulation/guest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// capsize builds only for the host's architecture, so this test passes the overlay to the go command itself.
func TestTheProbeBuildsForSimulationOnARM64(t *testing.T) {
	testtier.Nightly(t) // it compiles the standard library again
	t.Setenv("GOARCH", "arm64")
	t.Setenv("CGO_ENABLED", "0")
	location := strings.Split(goCommand(t, "list", "-f", "{{context.GOROOT}}\n{{.Module.Path}}", "./testdata/probe"), "\n")
	build, err := guest.Prepare(location[0], location[1])
	if err != nil {
		t.Fatal(err)
	}

	replacements := map[string]string{}
	for path, content := range build.Overlay {
		replacements[path] = writeFile(t, filepath.Base(path), content)
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replacements})
	if err != nil {
		t.Fatal(err)
	}
	executable := filepath.Join(t.TempDir(), "probe")
	goCommand(t, "build", "-cover", "-o", executable, "-overlay", writeFile(t, "overlay.json", overlay),
		"-tags", strings.Join(build.Tags, ","), "-ldflags", strings.Join(build.LDFlags, " "), "./testdata/probe")

	file, err := elf.Open(executable)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	symbols, err := file.Symbols()
	if err != nil {
		t.Fatal(err)
	}
	hasKernel := slices.ContainsFunc(symbols, func(s elf.Symbol) bool { return s.Name == "capsize/kernel.Syscall" })
	if file.Machine != elf.EM_AARCH64 || !hasKernel {
		t.Errorf("the executable is for %v, and contains the kernel: %t", file.Machine, hasKernel)
	}
}

func goCommand(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Stderr = t.Output()
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v", cmd, err)
	}
	return string(output)
}
