//go:build linux && amd64

package supervisor

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// cache is a file of results that the supervisors of a search share. Each entry is a key, a size and the encoded value. Whether a result
// comes from the cache must make no difference to a run, so errors only cause misses.
type cache struct {
	fd      int
	entries map[cacheKey]wire.Range
	end     int64 // of the entries that have been read
}

type cacheKey [sha256.Size]byte

type entryHeader struct {
	key  cacheKey
	size int64
}

func keyOf(value any) cacheKey { return sha256.Sum256(fmt.Appendf(nil, "%#v", value)) }

// lock excludes the other supervisors, and reads the headers that they have added.
func (c *cache) lock() (unlock func()) {
	for errors.Is(unix.FcntlFlock(uintptr(c.fd), unix.F_SETLKW, &unix.Flock_t{Type: unix.F_WRLCK}), unix.EINTR) {
	}
	if c.entries == nil {
		c.entries = map[cacheKey]wire.Range{}
	}

	for {
		var header entryHeader
		n, _ := unix.Pread(c.fd, wire.Bytes(&header), c.end)
		if n <= 0 || header.size == 0 {
			break
		}
		start := c.end + int64(n)
		c.end = start + header.size
		c.entries[header.key] = wire.Range{Start: start, End: c.end}
	}
	return func() { _ = unix.FcntlFlock(uintptr(c.fd), unix.F_SETLK, &unix.Flock_t{Type: unix.F_UNLCK}) }
}

// find returns where the value of an entry is in the file.
func (c *cache) find(key cacheKey) (at wire.Range, exists bool) {
	c.lock()()
	at, exists = c.entries[key]
	return at, exists
}

// get decodes an entry into the value that result points to, and reports whether there is one.
func (c *cache) get(key cacheKey, result any) bool {
	at, exists := c.find(key)
	if !exists {
		return false
	}

	encoded := make([]byte, at.End-at.Start)
	n, _ := unix.Pread(c.fd, encoded, at.Start)
	return n == len(encoded) && gob.NewDecoder(bytes.NewReader(encoded)).Decode(result) == nil
}

// remember is get, but adds a missing entry after compute has set the result. The other supervisors wait meanwhile, because the nodes of
// a cluster start together and need the same entries.
func (c *cache) remember(key cacheKey, result any, compute func()) {
	unlock := c.lock()
	defer unlock()
	if _, exists := c.entries[key]; !exists || !c.get(key, result) {
		compute()
		c.put(key, result)
	}
}

// put adds an entry for get.
func (c *cache) put(key cacheKey, value any) {
	var encoded bytes.Buffer
	if gob.NewEncoder(&encoded).Encode(value) == nil {
		c.putBytes(key, encoded.Bytes())
	}
}

// putBytes adds an entry. Its header is written last, so a supervisor that is killed meanwhile leaves none.
func (c *cache) putBytes(key cacheKey, value []byte) {
	defer c.lock()()
	if _, exists := c.entries[key]; exists || unix.Ftruncate(c.fd, c.end) != nil {
		return
	}
	header := entryHeader{key, int64(len(value))}
	if n, _ := unix.Pwrite(c.fd, value, c.end+int64(unsafe.Sizeof(header))); n == len(value) {
		_, _ = unix.Pwrite(c.fd, wire.Bytes(&header), c.end)
	}
}

// copyTo writes a range of the file to another one, without a copy in this process.
func (c *cache) copyTo(file *os.File, r wire.Range) error {
	for r.Start < r.End {
		switch n, err := unix.Sendfile(int(file.Fd()), c.fd, &r.Start, int(r.End-r.Start)); {
		case err != nil && !errors.Is(err, unix.EINTR):
			return err
		case n == 0:
			return io.ErrUnexpectedEOF
		}
	}
	return nil
}
