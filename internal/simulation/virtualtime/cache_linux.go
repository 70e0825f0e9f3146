package virtualtime

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/depends"
)

// maxCacheBytes limits the directory with the lasting caches.
const maxCacheBytes = 2 << 30

// openCache returns the file behind replay.CacheFD, which the caller closes. For a user without a cache directory, it
// is in memory, and lasts only for this command.
func openCache() (*os.File, error) {
	if path := lastingCache(); path != "" {
		_ = os.Chtimes(path, time.Time{}, time.Now())  // it may not exist yet
		store.Prune(filepath.Dir(path), maxCacheBytes) // for each run, because one night can fill the cache
		if file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600); err == nil {
			return file, nil
		}
	}

	fd, err := memoryCache()
	if err != nil {
		return nil, fmt.Errorf("cannot create the cache of the simulations: %w", err)
	}
	return os.OpenFile(fmt.Sprint("/proc/self/fd/", fd), os.O_RDWR, 0)
}

var memoryCache = sync.OnceValues(func() (int, error) { return unix.MemfdCreate("capsize-cache", unix.MFD_CLOEXEC) })

// lastingCache returns the path of this build's cache, or "" if it cannot have one.
var lastingCache = sync.OnceValue(func() string {
	base, err := os.UserCacheDir()
	dir, build := filepath.Join(base, "capsize", "prepared"), BuildID()
	if err != nil || build == "" || os.MkdirAll(dir, 0o700) != nil {
		return ""
	}

	// The name differs for whatever else decides what a simulated program does.
	return filepath.Join(dir, fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, build, depends.Of(nil)))))
})
