// Package trust remembers which commands the user has allowed plans to run, as direnv does for its scripts.
//
// Trust belongs to the current directory, because a command such as "make" means something else in another. It is stored in the user's
// configuration directory, under capsize/trusted, where a project cannot put it. Only hashes of the commands are stored, so a change to a
// file that a command uses, such as a Makefile, does not end the trust.
package trust

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/internal/host/store"
)

// Record is the trust of one directory. The zero value trusts nothing.
type Record struct {
	Directory string `json:"directory"`
	// Plans has, by the absolute path of each plan, a hash of the commands of each of its tests.
	Plans map[string][]string `json:"plans"`

	path string
}

// Open reads the record of the current directory. After an error, it trusts nothing.
func Open() (Record, error) {
	_, records, err := Dirs()
	if err != nil {
		return Record{}, err
	}
	here, err := os.Getwd()
	if err == nil {
		here, err = filepath.EvalSymlinks(here)
	}
	if err != nil {
		return Record{}, err
	}

	empty := Record{Directory: here, path: filepath.Join(records, hashOf([]string{here})+".json")}
	text, err := os.ReadFile(empty.path)
	if errors.Is(err, fs.ErrNotExist) {
		return empty, nil
	}
	r := empty
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil {
		return Record{}, fmt.Errorf("%s: %w", empty.path, err)
	}
	return r, nil
}

// Dirs returns the user's configuration directory, and the directory in it that has the records. XDG_CONFIG_HOME applies on every system.
func Dirs() (config, records string, err error) {
	if config = os.Getenv("XDG_CONFIG_HOME"); !filepath.IsAbs(config) {
		config, err = os.UserConfigDir()
	}
	return config, filepath.Join(config, "capsize", "trusted"), err
}

// Allows reports whether some trusted plan had exactly these commands. They may now come from another file, such as the plan of a run.
func (r Record) Allows(commands []string) bool {
	for _, hashes := range r.Plans {
		if slices.Contains(hashes, hashOf(commands)) {
			return true
		}
	}
	return false
}

// Has reports whether a plan file has been trusted, with whatever commands.
func (r Record) Has(plan string) bool { return r.Plans[r.absolute(plan)] != nil }

// Set trusts the commands of each test of a plan file, instead of its earlier ones. Without any, the plan is no longer trusted.
func (r *Record) Set(plan string, tests ...[]string) error {
	var hashes []string
	for _, commands := range tests {
		hashes = append(hashes, hashOf(commands))
	}
	slices.Sort(hashes)

	if r.Plans == nil {
		r.Plans = map[string][]string{}
	}
	r.Plans[r.absolute(plan)] = slices.Compact(hashes)
	if len(hashes) == 0 {
		delete(r.Plans, r.absolute(plan))
	}

	dir := filepath.Dir(r.path)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return store.Folder{Dir: dir}.WriteJSON(filepath.Base(r.path), r)
}

func (r Record) absolute(plan string) string {
	if filepath.IsAbs(plan) {
		return filepath.Clean(plan)
	}
	return filepath.Join(r.Directory, plan)
}

func hashOf(texts []string) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", texts)))
}
