// This file creates the directories in which capsize stores results.

package store

import (
	"os"
	"path/filepath"
)

const ignoreAll = "# Created by capsize. Delete this file if you want to commit these results.\n*\n"

// CreateOutDir creates a directory that git ignores. An existing directory is left as it is, because it may hold the user's own files.
func CreateOutDir(dir string) error {
	if info, err := os.Stat(dir); err == nil && info.IsDir() {
		return nil
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, ".gitignore"), []byte(ignoreAll), 0o644)
}
