package main

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// copyingDisk is a log that is written only by copy_file_range.
type copyingDisk struct {
	logDisk
	staging *os.File
}

func (d *copyingDisk) load() []element {
	d.staging = openDurably("staging")
	must(d.staging.Write(make([]byte, logRecordSize))) // so that a full disk affects only the copy
	return d.logDisk.load()
}

func (d *copyingDisk) save(elements []element) error {
	last := len(elements) - 1
	if _, err := d.staging.WriteAt(encode(elements[last], logRecordSize), 0); err != nil {
		return err
	}

	to := int64(last * logRecordSize)
	for from := int64(0); from < logRecordSize; { // a full disk makes a copy short before it makes one fail
		if _, err := unix.CopyFileRange(int(d.staging.Fd()), &from, int(d.file.Fd()), &to, int(logRecordSize-from), 0); err != nil {
			return os.NewSyscallError("copy_file_range", err)
		}
	}
	if *omit == "sync" {
		return nil
	}
	return d.file.Sync()
}

// attributeDisk keeps each element in an extended attribute of one file.
type attributeDisk struct{ file *os.File }

func attributeName(index int) string { return fmt.Sprint("user.", index) }

func (d *attributeDisk) load() []element {
	d.file = openDurably("attributes")
	var elements []element
	for record := make([]byte, mappedRecordSize); ; {
		_, err := unix.Fgetxattr(int(d.file.Fd()), attributeName(len(elements)), record)
		if errors.Is(err, unix.ENODATA) {
			return elements
		}
		check(err)
		elements = append(elements, decode(record, mappedRecordSize)[0])
	}
}

func (d *attributeDisk) save(elements []element) error {
	last := len(elements) - 1
	check(unix.Fsetxattr(int(d.file.Fd()), attributeName(last), encode(elements[last], mappedRecordSize), 0))
	if *omit == "sync" {
		return nil
	}
	return d.file.Sync()
}
