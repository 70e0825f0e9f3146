package coverage

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
)

// Profile says which blocks of an executable some runs have reached, and when they first did.
type Profile struct {
	Runs int `json:"runs"`
	// Module is that of the main package.
	Module   string       `json:"module"`
	Packages [][]Function `json:"packages"` // in the order of registration
}

// Function is a function, with the function literals in it.
type Function struct {
	File   string  `json:"file"` // the import path of its package and the file's name, or an absolute path
	Name   string  `json:"name"`
	Blocks []Block `json:"blocks"`
	// ReachedAfter has for each block the seconds after which a run first reached it, rounded up, or 0 if none has.
	ReachedAfter []int `json:"reached_after_s"`
}

// Block is a sequence of statements without a branch: its first line and column, its last line and column, and the number of statements.
type Block [5]int

// Add counts a run that ended the given time after the start of the search.
func (p *Profile) Add(s Sample, after time.Duration) error {
	for _, meta := range s.Packages[min(len(p.Packages), len(s.Packages)):] {
		module, functions, err := decodePackage(meta)
		if err != nil {
			return err
		}
		p.Module = module // the main package registers last
		p.Packages = append(p.Packages, functions)
	}
	p.Runs++

	// A function that has run has the number of its blocks, the number of its package from 1, its own index, and a counter for each block.
	// A function that has not run has only zeros.
	const wordSize, headerWords = 4, 3
	words := len(s.Counters) / wordSize
	word := func(i int) int { return int(binary.LittleEndian.Uint32(s.Counters[wordSize*i:])) }
	seconds := int(after/time.Second) + 1
	for i := 0; i+headerWords <= words; i++ {
		blocks := word(i)
		if blocks == 0 {
			continue
		}
		if f := p.function(word(i+1)-1, word(i+2)); f != nil && blocks == len(f.Blocks) && i+headerWords+blocks <= words {
			for block := range blocks {
				if word(i+headerWords+block) != 0 {
					f.reach(block, seconds)
				}
			}
		}
		i += headerWords + blocks - 1
	}
	return nil
}

// function returns nil for indexes that are out of range.
func (p *Profile) function(pkg, index int) *Function {
	if pkg < 0 || pkg >= len(p.Packages) || index >= len(p.Packages[pkg]) {
		return nil
	}
	return &p.Packages[pkg][index]
}

func (f *Function) reach(block, seconds int) {
	if first := &f.ReachedAfter[block]; seconds > 0 && (*first == 0 || seconds < *first) {
		*first = seconds
	}
}

// Functions returns the functions of all packages.
func (p *Profile) Functions() []Function { return slices.Concat(p.Packages...) }

// Check returns an error if a profile that was read from a file is inconsistent.
func (p *Profile) Check() error {
	for _, f := range p.Functions() {
		if len(f.Blocks) != len(f.ReachedAfter) {
			return fmt.Errorf("the function %s has %d blocks, but %d times", f.Name, len(f.Blocks), len(f.ReachedAfter))
		}
	}
	return nil
}

// Merge adds the runs of another profile of the same executable.
func (p *Profile) Merge(other *Profile) error {
	if len(p.Packages) == 0 {
		p.Module = other.Module
		p.Packages = other.Packages
	}
	for pkg, functions := range other.Packages {
		for index, theirs := range functions {
			own := p.function(pkg, index)
			if own == nil || !slices.Equal(own.Blocks, theirs.Blocks) {
				return errors.New("the profiles describe different code")
			}
			for block, seconds := range theirs.ReachedAfter {
				own.reach(block, seconds)
			}
		}
	}
	p.Runs += other.Runs
	return nil
}

// WriteText writes the profile in the format of "go tool cover". locate maps the name of each file to the one that is written.
func (p *Profile) WriteText(w io.Writer, locate func(file string) string) error {
	out := bufio.NewWriter(w)
	_, _ = fmt.Fprintln(out, "mode: set") // Flush reports an error
	for _, f := range p.Functions() {
		file := locate(f.File)
		for i, b := range f.Blocks {
			_, _ = fmt.Fprintf(out, "%s:%d.%d,%d.%d %d %d\n", file, b[0], b[1], b[2], b[3], b[4], min(f.ReachedAfter[i], 1))
		}
	}
	return out.Flush()
}
