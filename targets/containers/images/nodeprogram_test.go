package images

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/hex"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	// When these change, Go must not take the results of this test from its cache.
	_ "github.com/capsize-dev/capsize/targets/containers/agent/server"
	_ "github.com/capsize-dev/capsize/targets/native/hub"
	_ "github.com/capsize-dev/capsize/targets/nodes/router"
	_ "github.com/capsize-dev/capsize/targets/program/spawner"
)

var update = flag.Bool("update", false, "make the program of the nodes anew")

const nodePackage = "github.com/capsize-dev/capsize/cmd/capsize-node"

// TestTheNodeProgramIsThatOfTheSource compares the source with that from which the program in this folder was made.
// Where it is the same version of Go, it also makes the program again, which must give the same bytes.
func TestTheNodeProgramIsThatOfTheSource(t *testing.T) {
	for _, arch := range []string{"amd64", "arm64"} {
		source := sourceOf(t, arch)
		file := "capsize-node-linux-" + arch + ".gz"
		if *update {
			if err := os.WriteFile(file, packed(t, buildNode(t, arch), source), 0o600); err != nil {
				t.Fatal(err)
			}
			continue
		}
		content, err := nodePrograms.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		header, err := gzip.NewReader(bytes.NewReader(content))
		if err != nil {
			t.Fatal(err)
		}
		if header.Comment != source {
			t.Errorf("%s is not made from the current source of cmd/capsize-node and what it imports\n"+
				"  do     go test ./targets/containers/images -run NodeProgram -update", file)
			continue
		}
		program, err := NodeProgram(arch)
		if err != nil {
			t.Fatal(err)
		}
		info, err := buildinfo.Read(bytes.NewReader(program))
		if err != nil {
			t.Fatal(err)
		}
		if arch == runtime.GOARCH && info.GoVersion == runtime.Version() && !bytes.Equal(program, buildNode(t, arch)) {
			t.Errorf("%s is not what %s makes of the source", file, info.GoVersion)
		}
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

func packed(t *testing.T, program []byte, comment string) []byte {
	t.Helper()
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	if err != nil {
		t.Fatal(err)
	}
	w.Comment = comment
	if _, err := w.Write(program); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}
