// Package depends records what an exact replay of a supervised run needs of the host: its processor, its kernel and its files.
package depends

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// File is the name of a [Record] in the directory of a run.
const File = "depends.json"

const schema = "capsize.depends/1"

// Record is what a run has depended on.
type Record struct {
	Schema    string            `json:"schema"`
	Processor string            `json:"processor"`
	Kernel    string            `json:"kernel"`
	Files     map[string]string `json:"files"` // the SHA-256 of each, by path
}

// Of describes this host and some of its files.
func Of(paths []string) Record {
	r := Record{Schema: schema, Processor: processor(), Kernel: kernel(), Files: map[string]string{}}
	for _, path := range paths {
		r.Files[path], _ = Hash(path) // a file that has been removed meanwhile has none
	}
	return r
}

// Changed returns an error that names what has changed since the run in a directory was recorded. It returns nil if nothing has, or if
// the run has no record.
func Changed(dir string) error {
	var then Record
	text, err := os.ReadFile(filepath.Join(dir, File))
	if dir == "" || err != nil {
		return nil
	}
	if err := json.Unmarshal(text, &then); err != nil {
		return fmt.Errorf("cannot read %s: %w", File, err)
	}

	paths := slices.Sorted(maps.Keys(then.Files))
	now := Of(paths)
	changed := slices.DeleteFunc(paths, func(path string) bool { return now.Files[path] == then.Files[path] })

	var changes []string
	if now.Processor != then.Processor {
		changes = append(changes, fmt.Sprintf("the processor (it was %q)", then.Processor))
	}
	if now.Kernel != then.Kernel {
		changes = append(changes, fmt.Sprintf("the kernel (it was %q)", then.Kernel))
	}
	const maxNamed = 3
	for _, path := range changed[:min(len(changed), maxNamed)] {
		changes = append(changes, strconv.Quote(path))
	}
	if len(changed) > maxNamed {
		changes = append(changes, fmt.Sprint(len(changed)-maxNamed, " more"))
	}

	switch len(changes) {
	case 0:
		return nil
	case 1:
		return fmt.Errorf("%s has changed since the run was recorded", changes[0])
	}
	return fmt.Errorf("%s have changed since the run was recorded", prose.And(changes))
}

// version identifies the content of a file without reading it.
type version struct {
	path     string
	size     int64
	modified time.Time
}

// hashes has a string for each version, because all runs of a search use the same files.
var hashes sync.Map

// Hash returns the SHA-256 of a regular file, in hexadecimal.
func Hash(path string) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	if !info.Mode().IsRegular() {
		return "", fmt.Errorf("%s is not a regular file", path)
	}
	key := version{path, info.Size(), info.ModTime()}
	if known, found := hashes.Load(key); found {
		return known.(string), nil
	}

	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	hash := sha256.New()
	if _, err := io.CopyN(hash, file, info.Size()); err != nil { // some files of /proc never end
		return "", err
	}

	text := fmt.Sprintf("%x", hash.Sum(nil))
	hashes.Store(key, text)
	return text, nil
}

// processor returns the model of the processor, and a hash of its features, by which libraries choose their code.
var processor = sync.OnceValue(func() string {
	text, _ := os.ReadFile("/proc/cpuinfo")
	field := func(name string) string {
		for line := range strings.Lines(string(text)) {
			if key, value, _ := strings.Cut(line, ":"); strings.TrimSpace(key) == name {
				return strings.TrimSpace(value)
			}
		}
		return ""
	}

	features := sha256.Sum256([]byte(field("flags")))
	return fmt.Sprintf("%s, family %s, model %s, features %x", field("model name"), field("cpu family"), field("model"), features[:4])
})

func kernel() string {
	release, _ := os.ReadFile("/proc/sys/kernel/osrelease")
	return strings.TrimSpace(string(release))
}
