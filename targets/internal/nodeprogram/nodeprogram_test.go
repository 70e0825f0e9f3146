package nodeprogram

import (
	"bytes"
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	// When these change, Go must not take the results of this test from its cache.
	_ "github.com/capsize-dev/capsize/internal/bridge"
	_ "github.com/capsize-dev/capsize/targets/containers/agent/server"
	_ "github.com/capsize-dev/capsize/targets/native/hub"
	_ "github.com/capsize-dev/capsize/targets/nodes/router"
	_ "github.com/capsize-dev/capsize/targets/program/spawner"
)

var update = flag.Bool("update", false, "rebuild the embedded binaries")

const nodePackage = "github.com/capsize-dev/capsize/cmd/capsize-node"

var architectures = []string{"amd64", "arm64"}

// TestBinariesMatchTheSource compares the source and the binaries with the checksums that were recorded when the binaries were built.
func TestBinariesMatchTheSource(t *testing.T) {
	for _, arch := range architectures {
		sumFile := filepath.Join("testdata", arch+".sum")
		if *update {
			program := buildNode(t, arch)
			writeFile(t, fileName(arch), program)
			writeFile(t, sumFile, checksums(t, arch, program))
			continue
		}

		recorded, err := os.ReadFile(sumFile)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(recorded, checksums(t, arch, embedded(t, arch))) {
			t.Errorf("%s was not built from the current source of cmd/capsize-node and its imports\n"+
				"  do     go test ./targets/internal/nodeprogram -update", fileName(arch))
		}
	}
}

// TestBinaryIsReproducible rebuilds the binary for this architecture. The same version of Go must produce the same bytes.
func TestBinaryIsReproducible(t *testing.T) {
	if *update || testing.Short() || !slices.Contains(architectures, runtime.GOARCH) {
		t.Skip("skipped with -update, with -short, and on architectures that have no embedded binary")
	}
	program := embedded(t, runtime.GOARCH)
	info, err := buildinfo.Read(bytes.NewReader(program))
	if err != nil {
		t.Fatal(err)
	}
	if info.GoVersion != runtime.Version() {
		t.Skipf("the binary was built with %s", info.GoVersion)
	}

	if !bytes.Equal(program, buildNode(t, runtime.GOARCH)) {
		t.Errorf("%s differs from what %s builds from the source", fileName(runtime.GOARCH), info.GoVersion)
	}
}

func embedded(t *testing.T, arch string) []byte {
	t.Helper()
	program, err := Binary(arch)
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// checksums ties a binary to the current source.
func checksums(t *testing.T, arch string, program []byte) []byte {
	t.Helper()
	return fmt.Appendf(nil, "source %s\nbinary %x\n", sourceOf(t, arch), sha256.Sum256(program))
}

func writeFile(t *testing.T, path string, content []byte) {
	t.Helper()
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
}

// goTool runs a go command for Linux with settings that do not depend on this machine.
func goTool(t *testing.T, arch string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Env = append(os.Environ(), "GOOS=linux", "GOARCH="+arch, "GOAMD64=v1", "GOARM64=v8.0", "CGO_ENABLED=0", "GOFLAGS=",
		"GOEXPERIMENT=", "GOFIPS140=off")
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip("needs the go command")
	}
	if err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, said.String())
	}
	return string(out)
}

func buildNode(t *testing.T, arch string) []byte {
	t.Helper()
	file := filepath.Join(t.TempDir(), "capsize-node")
	goTool(t, arch, "build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", file, nodePackage)
	program, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// sourceOf returns a hash of all source files of the program but those of Go itself.
func sourceOf(t *testing.T, arch string) string {
	t.Helper()
	const files = `{{if not .Standard}}{{$in := .Dir}}{{range .GoFiles}}{{$in}}/{{.}}{{"\n"}}{{end}}{{range .SFiles}}{{$in}}/{{.}}{{"\n"}}{{end}}{{end}}`
	hash := sha256.New()
	for file := range strings.FieldsFuncSeq(goTool(t, arch, "list", "-deps", "-f", files, nodePackage),
		func(r rune) bool { return r == '\n' }) {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		hash.Write(bytes.ReplaceAll(content, []byte("\r\n"), []byte("\n"))) // git may write other line ends on Windows
	}
	return hex.EncodeToString(hash.Sum(nil))
}
