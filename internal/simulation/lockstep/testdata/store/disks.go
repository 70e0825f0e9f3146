package main

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// A disk keeps elements across restarts. Each one is correct unless -omit leaves out a step.
type disk interface {
	load() []element
	// save stores the elements. All but the last have been saved before.
	save([]element) error
}

var disks = map[string]disk{
	"log": &logDisk{}, "snapshot": snapshotDisk{}, "mmap": &mappedDisk{}, "counted": &countedDisk{}, "direct": &directDisk{},
	"copy": &copyingDisk{}, "attributes": &attributeDisk{}, "generations": generationDisk{},
}

// openDurably opens a file, and makes its name and current content durable.
func openDurably(path string) *os.File {
	file := must(os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o644))
	check(file.Sync())
	check(syncDirectory())
	return file
}

func syncDirectory() error {
	dir, err := os.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// encode pads an element to a record of this size. The record's only newline is its last byte.
func encode(e element, size int) []byte {
	return fmt.Appendf(nil, "%*s\n", size-1, must(json.Marshal(e)))
}

// decode returns the records before the first one that is incomplete or damaged.
func decode(data []byte, size int) []element {
	var elements []element
	for record := range slices.Chunk(data, size) {
		var e element
		if len(record) < size || !bytes.HasSuffix(record, []byte("\n")) || json.Unmarshal(record, &e) != nil {
			break
		}
		elements = append(elements, e)
	}
	return elements
}

// logRecordSize spans several sectors, so that a power loss can tear a record.
const logRecordSize = 1999

// logDisk appends a record for each element.
type logDisk struct{ file *os.File }

func (d *logDisk) load() []element {
	d.file = openDurably("log")
	data := must(io.ReadAll(d.file))
	elements := decode(data, logRecordSize)
	if intact := len(elements) * logRecordSize; intact < len(data) {
		log.Printf("the log is torn: its size is %d", len(data))
		if *omit == "repair" {
			panic("cannot parse the last record")
		}
		check(d.file.Truncate(int64(intact)))
		check(d.file.Sync())
	}
	if *sparse {
		check(d.file.Truncate(4 << 20))
	}
	if *reserve {
		check(unix.Fallocate(int(d.file.Fd()), unix.FALLOC_FL_KEEP_SIZE, 0, 4<<20))
	}
	return elements
}

func (d *logDisk) save(elements []element) error {
	start := time.Now()
	last := len(elements) - 1
	_, err := d.file.WriteAt(encode(elements[last], logRecordSize), int64(last*logRecordSize))
	if err != nil || *omit == "sync" {
		return err
	}

	err = d.sync()
	if err != nil && *omit == "rewrite" { // otherwise the next save writes the same record again
		log.Print("retrying the sync: ", err)
		err = d.sync()
	}
	if took := time.Since(start); took > time.Second {
		log.Print("saving took ", took)
	}
	return err
}

func (d *logDisk) sync() error {
	switch *syncCall {
	case "sync":
		unix.Sync()
		return nil
	case "syncfs":
		return unix.Syncfs(int(d.file.Fd()))
	}
	return d.file.Sync()
}

// snapshotDisk replaces a file that has all elements.
type snapshotDisk struct{}

func (snapshotDisk) load() []element {
	file := openDurably("snapshot")
	defer file.Close()
	var elements []element
	if data := must(io.ReadAll(file)); len(data) > 0 {
		check(json.Unmarshal(data, &elements))
	}
	return elements
}

func (snapshotDisk) save(elements []element) error {
	file, err := os.Create("snapshot.new")
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(file).Encode(elements), file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Rename("snapshot.new", "snapshot"); err != nil || *omit == "directory-sync" {
		return err
	}
	return syncDirectory()
}

const (
	mappedRecordSize = 64
	mappedFileSize   = 256 << 10
)

// mappedDisk stores records in a shared mapping.
type mappedDisk struct{ memory []byte }

func (d *mappedDisk) load() []element {
	file := openDurably("mapped")
	defer file.Close()
	check(file.Truncate(mappedFileSize))
	check(file.Sync())
	d.memory = must(unix.Mmap(int(file.Fd()), 0, mappedFileSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	return decode(d.memory, mappedRecordSize)
}

func (d *mappedDisk) save(elements []element) error {
	last := len(elements) - 1
	copy(d.memory[last*mappedRecordSize:], encode(elements[last], mappedRecordSize))
	firstPage := last * mappedRecordSize / pageSize * pageSize
	switch *omit {
	case "sync":
		return nil
	case "range":
		firstPage = 0
	}
	return unix.Msync(d.memory[firstPage:firstPage+pageSize], unix.MS_SYNC)
}

const pageSize = 4096

// countedDisk has the number of records in its first page. The count must not reach the disk before the record does.
type countedDisk struct{ file *os.File }

func (d *countedDisk) load() []element {
	d.file = openDurably("counted")
	check(d.file.Truncate(mappedFileSize))
	check(d.file.Sync())
	data := must(io.ReadAll(d.file))

	count := int(binary.BigEndian.Uint32(data))
	elements := decode(data[pageSize:], mappedRecordSize)
	if len(elements) < count {
		panic("a counted record is missing")
	}
	return elements[:count]
}

func (d *countedDisk) save(elements []element) error {
	last := len(elements) - 1
	_, err := d.file.WriteAt(encode(elements[last], mappedRecordSize), int64(pageSize+last*mappedRecordSize))
	if err == nil && *omit != "barrier" {
		err = d.file.Sync()
	}
	if err != nil {
		return err
	}

	_, err = d.file.WriteAt(binary.BigEndian.AppendUint32(nil, uint32(len(elements))), 0)
	return errors.Join(err, d.file.Sync())
}

const (
	directRecordSize = 512
	directFileSize   = 2 << 20
)

// directDisk overwrites its file with O_DIRECT, and flushes the disk's cache by syncing something else.
type directDisk struct {
	file    *os.File
	aligned []byte
}

func (d *directDisk) load() []element {
	buffered := openDurably("direct")
	defer buffered.Close()
	check(buffered.Truncate(directFileSize))
	check(buffered.Sync())

	d.file = must(os.OpenFile("direct", os.O_WRONLY|unix.O_DIRECT, 0))
	d.aligned = must(unix.Mmap(-1, 0, directRecordSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS))
	return decode(must(io.ReadAll(buffered)), directRecordSize)
}

func (d *directDisk) save(elements []element) error {
	last := len(elements) - 1
	copy(d.aligned, encode(elements[last], directRecordSize))
	if _, err := d.file.WriteAt(d.aligned, int64(last*directRecordSize)); err != nil || *omit == "sync" {
		return err
	}
	return syncDirectory()
}
