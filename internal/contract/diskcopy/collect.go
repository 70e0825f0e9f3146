package diskcopy

import (
	"archive/tar"
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// Collector makes the copy of a disk. If the files exceed its limit, it omits the contents of the largest ones.
type Collector struct {
	Limit int64 // bytes
	disk  Disk
	total int64
}

// Add reads a file.
func (c *Collector) Add(name string, content io.Reader) error {
	w := &trimmer{sum: sha256.New(), limit: c.Limit}
	size, err := io.Copy(w, content)
	f := File{Path: name, Size: size, Used: w.used, Sum: [sha256.Size]byte(w.sum.Sum(nil)), Content: w.kept}
	c.disk.Files = append(c.disk.Files, f)

	for c.total += int64(len(f.Content)); c.total > c.Limit; {
		largest := &c.disk.Files[0]
		for i := range c.disk.Files {
			if len(c.disk.Files[i].Content) > len(largest.Content) {
				largest = &c.disk.Files[i]
			}
		}
		c.total -= int64(len(largest.Content))
		largest.Content = nil
	}
	return err
}

// Disk returns the copy. err is why it may be incomplete.
func (c *Collector) Disk(node string, err error) Disk {
	c.disk.Node = node
	if err != nil {
		c.disk.Error = err.Error()
	}
	slices.SortFunc(c.disk.Files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	return c.disk
}

// trimmer hashes and keeps what is written to it, except for the zeros at the end.
type trimmer struct {
	sum                hash.Hash
	limit, used, zeros int64 // the zeros follow the used bytes
	kept               []byte
}

var zeroBlock [32 << 10]byte

func (w *trimmer) Write(data []byte) (int, error) {
	var used []byte
	if len(data) > len(zeroBlock) || !bytes.Equal(data, zeroBlock[:len(data)]) { // which is far faster than trimming
		used = bytes.TrimRight(data, "\x00")
	}
	if len(used) > 0 {
		for ; w.zeros > 0; w.zeros -= min(w.zeros, int64(len(zeroBlock))) {
			w.use(zeroBlock[:min(w.zeros, int64(len(zeroBlock)))])
		}
		w.use(used)
	}
	w.zeros += int64(len(data) - len(used))
	return len(data), nil
}

func (w *trimmer) use(data []byte) {
	_, _ = w.sum.Write(data) // a hash returns no error
	if w.used += int64(len(data)); w.used > w.limit {
		w.kept = nil
		return
	}
	w.kept = append(w.kept, data...)
}

// FromDir copies a directory. It follows no link, and goes on after a file that it cannot read.
func FromDir(node, dir string, limit int64) Disk {
	c := Collector{Limit: limit}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return c.Disk(node, err)
	}
	defer func() { _ = root.Close() }()

	var first error
	_ = fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			var file *os.File
			if file, err = root.Open(name); err == nil {
				err = errors.Join(c.Add(name, file), file.Close())
			}
		}
		first = cmp.Or(first, err)
		return nil
	})
	return c.Disk(node, first)
}

// FromTar copies an archive of one directory.
func FromTar(node string, archive io.Reader, limit int64) Disk {
	c := Collector{Limit: limit}
	for entries := tar.NewReader(archive); ; {
		header, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return c.Disk(node, nil)
		}
		if err == nil && header.Typeflag == tar.TypeReg {
			_, name, _ := strings.Cut(header.Name, "/")
			err = c.Add(name, entries)
		}
		if err != nil {
			return c.Disk(node, err)
		}
	}
}
