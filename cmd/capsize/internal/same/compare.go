package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/internal/host/store"
)

// maxExamples is how many cases the summary names for each kind of difference.
const maxExamples = 3

// The files that every kind of record has.
const (
	exitCodeFile = "exit-code"
	identityFile = "failure-identity"
)

// firstKinds has the kinds of differences that matter most, in the order in which the summary lists them.
var firstKinds = []string{"verdict", exitCodeFile, identityFile, "reason"}

// differences is the result of a comparison.
type differences struct {
	cases       int                 // how many were compared
	casesByKind map[string][]string // a kind is the name of a file, or a key of results.json
}

// compare compares the files of two directories that describeAll has written.
func compare(oldDir, newDir string) (differences, error) {
	paths, err := filesInEither(oldDir, newDir)
	if err != nil {
		return differences{}, err
	}
	if len(paths) == 0 {
		return differences{}, fmt.Errorf("%s and %s are empty", oldDir, newDir)
	}

	casesByKind := map[string][]string{}
	cases := map[string]bool{}
	for _, path := range paths {
		before, oldErr := readIfPresent(filepath.Join(oldDir, path))
		after, newErr := readIfPresent(filepath.Join(newDir, path))
		if err := errors.Join(oldErr, newErr); err != nil {
			return differences{}, err
		}
		name := filepath.Dir(path)
		cases[name] = true
		for _, kind := range kindsOf(filepath.Base(path), before, after) {
			casesByKind[kind] = append(casesByKind[kind], name)
		}
	}
	return differences{cases: len(cases), casesByKind: casesByKind}, nil
}

// filesInEither returns the sorted relative paths of the files that are in at least one of dirs.
func filesInEither(dirs ...string) ([]string, error) {
	paths := map[string]bool{}
	for _, dir := range dirs {
		err := fs.WalkDir(os.DirFS(dir), ".", func(path string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() {
				paths[path] = true
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("cannot list %s: %w", dir, err)
		}
	}
	return slices.Sorted(maps.Keys(paths)), nil
}

// readIfPresent returns nil only if the file does not exist.
func readIfPresent(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return content, err
}

// kindsOf returns the kinds of differences between two versions of a file. A version is nil if it does not exist.
func kindsOf(file string, before, after []byte) []string {
	switch {
	case before == nil:
		return []string{file + " (added)"}
	case after == nil:
		return []string{file + " (removed)"}
	case bytes.Equal(before, after):
		return nil
	case file != store.ResultsFile:
		return []string{file}
	}
	if keys := changedKeys(before, after); len(keys) > 0 {
		return keys
	}
	return []string{file + " (order of keys, or syntax)"}
}

// changedKeys returns a kind for each top-level key in which two results differ.
func changedKeys(before, after []byte) []string {
	var oldValues, newValues map[string]json.RawMessage
	if json.Unmarshal(before, &oldValues) != nil || json.Unmarshal(after, &newValues) != nil {
		return nil
	}

	var kinds []string
	for key, oldValue := range oldValues {
		newValue, isKept := newValues[key]
		switch {
		case !isKept:
			kinds = append(kinds, kindOfKey(key)+" (removed)")
		case !bytes.Equal(oldValue, newValue):
			kinds = append(kinds, kindOfKey(key))
		}
	}
	for key := range newValues {
		if _, existed := oldValues[key]; !existed {
			kinds = append(kinds, kindOfKey(key)+" (added)")
		}
	}
	slices.Sort(kinds)
	return kinds
}

func kindOfKey(key string) string {
	if slices.Contains(firstKinds, key) {
		return key
	}
	return store.ResultsFile + ": " + key
}

func (d differences) print(w io.Writer) {
	if len(d.casesByKind) == 0 {
		fmt.Fprintf(w, "all %d cases are identical\n", d.cases)
		return
	}

	// The most important kinds are listed even if they have no case, because a reader looks for them first.
	kinds := slices.Concat(firstKinds, slices.Collect(maps.Keys(d.casesByKind)))
	slices.SortFunc(kinds, func(a, b string) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a, b))
	})
	for _, kind := range slices.Compact(kinds) {
		cases := d.casesByKind[kind]
		fmt.Fprintf(w, "%s: %d of %d cases differ\n", kind, len(cases), d.cases)
		examples := min(len(cases), maxExamples)
		for i := range examples {
			// Neighbours are variants of one record, so spread the examples.
			fmt.Fprintf(w, "    %s\n", cases[i*len(cases)/examples])
		}
	}
}

func rank(kind string) int {
	if i := slices.Index(firstKinds, kind); i >= 0 {
		return i
	}
	return len(firstKinds)
}
