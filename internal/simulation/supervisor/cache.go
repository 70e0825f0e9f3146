//go:build linux && amd64

package supervisor

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"time"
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

// indexLock is the byte whose lock guards the sequence of the entries. Each key has another byte; see remember.
const indexLock = 0

// patience limits the wait for a lock. Its holder may belong to another command, which may be starved or suspended, and
// a run whose processes all sleep for five seconds counts as stuck.
const patience = time.Second

// lock excludes the other supervisors from a byte, unless that takes too long. The caller unlocks in either case.
func (c *cache) lock(at int64) (isLocked bool) {
	for began := time.Now(); time.Since(began) < patience; time.Sleep(time.Millisecond) {
		if err := c.setLock(at, unix.F_WRLCK); !errors.Is(err, unix.EAGAIN) {
			return err == nil
		}
	}
	return false
}

func (c *cache) unlock(at int64) { _ = c.setLock(at, unix.F_UNLCK) }

func (c *cache) setLock(at int64, kind int16) error {
	return unix.FcntlFlock(uintptr(c.fd), unix.F_SETLK, &unix.Flock_t{Type: kind, Start: at, Len: 1})
}

// lockIndex takes indexLock, and reads the headers that the other supervisors have added.
func (c *cache) lockIndex() (isLocked bool) {
	if !c.lock(indexLock) {
		return false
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
	return true
}

// get decodes an entry into the value that result points to, and reports whether there is one.
func (c *cache) get(key cacheKey, result any) bool {
	encoded, exists := c.getBytes(key)
	return exists && gob.NewDecoder(bytes.NewReader(encoded)).Decode(result) == nil
}

func (c *cache) getBytes(key cacheKey) (value []byte, exists bool) {
	c.lockIndex() // otherwise the entries that are already known must do
	c.unlock(indexLock)
	at, exists := c.entries[key.id()]
	if !exists {
		return nil, false
	}

	sealed := make([]byte, at.End-at.Start)
	_, _ = unix.Pread(c.fd, sealed, at.Start) // what is missing fails the authentication
	value, err := key.cipher().Open(sealed[:0], nil, sealed, nil)
	return value, err == nil
}

// remember is get, but adds a missing entry after compute has set the result. Other supervisors that need it wait
// meanwhile, because the nodes of a cluster start together.
func (c *cache) remember(key cacheKey, result any, compute func()) {
	if c.get(key, result) {
		return
	}
	id := key.id()
	at := indexLock + 1 + int64(binary.BigEndian.Uint32(id[:]))
	c.lock(at) // without it, the work is only done twice
	defer c.unlock(at)
	if !c.get(key, result) {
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
	defer c.unlock(indexLock)
	if !c.lockIndex() || unix.Ftruncate(c.fd, c.end) != nil {
		return
	}
	header := entryHeader{key.id(), int64(len(sealed))}
	if n, _ := unix.Pwrite(c.fd, sealed, c.end+int64(unsafe.Sizeof(header))); n == len(sealed) {
		_, _ = unix.Pwrite(c.fd, wire.Bytes(&header), c.end)
	}
}
