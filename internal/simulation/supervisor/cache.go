//go:build linux && amd64

package supervisor

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// cache is a file of results that supervisors share. Each entry is a header and a value, and replaces any earlier one
// with its key. Whether a result comes from the cache must make no difference to a run, so a key covers all that its
// value depends on, and errors only cause misses.
//
// The file outlasts the command, and an initializer's files may contain passwords. A value is therefore encrypted with
// its key, which the file does not have. That also turns a damaged entry into a miss.
type cache struct {
	fd      int
	entries map[entryID]wire.Range
	end     int64 // of the entries that have been read
}

type (
	cacheKey [sha256.Size]byte
	entryID  [sha256.Size]byte
)

type entryHeader struct {
	id   entryID
	size int64
}

func keyOf(value any) cacheKey { return sha256.Sum256(fmt.Appendf(nil, "%#v", value)) }

func (k cacheKey) id() entryID { return sha256.Sum256(k[:]) }

func (k cacheKey) cipher() cipher.AEAD {
	block, _ := aes.NewCipher(k[:]) // the size of the key is valid
	aead, _ := cipher.NewGCMWithRandomNonce(block)
	return aead
}

// lock excludes the other supervisors, and reads the headers that they have added.
func (c *cache) lock() (unlock func()) {
	for errors.Is(unix.FcntlFlock(uintptr(c.fd), unix.F_SETLKW, &unix.Flock_t{Type: unix.F_WRLCK}), unix.EINTR) {
	}
	if c.entries == nil {
		c.entries = map[entryID]wire.Range{}
	}

	var file unix.Stat_t
	_ = unix.Fstat(c.fd, &file) // without a size, there are no entries
	for {
		var header entryHeader
		n, _ := unix.Pread(c.fd, wire.Bytes(&header), c.end)
		start := c.end + int64(n)
		if n <= 0 || header.size <= 0 || header.size > file.Size-start {
			break
		}
		c.end = start + header.size
		c.entries[header.id] = wire.Range{Start: start, End: c.end}
	}
	return func() { _ = unix.FcntlFlock(uintptr(c.fd), unix.F_SETLK, &unix.Flock_t{Type: unix.F_UNLCK}) }
}

// get decodes an entry into the value that result points to, and reports whether there is one.
func (c *cache) get(key cacheKey, result any) bool {
	encoded, exists := c.getBytes(key)
	return exists && gob.NewDecoder(bytes.NewReader(encoded)).Decode(result) == nil
}

func (c *cache) getBytes(key cacheKey) (value []byte, exists bool) {
	c.lock()()
	at, exists := c.entries[key.id()]
	if !exists {
		return nil, false
	}

	sealed := make([]byte, at.End-at.Start)
	_, _ = unix.Pread(c.fd, sealed, at.Start) // what is missing fails the authentication
	value, err := key.cipher().Open(sealed[:0], nil, sealed, nil)
	return value, err == nil
}

// remember is get, but adds a missing entry after compute has set the result. The other supervisors wait meanwhile, because the nodes of
// a cluster start together and need the same entries.
func (c *cache) remember(key cacheKey, result any, compute func()) {
	unlock := c.lock()
	defer unlock()
	if _, exists := c.entries[key.id()]; !exists || !c.get(key, result) {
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
	sealed := key.cipher().Seal(nil, nil, value, nil)
	defer c.lock()()
	if unix.Ftruncate(c.fd, c.end) != nil {
		return
	}
	header := entryHeader{key.id(), int64(len(sealed))}
	if n, _ := unix.Pwrite(c.fd, sealed, c.end+int64(unsafe.Sizeof(header))); n == len(sealed) {
		_, _ = unix.Pwrite(c.fd, wire.Bytes(&header), c.end)
	}
}
