package store

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// keepUnused is how long [Prune] keeps a file that has not changed.
const keepUnused = 30 * 24 * time.Hour

// Prune keeps the newest files of a cache directory, up to a total size. A process that has one open is not affected.
func Prune(dir string, limit int64) {
	var files []fs.FileInfo
	entries, _ := os.ReadDir(dir) // what stays now is removed another time
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })

	for _, file := range files {
		limit -= file.Size()
		if limit < 0 || time.Since(file.ModTime()) > keepUnused {
			_ = os.Remove(filepath.Join(dir, file.Name()))
		}
	}
}

// The limits of the final files of real runs, in bytes.
const (
	KeptOfNode = 32e6
	KeptOfAll  = 1e9
)

// KeptFiles returns the path of the copy of the nodes' final files. It is in the user's cache, and not in the folder,
// so that it stays behind when the run is uploaded, archived or pushed.
func (f Folder) KeptFiles() (string, error) {
	cache, err := os.UserCacheDir()
	return filepath.Join(cache, "capsize", "files", f.ID()), err
}
