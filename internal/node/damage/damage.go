// Package damage corrupts one file in a directory. Every runtime uses it, so the same seed does the same to the same files.
//
// This package is compiled into cmd/capsize-node, so it imports no other capsize package.
package damage

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strings"
)

// Request says what to damage, and how.
type Request struct {
	Truncate bool     `json:"truncate"` // cut the file off at the chosen byte, instead of inverting one of that byte's bits
	Pattern  string   `json:"pattern"`  // see harness.Damage
	Seed     uint64   `json:"seed"`
	Spare    []string `json:"spare"` // files that must not be damaged, relative to the directory
}

// Result says what was damaged. File is "" if no file was eligible.
type Result struct {
	File   string `json:"file"` // relative to the directory
	Size   int64  `json:"size"` // before the damage
	Offset int64  `json:"offset"`
	Bit    int    `json:"bit"` // 0 is the least significant
}

// Apply damages one byte that is not zero, because zeros are mostly preallocated space. It follows no symbolic link. No other process
// may change the directory meanwhile, and the caller must make the change durable.
func Apply(dir string, r Request) (Result, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return Result{}, err
	}
	defer func() { _ = root.Close() }()

	files, err := candidates(root, r)
	if err != nil || len(files) == 0 {
		return Result{}, err
	}
	rng := rand.New(rand.NewPCG(r.Seed, 0))
	chosen := choose(files, rng)

	file, err := root.OpenFile(chosen.name, os.O_RDWR, 0)
	if err != nil {
		return Result{}, err
	}
	result := Result{File: chosen.name, Size: chosen.size, Bit: rng.IntN(8)}
	if result.Offset, err = findNonZero(file, rng.Int64N(chosen.nonZero)); err == nil {
		err = corrupt(file, result, r.Truncate)
	}
	return result, errors.Join(err, file.Close())
}

// candidate is a file that may be damaged.
type candidate struct {
	name          string
	size, nonZero int64
}

// candidates returns the eligible files in lexical order.
func candidates(root *os.Root, r Request) ([]candidate, error) {
	// A spared file may have other names too.
	var spared []fs.FileInfo
	for _, name := range r.Spare {
		if info, err := root.Stat(name); err == nil {
			spared = append(spared, info)
		}
	}

	var files []candidate
	err := fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || !matches(r.Pattern, name) {
			return err
		}
		info, err := root.Lstat(name)
		if err != nil || slices.ContainsFunc(spared, func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
			return err
		}
		nonZero, err := countNonZero(root, name)
		if nonZero > 0 {
			files = append(files, candidate{name, info.Size(), nonZero})
		}
		return err
	})
	return files, err
}

// matches reports whether a pattern matches the end of a path.
func matches(pattern, name string) bool {
	elements := strings.Split(name, "/")
	first := max(len(elements)-1-strings.Count(pattern, "/"), 0)
	matched, _ := path.Match("*"+pattern, path.Join(elements[first:]...)) // an invalid pattern matches nothing
	return matched
}

// choose picks a file. Half of the time that is in proportion to its data, as a real disk fails. Otherwise all files are equally
// likely, so that small files with metadata are tested too.
func choose(files []candidate, rng *rand.Rand) candidate {
	if rng.IntN(2) == 0 {
		return files[rng.IntN(len(files))]
	}
	var total int64
	for _, f := range files {
		total += f.nonZero
	}
	index := 0
	for n := rng.Int64N(total); n >= files[index].nonZero; index++ {
		n -= files[index].nonZero
	}
	return files[index]
}

const blockSize = 128 << 10

// scan passes the blocks of a file to visit, until that returns false.
func scan(file *os.File, visit func(offset int64, block []byte) bool) error {
	buffer := make([]byte, blockSize)
	for offset := int64(0); ; offset += blockSize {
		n, err := file.ReadAt(buffer, offset)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if !visit(offset, buffer[:n]) || n < blockSize {
			return nil
		}
	}
}

func nonZeroIn(block []byte) int64 { return int64(len(block) - bytes.Count(block, []byte{0})) }

func countNonZero(root *os.Root, name string) (count int64, err error) {
	file, err := root.Open(name)
	if err != nil {
		return 0, err
	}
	err = scan(file, func(_ int64, block []byte) bool {
		count += nonZeroIn(block)
		return true
	})
	return count, errors.Join(err, file.Close())
}

// findNonZero returns the offset of the non-zero byte that has skip others before it.
func findNonZero(file *os.File, skip int64) (int64, error) {
	found := int64(-1)
	err := scan(file, func(offset int64, block []byte) bool {
		if count := nonZeroIn(block); skip >= count {
			skip -= count
			return true
		}
		for i := 0; skip >= 0; i++ {
			if block[i] != 0 {
				found = offset + int64(i)
				skip--
			}
		}
		return false
	})
	if err == nil && found < 0 {
		err = fmt.Errorf("%s changed while it was being read", file.Name())
	}
	return found, err
}

func corrupt(file *os.File, at Result, truncate bool) error {
	if truncate {
		return file.Truncate(at.Offset)
	}
	b := make([]byte, 1)
	if _, err := file.ReadAt(b, at.Offset); err != nil {
		return err
	}
	b[0] ^= 1 << at.Bit
	_, err := file.WriteAt(b, at.Offset)
	return err
}
