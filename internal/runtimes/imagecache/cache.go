// Package imagecache unpacks container images for the native and the simulation runtime, without a daemon or privileges.
//
// The key of an image is its ID, the digest of its configuration. Unlike the digest of a manifest, that is the same in a registry, in an
// engine and in an archive. It covers the content of the layers, which is verified.
//
// An image is unpacked into a temporary directory and then renamed, so it is either complete or absent. A process holds a shared lock on
// each image that it uses, until it exits.
package imagecache

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/filelock"
)

// cache is the directory of the images.
type cache string

// format is in the path of the cache. It must change whenever the same image would be unpacked differently.
const format = "v2"

// earlierFormats are those of earlier releases. Their images are only pruned.
var earlierFormats = []string{"v1"}

// The subdirectories of a cache.
const (
	imagesDir  = "unpacked" // ID is an image
	partialDir = "partial"  // ID is an image that is being unpacked or removed
	locksDir   = "locks"    // ID.use and ID.unpack; they are never removed
	namesDir   = "names"    // HASH is the alias of a name
)

func cachePath(format string) (cache, error) {
	base, err := os.UserCacheDir()
	return cache(filepath.Join(base, "capsize", "images", format)), err
}

func openCache() (cache, error) {
	c, err := cachePath(format)
	for _, dir := range []string{imagesDir, partialDir, locksDir, namesDir} {
		if err == nil {
			err = os.MkdirAll(c.path(dir), 0o700) // an image may be private
		}
	}
	if err != nil {
		return "", advice.Error{Err: fmt.Errorf("cannot create the cache for images: %w", err), Do: "set XDG_CACHE_HOME to a writable directory"}
	}
	return c, nil
}

func (c cache) path(elem ...string) string {
	return filepath.Join(append([]string{string(c)}, elem...)...)
}

func (c cache) configOf(id v1.Hash) string { return c.path(imagesDir, id.Hex, project.ImageConfig) }

// inUse has the open lock of each image that this process uses, by the path of the lock.
var inUse sync.Map

// use keeps an image from being pruned, and reports whether the cache has it.
func (c cache) use(ctx context.Context, id v1.Hash) (bool, error) {
	held, err := filelock.Wait(ctx, c.path(locksDir, id.Hex+".use"), filelock.Shared, func() {})
	if err != nil {
		return false, err
	}
	_ = os.Chtimes(held.Name(), time.Time{}, time.Now()) // without it, the image is only unpacked again sooner
	if _, isHeld := inUse.LoadOrStore(held.Name(), held); isHeld {
		_ = held.Close()
	}
	_, err = os.Stat(c.configOf(id))
	return err == nil, nil
}

// keepUnused is how long an image stays in the cache after its last use.
const keepUnused = 30 * 24 * time.Hour

// store calls fill with an empty directory, unless the cache has the image. fill must create the image's configuration and files.
func (c cache) store(ctx context.Context, id v1.Hash, progress func(string), fill func(dir string) error) error {
	if exists, err := c.use(ctx, id); exists || err != nil {
		return err
	}
	onWait := sync.OnceFunc(func() { progress("waiting for another process that is unpacking the image") })
	unpacking, err := filelock.Wait(ctx, c.path(locksDir, id.Hex+".unpack"), filelock.Exclusive, onWait)
	if err != nil {
		return err
	}
	defer func() { _ = unpacking.Close() }()
	if exists, err := c.use(ctx, id); exists || err != nil {
		return err
	}

	partial := c.path(partialDir, id.Hex)
	defer func() { _ = os.RemoveAll(partial) }()
	if err := errors.Join(os.RemoveAll(partial), os.Mkdir(partial, 0o700)); err != nil {
		return err
	}
	if err := fill(partial); err != nil {
		return err
	}
	syncFileSystem(unpacking)
	_, _ = Prune(func(e Entry) bool { return e.IsPartial || time.Since(e.LastUsed) > keepUnused }) // what stays now goes another time
	return os.Rename(partial, c.path(imagesDir, id.Hex))
}

// alias is what a name has meant when it was last looked up. As in Docker, a tag that this machine has is not pulled again.
type alias struct {
	ID        v1.Hash
	Name      string
	Digest    string
	IsStandIn bool
}

func (c cache) aliasPath(name string) string {
	return c.path(namesDir, fmt.Sprintf("%x", sha256.Sum256([]byte(name))))
}

// remember records an alias under its name and its digest. Without that, the image is only looked up again.
func (c cache) remember(a alias) {
	text, _ := json.Marshal(a) // it has only texts
	for _, name := range []string{a.Name, a.Digest} {
		temp, err := os.CreateTemp(c.path(namesDir), "new-")
		if err != nil {
			return
		}
		_, err = temp.Write(text)
		if errors.Join(err, temp.Close()) != nil || os.Rename(temp.Name(), c.aliasPath(name)) != nil {
			_ = os.Remove(temp.Name())
		}
	}
}

// recall returns the alias of a name or a digest, if the cache has its image.
func (c cache) recall(ctx context.Context, name string) (a alias, ok bool) {
	text, err := os.ReadFile(c.aliasPath(name))
	if err != nil || json.Unmarshal(text, &a) != nil {
		return a, false
	}
	ok, _ = c.use(ctx, a.ID)
	return a, ok
}

// Entry is an image in the cache.
type Entry struct {
	ID        string // in hexadecimal
	Name      string // by which it was last found, or else the beginning of ID
	LastUsed  time.Time
	Size      int64 // in bytes
	IsPartial bool  // it is being unpacked, or the process that did so was killed
	IsInUse   bool
}

// Prune returns the entries of the cache, and removes those that are not in use and for which isUnwanted returns true.
func Prune(isUnwanted func(Entry) bool) (all []Entry, failed error) {
	for _, format := range append([]string{format}, earlierFormats...) {
		c, err := cachePath(format)
		if err != nil {
			return nil, nil // without a home directory, there is no cache
		}
		entries, err := c.pruneAll(isUnwanted)
		all = append(all, entries...)
		failed = errors.Join(failed, err)
	}
	return all, failed
}

func (c cache) pruneAll(isUnwanted func(Entry) bool) (all []Entry, failed error) {
	names := c.namesByID()
	for _, dir := range []string{partialDir, imagesDir} {
		found, _ := os.ReadDir(c.path(dir)) // it may never have been created
		for _, item := range found {
			id := item.Name()
			entry := Entry{ID: id, Name: cmp.Or(names[id], fmt.Sprintf("%.12s", id)), IsPartial: dir == partialDir, Size: sizeOf(c.path(dir, id))}
			failed = errors.Join(failed, c.prune(&entry, isUnwanted))
			all = append(all, entry)
		}
	}
	return all, failed
}

func (c cache) prune(entry *Entry, isUnwanted func(Entry) bool) error {
	path := c.path(locksDir, entry.ID+".use")
	lock, err := filelock.Try(path, filelock.Exclusive)
	switch {
	case err == nil:
		defer func() { _ = lock.Close() }()
	case errors.Is(err, filelock.ErrHeld):
		entry.IsInUse = true
	default:
		return err
	}
	if info, err := os.Stat(path); err == nil {
		entry.LastUsed = info.ModTime()
	}
	if entry.IsInUse || !isUnwanted(*entry) {
		return nil
	}

	partial := c.path(partialDir, entry.ID)
	if !entry.IsPartial { // so that no part of it is ever taken for the image
		if err := errors.Join(os.RemoveAll(partial), os.Rename(c.path(imagesDir, entry.ID), partial)); err != nil {
			return err
		}
	}
	return os.RemoveAll(partial)
}

func (c cache) namesByID() map[string]string {
	names := map[string]string{}
	files, _ := os.ReadDir(c.path(namesDir)) // names are only for display
	for _, file := range files {
		var a alias
		if text, _ := os.ReadFile(c.path(namesDir, file.Name())); json.Unmarshal(text, &a) == nil && !strings.HasPrefix(a.Name, "sha256:") {
			names[a.ID.Hex] = a.Name
		}
	}
	return names
}

func sizeOf(dir string) (size int64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error { // the size is only for display
		if err == nil && info.Mode().IsRegular() {
			size += info.Size()
		}
		return nil
	})
	return size
}
