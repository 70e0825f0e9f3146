package compose

import (
	"archive/zip"
	"io/fs"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// anyPassword matches the values in testdata/secrets/.env.
const anyPassword = `example.[a-z]*.secret`

func TestNoPasswordLeavesAProject(t *testing.T) {
	for _, runtime := range append([]string{harness.ContainerRuntime}, withoutEngine...) {
		t.Run(runtime, func(t *testing.T) {
			w := newWorkspace(t, "testdata/secrets", "redis", "postgres")
			t.Parallel()
			run := "capsize run compose.yaml --allow-command --nemesis none --time-limit 2s --rate 200 --seed 1 --runtime " + runtime
			w.expect(run+" >terminal 2>&1 || { cat terminal; false; }", exitcode.Valid)
			w.expect("cat results/runs/latest/nodes/cache/server.log", 0, "--dir /data ", ">{env:ADMIN_PASSWORD}", "={env:BACKUP_PASSWORD}")
			w.expect("capsize export latest --to zip -o run.zip", 0)
			expectNoPasswordIn(t, filepath.Join(w.dir, "run.zip"))

			// Redis quotes a directive that it rejects.
			w.expect("sed -i s/allcommands/alcommands/ compose.yaml; "+run+" 2>&1 | tee -a terminal", 0, "{env:ADMIN_PASSWORD}")
			const noMatch = 1
			w.expect("grep -r '"+anyPassword+"' terminal results", noMatch)
		})
	}
}

func expectNoPasswordIn(t *testing.T, path string) {
	t.Helper()
	archive, err := zip.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = archive.Close() }()

	password := regexp.MustCompile(anyPassword)
	for _, file := range archive.File {
		if file.FileInfo().IsDir() {
			continue
		}
		if content, err := fs.ReadFile(archive, file.Name); err != nil || password.Match(content) {
			t.Errorf("%s has %q (%v)", file.Name, password.Find(content), err)
		}
	}
}
