//go:build linux && (amd64 || arm64)

package clock

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// The state in the patch has one byte that says where the values in force are, room for two sets of them, and a mark.
// So no thread sees half a change.
const (
	firstSet, secondSet = 8, 32
	markAt              = 56
	mark                = "capsize."
)

// values returns a set of values: since when the clock drifts, the drift with 32 binary places, and the offset.
func (s Shift) values(since time.Time) []byte {
	set, _ := binary.Append(nil, binary.LittleEndian, [...]int64{since.UnixNano(), int64(s.Drift * (1 << 32)), int64(s.Offset)})
	return set
}

// patch is the code that is copied, with offsets in it.
type patch struct {
	code     []byte
	state    int
	gettime  string         // the name of clock_gettime in the vDSO
	original int            // makes the system call, unless it is replaced by a way into the vDSO's own function
	entries  map[string]int // by the functions that they replace
}

// vdso is that of one process.
type vdso struct {
	pid    int
	memory *os.File
	start  int64
	image  []byte
}

// change gives a process the values, or the right time for nil.
func change(pid int, values []byte) error {
	v, err := open(pid)
	if err != nil || v == nil {
		return err
	}
	defer func() { _ = v.memory.Close() }()
	return v.change(values)
}

func (v *vdso) change(values []byte) error {
	state := bytes.Index(v.image, []byte(mark)) - markAt
	switch {
	case state < 0 && values == nil:
		return nil
	case state < 0:
		return v.install(values)
	case values == nil:
		values = Shift{}.values(time.Now())
	}
	other := firstSet + secondSet - v.image[state]
	update := func(write func(at int, data []byte) error) error {
		if err := write(state+int(other), values); err != nil {
			return err
		}
		return write(state, []byte{other})
	}

	// Stopping a process interrupts its system calls, and fails if it is frozen. Some kernels let only a tracer write to read-only pages,
	// though: see the boot option proc_mem.force_override.
	if update(v.write) == nil {
		return nil
	}
	return whileStopped(v.pid, func([]uint64) error { return update(v.poke) })
}

// open returns nil for a process that has no vDSO, such as one that is ending.
func open(pid int) (*vdso, error) {
	maps, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	before, _, found := bytes.Cut(maps, []byte("[vdso]"))
	if err != nil || !found {
		return nil, err
	}
	v := vdso{pid: pid}
	var end int64
	if _, err := fmt.Sscanf(string(before[bytes.LastIndexByte(before, '\n')+1:]), "%x-%x", &v.start, &end); err != nil {
		return nil, err
	}
	if v.memory, err = os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_RDWR, 0); err != nil {
		return nil, err
	}
	v.image = make([]byte, end-v.start)
	if _, err := v.memory.ReadAt(v.image, v.start); err != nil {
		return nil, errors.Join(err, v.memory.Close())
	}
	return &v, nil
}

func (v *vdso) write(at int, data []byte) error {
	_, err := v.memory.WriteAt(data, v.start+int64(at))
	return err
}

// poke writes as a tracer, so the process must be stopped.
func (v *vdso) poke(at int, data []byte) error {
	_, err := unix.PtracePokeData(v.pid, uintptr(v.start)+uintptr(at), data)
	return err
}

// install copies the patch into the vDSO, and makes the functions jump there.
func (v *vdso) install(values []byte) error {
	file, err := elf.NewFile(bytes.NewReader(v.image))
	if err != nil {
		return err
	}
	symbols, err := file.DynamicSymbols()
	if err != nil {
		return err
	}
	const gap = 64 // the last header of a section ends in zeros
	p, free := newPatch(), (len(bytes.TrimRight(v.image, "\x00"))/gap+2)*gap
	if free+len(p.code) > len(v.image) {
		return fmt.Errorf("this kernel's vDSO has no room for the %d-byte clock patch", len(p.code))
	}
	copy(p.code[p.state+firstSet:], values)
	jumps := map[int][]byte{}
	for _, s := range symbols {
		at := int(s.Value)
		if entry, replaced := p.entries[s.Name]; replaced {
			jumps[at] = append([]byte(landing), jump(at+len(landing), free+entry)...)
		}
		if s.Name != p.gettime {
			continue
		}
		if n := movable(v.image[at:]); n > 0 {
			copy(p.code[p.original:], slices.Concat(v.image[at:at+n], jump(free+p.original+n, at+n)))
		}
	}
	return whileStopped(v.pid, func(counters []uint64) error { return v.redirect(free, p.code, jumps, counters) })
}

// redirect writes the code and the jumps to it, unless one of the program counters is in the middle of a jump.
func (v *vdso) redirect(free int, code []byte, jumps map[int][]byte, counters []uint64) error {
	for at, jump := range jumps {
		first := uint64(v.start) + uint64(at)
		if slices.ContainsFunc(counters, func(pc uint64) bool { return pc > first && pc < first+uint64(len(jump)) }) {
			return errBusy
		}
	}
	if err := v.poke(free, code); err != nil {
		return err
	}
	for at, jump := range jumps {
		if err := v.poke(at, jump); err != nil {
			return err
		}
	}
	return nil
}
