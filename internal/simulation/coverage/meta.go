package coverage

import (
	"encoding/binary"
	"errors"
)

// The layout of a package's meta-data, which is defined in Go's internal/coverage, and has not changed since Go 1.20: a header, the offset
// of each function, a table of strings, and the functions. Numbers after the offsets have a variable length.
const (
	moduleAt     = 12 // the index of the module's path in the table
	functionsAt  = 40 // the number of functions
	headerSize   = 44
	offsetSize   = 4
	blockNumbers = len(Block{})
)

var errMalformed = errors.New("malformed coverage meta-data")

// decodePackage returns the module and the functions of a package, none of which has been reached.
func decodePackage(meta []byte) (module string, functions []Function, err error) {
	d := &decoder{data: meta}
	count := d.wordAt(functionsAt)

	d.at = headerSize + offsetSize*count
	for n := d.number(); n > 0 && !d.failed; n-- {
		d.strings = append(d.strings, d.text())
	}

	for i := 0; i < count && !d.failed; i++ {
		d.at = d.wordAt(headerSize + offsetSize*i)
		functions = append(functions, d.function())
	}
	module = d.stringAt(d.wordAt(moduleAt))
	if d.failed {
		return "", nil, errMalformed
	}
	return module, functions, nil
}

// decoder reads meta-data. After an error, it returns zero values.
type decoder struct {
	data    []byte
	at      int
	strings []string
	failed  bool
}

func (d *decoder) function() Function {
	blocks := d.number()
	var f Function
	f.Name = d.stringAt(d.number())
	f.File = d.stringAt(d.number())
	for ; blocks > 0 && !d.failed; blocks-- {
		var b Block
		for i := range blockNumbers {
			b[i] = d.number()
		}
		f.Blocks = append(f.Blocks, b)
	}
	f.ReachedAfter = make([]int, len(f.Blocks))
	return f
}

func (d *decoder) wordAt(offset int) int {
	if offset+offsetSize > len(d.data) {
		d.failed = true
		return 0
	}
	return int(binary.LittleEndian.Uint32(d.data[offset:]))
}

func (d *decoder) number() int {
	value, size := binary.Uvarint(d.data[min(d.at, len(d.data)):])
	if size <= 0 || value > 1<<30 {
		d.failed = true
		return 0
	}
	d.at += size
	return int(value)
}

func (d *decoder) text() string {
	size := d.number()
	if d.failed || d.at+size > len(d.data) {
		d.failed = true
		return ""
	}
	d.at += size
	return string(d.data[d.at-size : d.at])
}

func (d *decoder) stringAt(index int) string {
	if index >= len(d.strings) {
		d.failed = true
		return ""
	}
	return d.strings[index]
}
