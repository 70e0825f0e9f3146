package sdk

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// The emulator runs the code of either architecture with that architecture's own loader. It looks for each absolute path below a prefix
// first, so the library's output stays in the test's directory.
func TestTheLibraryWorksOnBothArchitectures(t *testing.T) {
	testtier.Nightly(t)
	for architecture, cpu := range map[string]string{"amd64": "x86_64", "arm64": "aarch64"} {
		t.Run(architecture, func(t *testing.T) {
			prefix := t.TempDir()
			library, caller, output := filepath.Join(prefix, "library.so"), filepath.Join(prefix, "caller"), prefix+project.SDKLibraryOutput
			err := errors.Join(
				os.WriteFile(library, Library(architecture), 0o755), os.Mkdir(prefix+project.SDKDir, 0o755), os.WriteFile(output, nil, 0o644),
				os.Symlink("/usr/"+cpu+"-linux-gnu/lib", filepath.Join(prefix, "lib")),
			)
			if err != nil {
				t.Fatal(err)
			}

			for _, args := range [][]string{
				{cpu + "-linux-gnu-gcc", "-o", caller, "testdata/caller.c", "-ldl"},
				{"qemu-" + cpu + "-static", "-L", prefix, caller, library},
				{"qemu-" + cpu + "-static", "-L", prefix, library, "2.5"},
			} {
				if text, err := exec.CommandContext(t.Context(), args[0], args[1:]...).CombinedOutput(); err != nil {
					t.Fatalf("%q: %v\n%s", args, err, text)
				}
			}
			const want = `{"first":1}` + "\n" + `{"second":2}` + "\n" + `{"capsize_stop_faults":"2.5"}` + "\n"
			if got, _ := os.ReadFile(output); string(got) != want {
				t.Errorf("the library wrote %q, want %q", got, want)
			}
		})
	}
}
