package capsize

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"strings"
	"testing"
)

func TestNodeSourceMatchesTheImports(t *testing.T) {
	neededDirs := map[string]bool{".": true} // for go.mod and go.sum
	for _, arch := range []string{"amd64", "arm64"} {
		for _, file := range nodeFiles(t, arch) {
			neededDirs[path.Dir(file)] = true
			if _, err := fs.Stat(NodeSource(), file); err != nil {
				t.Errorf("cmd/capsize-node needs %s on %s; add to source.go: //go:embed %s/*%s", file, arch, path.Dir(file), path.Ext(file))
			}
		}
	}

	err := fs.WalkDir(NodeSource(), ".", func(file string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !neededDirs[path.Dir(file)] {
			t.Errorf("cmd/capsize-node does not need %s; remove its pattern from source.go", file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// nodeFiles returns the files of this module that are compiled into cmd/capsize-node.
func nodeFiles(t *testing.T, arch string) []string {
	t.Helper()
	var format strings.Builder
	for _, field := range []string{"GoFiles", "SFiles", "HFiles", "EmbedFiles"} {
		format.WriteString("{{range ." + field + "}}{{$.ImportPath}}/{{.}} {{end}}")
	}
	cmd := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", format.String(), "./cmd/capsize-node")
	cmd.Env = append(os.Environ(), "GOOS=linux", "GOARCH="+arch, "CGO_ENABLED=0")
	cmd.Stderr = t.Output()
	listed, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}

	var files []string
	for name := range strings.FieldsSeq(string(listed)) {
		if file, isOurs := strings.CutPrefix(name, "github.com/capsize-dev/capsize/"); isOurs {
			files = append(files, file)
		}
	}
	return files
}
