package gobuild

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/filelock"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// cache is the directory in which executables are kept. Any part of it can be deleted between two commands.
type cache string

// The subdirectories of a cache.
const (
	serversDir = "servers" // SHA256/NAME is an executable
	buildsDir  = "builds"  // KEY.json is the last result of a request, and KEY.lock is held while it is built
	linksDir   = "links"   // symbolic links into the module cache
	tempDir    = "tmp"
)

// How long unused entries are kept.
const (
	keepCurrent  = 30 * 24 * time.Hour // the last result of a request
	keepReplaced = 3 * time.Hour       // an earlier result, or the temporary files of a build that was killed
)

func openCache() (cache, error) {
	base, err := os.UserCacheDir()
	c := cache(filepath.Join(base, "capsize"))
	for _, dir := range []string{serversDir, buildsDir, linksDir, tempDir} {
		if err == nil {
			err = os.MkdirAll(c.path(dir), 0o755)
		}
	}
	if err != nil {
		return "", advice.Error{
			Err: fmt.Errorf("cannot create the cache for built servers: %w", err),
			Do:  "set XDG_CACHE_HOME to a writable directory",
		}
	}
	return c, nil
}

func (c cache) path(elem ...string) string {
	return filepath.Join(append([]string{string(c)}, elem...)...)
}

func (c cache) tempDir() (string, error) { return os.MkdirTemp(c.path(tempDir), "") }

// lock waits until no other process builds the key. It calls waiting if it has to wait.
func (c cache) lock(ctx context.Context, key string, waiting func()) (unlock func(), err error) {
	path := c.path(buildsDir, key+".lock")
	touch(path)
	file, err := filelock.Wait(ctx, path, filelock.Exclusive, waiting)
	if err != nil {
		return nil, err
	}
	return func() { _ = file.Close() }, nil
}

// lookUp returns the last result of a key, if its executable still exists.
func (c cache) lookUp(key string) (harness.Executable, bool) {
	record := c.path(buildsDir, key+".json")
	server := c.read(record)
	touch(record)
	return server, markUsed(server)
}

// read returns the executable that a record describes, or the zero value if the record cannot be read.
func (c cache) read(record string) harness.Executable {
	var server harness.Executable
	text, err := os.ReadFile(record)
	if err != nil || json.Unmarshal(text, &server) != nil {
		return harness.Executable{}
	}
	server.Path = c.path(serversDir, server.SHA256, filepath.Base(server.Path)) // the cache may have been moved
	return server
}

// store moves a new executable into the cache as the result of a key. It returns server with its path and hash filled in.
func (c cache) store(key, built, name string, server harness.Executable) (_ harness.Executable, err error) {
	if server.SHA256, err = syncAndHash(built); err != nil {
		return harness.Executable{}, err
	}
	server.Path = c.path(serversDir, server.SHA256, name)
	if !markUsed(server) {
		if err := errors.Join(os.MkdirAll(filepath.Dir(server.Path), 0o755), os.Rename(built, server.Path)); err != nil {
			return harness.Executable{}, err
		}
	}
	return server, store.Replace(c.path(buildsDir, key+".json"), func(w io.Writer) error { return json.NewEncoder(w).Encode(server) })
}

// syncAndHash returns the SHA-256 of a file. It also makes the file durable, so that a power loss cannot leave a truncated
// executable under that hash.
func syncAndHash(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	_ = file.Sync() // Windows cannot sync a file that is open for reading

	hash := sha256.New()
	_, err = io.Copy(hash, file)
	return hex.EncodeToString(hash.Sum(nil)), err
}

// hashOf returns a file name that identifies a text.
func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:16])
}

// link returns a symbolic link to a directory. The same directory always gets the same link.
func (c cache) link(dir string) (string, error) {
	link := c.path(linksDir, hashOf(dir))
	if err := os.Symlink(dir, link); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", err
	}
	return link, nil
}

// markUsed reports whether an executable exists, and postpones its removal.
func markUsed(server harness.Executable) bool {
	if _, err := os.Stat(server.Path); err != nil {
		return false
	}
	touch(filepath.Dir(server.Path))
	return true
}

func touch(path string) {
	now := time.Now()
	_ = os.Chtimes(path, now, now) // at worst, the entry is built again
}

// prune removes what has not been used for a while. Whatever it cannot remove is tried again after the next build.
func (c cache) prune() {
	c.removeOlder(buildsDir, keepCurrent, nil)
	c.removeOlder(tempDir, keepReplaced, nil)

	current := map[string]bool{}
	records, _ := os.ReadDir(c.path(buildsDir))
	for _, record := range records {
		current[c.read(c.path(buildsDir, record.Name())).SHA256] = true
	}
	c.removeOlder(serversDir, keepReplaced, current)
}

func (c cache) removeOlder(dir string, age time.Duration, except map[string]bool) {
	entries, _ := os.ReadDir(c.path(dir))
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > age && !except[entry.Name()] {
			_ = os.RemoveAll(c.path(dir, entry.Name()))
		}
	}
}
