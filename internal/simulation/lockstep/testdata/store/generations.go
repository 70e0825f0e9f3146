package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"time"
)

// generationDisk writes all elements to a new file, and does not sync the removal of the previous one. A file's modification time tells
// how many elements it has.
type generationDisk struct{}

func generationName(count int) string { return fmt.Sprintf("generation-%06d", count) }

func generationTime(count int) time.Time { return time.Unix(int64(count), 0) }

func (generationDisk) load() []element {
	var elements []element
	for i, name := range must(filepath.Glob("generation-*")) {
		if i > 0 {
			log.Print("removing an old generation")
			check(os.Remove(generationName(len(elements))))
		}

		check(json.Unmarshal(must(os.ReadFile(name)), &elements))
		if modified := must(os.Stat(name)).ModTime(); !modified.Equal(generationTime(len(elements))) {
			log.Panicf("%s was modified at %s", name, modified)
		}
	}
	check(syncDirectory())
	return elements
}

func (generationDisk) save(elements []element) error {
	count := len(elements)
	file := must(os.Create("new"))
	check(json.NewEncoder(file).Encode(elements))
	check(os.Chtimes(file.Name(), time.Time{}, generationTime(count)))
	check(errors.Join(file.Sync(), file.Close()))
	check(os.Rename(file.Name(), generationName(count)))
	check(syncDirectory())

	if count == 1 {
		return nil
	}
	return os.Remove(generationName(count - 1))
}
