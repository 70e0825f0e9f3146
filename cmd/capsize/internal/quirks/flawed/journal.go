package flawed

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
)

// record is an element of a list. The zero record only fills a position.
type record struct {
	Key   string
	Value int64
}

// recordSize does not divide a block, so that a full disk tears a record.
const recordSize = 300

// journal is a list of records, in memory and on disk. It is not safe for concurrent use.
type journal struct {
	flaw      Flaw
	file      File
	records   []record
	hasFailed bool // a write has
}

// errRejected means that a write certainly had no effect.
var errRejected = errors.New("rejected")

func (j *journal) encode(records ...record) (data []byte) {
	for _, r := range records {
		text := fmt.Appendf(nil, "%q %d", r.Key, r.Value)
		checksum := crc32.ChecksumIEEE(text)
		if j.flaw == ChangesChecksum {
			checksum = ^checksum
		}
		data = fmt.Appendf(data, "%-*s%08x\n", recordSize-9, text, checksum)
	}
	return data
}

// replay reads the file, and discards everything from the first bad record on.
func (j *journal) replay() error {
	data, err := io.ReadAll(j.file)
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(data, recordSize) {
		var r record
		if _, err := fmt.Sscanf(string(chunk), "%q %d", &r.Key, &r.Value); err != nil || !bytes.Equal(j.encode(r), chunk) {
			break
		}
		j.records = append(j.records, r)
	}
	if j.flaw == SkipsCorruptRecords {
		j.records = append(j.records, make([]record, len(data)/recordSize-len(j.records))...)
	}
	return errors.Join(j.file.Truncate(int64(len(j.records))*recordSize), j.file.Sync())
}

// add makes records durable. After any error but errRejected, the node must exit.
func (j *journal) add(records ...record) error {
	if err := j.store(records); err != nil {
		return err
	}
	j.records = append(j.records, records...)
	return nil
}

func (j *journal) store(records []record) error {
	switch {
	case len(records) == 0, j.flaw == BuffersWrites:
		return nil
	case j.hasFailed && j.flaw == StaysReadOnly:
		return errRejected
	case j.hasFailed && j.flaw == RepairsLater:
		j.hasFailed = j.rewrite(slices.Concat(j.records, records)) != nil
		return nil
	}

	if _, err := j.file.Write(j.encode(records...)); err != nil {
		j.hasFailed = true
		switch j.flaw {
		case RepairsLater:
			return nil
		case KeepsTornRecord, StaysReadOnly:
			return errRejected
		default:
			return err
		}
	}

	if j.flaw == NeverSyncs {
		return nil
	}
	if err := j.file.Sync(); j.flaw != IgnoresSyncErrors {
		return err
	}
	return nil
}

// rewrite replaces the content of the file.
func (j *journal) rewrite(records []record) error {
	if err := j.file.Truncate(0); err != nil {
		return err
	}
	_, err := j.file.Write(j.encode(records...))
	return errors.Join(err, j.file.Sync())
}

// shutDown is called when the node is asked to stop.
func (j *journal) shutDown() error {
	switch j.flaw {
	case BuffersWrites:
		return j.rewrite(j.records)
	case BadCheckpoint:
		return j.rewrite(j.records[:len(j.records)/2])
	default:
		return nil
	}
}

func (j *journal) list(key string) []int64 {
	values := []int64{}
	for _, r := range j.records {
		if r.Key == key {
			values = append(values, r.Value)
		}
	}
	return values
}
