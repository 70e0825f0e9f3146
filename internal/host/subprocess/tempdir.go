package subprocess

import (
	"os"
	"path/filepath"
	"time"
)

// maxAge is the age from which a temporary directory is taken to belong to a process that was killed.
const maxAge = 24 * time.Hour

// TempDir creates a temporary directory whose name begins with a prefix, and removes the old ones with that prefix. The caller removes the
// new directory.
func TempDir(prefix string) (string, error) {
	old, _ := filepath.Glob(filepath.Join(os.TempDir(), prefix+"*")) // at worst, nothing is removed
	for _, dir := range old {
		if info, err := os.Stat(dir); err == nil && time.Since(info.ModTime()) > maxAge {
			_ = os.RemoveAll(dir)
		}
	}
	return os.MkdirTemp("", prefix)
}
