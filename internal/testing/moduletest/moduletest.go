// Package moduletest creates Go modules that depend on this checkout of capsize, as a user's module would.
package moduletest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

const module = "github.com/capsize-dev/capsize"

// New returns the directory of an empty module that can import capsize without downloading anything. root is the path of the checkout.
func New(t *testing.T, root string) string {
	t.Helper()
	root, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		if name == "go.mod" {
			text = bytes.Replace(text, []byte("module "+module), []byte("module example.org/own"), 1)
			text = fmt.Appendf(text, "\nrequire %s v0.0.0\n\nreplace %[1]s => %q\n", module, root)
		}
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
