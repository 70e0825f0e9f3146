package virtual

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
)

// Disk is the simulated disk of a node: a folder of files. If the node is killed, the disk loses what was not synced.
// From then on the old program's writes do nothing and return no error, since nobody could see the difference.
type Disk struct {
	syncTime time.Duration
	limit    int64 // size in bytes; 0 means none

	mu       sync.Mutex
	files    map[string]*content
	filler   int64 // bytes that a fault has taken
	refused  int64 // writes that did not fit
	dead     bool
	holds    int   // as long as there are any, no sync returns
	held     int64 // syncs that had to wait
	released *sync.Cond
}

// content is what a file holds. The slices may share memory, which is only ever appended to.
type content struct {
	data  []byte
	safe  []byte // what a kill leaves; nil if it leaves no file
	syncs int    // how many have begun
	last  int    // the number of the sync that made safe
}

func newDisk(limit int64, syncTime time.Duration) *Disk {
	d := &Disk{limit: limit, syncTime: syncTime, files: map[string]*content{}}
	d.released = sync.NewCond(&d.mu)
	return d
}

// hold lets every sync wait for a release, unless a sync takes no time: then the program may make one while it holds a lock.
func (d *Disk) hold() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.holds++
}

// release undoes one hold.
func (d *Disk) release() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.holds = max(d.holds-1, 0)
	d.released.Broadcast()
}

// replace returns the disk for the next program of the node, and makes this one dead.
func (d *Disk) replace(killed bool) *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	next := newDisk(d.limit, d.syncTime)
	next.filler, next.holds, next.held = d.filler, d.holds, d.held
	next.refused = d.refused
	for name, c := range d.files {
		left := c.data
		if killed {
			left = c.safe
		}
		if left != nil {
			left = slices.Clip(left)
			next.files[name] = &content{data: left, safe: left}
		}
	}
	d.dead = true
	d.released.Broadcast()
	return next
}

func (d *Disk) free() int64 {
	free := d.limit - d.filler
	for _, c := range d.files {
		free -= int64(len(c.data))
	}
	return max(free, 0)
}

// fill takes all the space that is left.
func (d *Disk) fill() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.filler += d.free()
}

// unfill takes back what fill has done.
func (d *Disk) unfill() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.filler = 0
}

// clear removes all files.
func (d *Disk) clear() {
	d.mu.Lock()
	defer d.mu.Unlock()
	clear(d.files)
}

func (d *Disk) space() int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.free()
}

// Open opens a file for reading from its beginning and writing at its end, and creates it if there is none: it is
// os.OpenFile with O_RDWR, O_CREATE and O_APPEND.
func (d *Disk) Open(name string) (*File, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := d.files[name]
	if c == nil {
		c = &content{data: []byte{}}
		d.files[name] = c
	}
	return &File{disk: d, name: name, content: c}, nil
}

// Rename gives a file another name, and replaces the file that had it. That happens in one step and is safe at once,
// unlike what the file holds.
func (d *Disk) Rename(from, to string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := d.files[from]
	if c == nil {
		return &os.LinkError{Op: "rename", Old: from, New: to, Err: fs.ErrNotExist}
	}
	delete(d.files, from)
	d.files[to] = c
	return nil
}

// Remove removes a file, which is safe at once.
func (d *Disk) Remove(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.files[name] == nil {
		return &fs.PathError{Op: "remove", Path: name, Err: fs.ErrNotExist}
	}
	delete(d.files, name)
	return nil
}

// File is an open file of a [Disk]. It is used like an os.File.
type File struct {
	disk    *Disk
	name    string
	content *content
	offset  int
}

// Read reads on from where the last Read ended.
func (f *File) Read(p []byte) (int, error) {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if f.offset >= len(f.content.data) && len(p) > 0 {
		return 0, io.EOF
	}
	n := copy(p, f.content.data[min(f.offset, len(f.content.data)):])
	f.offset += n
	return n, nil
}

// Write appends to the file. The error wraps syscall.ENOSPC if the disk is full.
func (f *File) Write(p []byte) (int, error) {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if f.disk.limit > 0 && !f.disk.dead {
		if free := f.room(); free < int64(len(p)) {
			f.content.data = append(f.content.data, p[:free]...)
			f.disk.refused++
			return int(free), &fs.PathError{Op: "write", Path: f.name, Err: syscall.ENOSPC}
		}
	}
	f.content.data = append(f.content.data, p...)
	return len(p), nil
}

// room returns by how much the file can grow. As on Linux, filling the disk does not take the rest of the file's last block.
func (f *File) room() int64 {
	const blockSize = 4096
	restOfBlock := (blockSize - int64(len(f.content.data))%blockSize) % blockSize
	return max(f.disk.free(), min(restOfBlock, f.disk.filler))
}

// Truncate shortens the file.
func (f *File) Truncate(size int64) error {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if size < 0 || size > int64(len(f.content.data)) {
		return &fs.PathError{
			Op: "truncate", Path: f.name, Err: fmt.Errorf("invalid size %d: the file has %d bytes", size, len(f.content.data)),
		}
	}
	f.content.data = slices.Clip(f.content.data[:size]) // the next write must not change what is safe
	return nil
}

// Sync returns when the content that the file had at the call is safe.
func (f *File) Sync() error {
	d, c := f.disk, f.content
	d.mu.Lock()
	c.syncs++
	number, data := c.syncs, c.data
	d.mu.Unlock()
	if d.syncTime > 0 {
		time.Sleep(d.syncTime)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.holds > 0 && d.syncTime > 0 {
		d.held++
	}
	for d.holds > 0 && !d.dead && d.syncTime > 0 {
		d.released.Wait()
	}
	if !d.dead && number > c.last {
		c.safe, c.last = data, number
	}
	return nil
}

// Close ends the use of the file. It syncs nothing.
func (f *File) Close() error { return nil }
