package coredump

import (
	"bytes"
	"cmp"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Core is the core file of one process.
type Core struct {
	PID        int64
	Executable string
	Path       string
	calls      int64
}

// WriteAll writes a core file for each process of a supervisor into a directory. The process that has made the most system calls, which
// is most likely the server, comes first.
func WriteAll(supervisor int, dir string) ([]Core, error) {
	descriptor := func(fd int) string { return fmt.Sprintf("/proc/%d/fd/%d", supervisor, fd) }
	encoded, err := os.ReadFile(descriptor(TableFD))
	table := new(Table)
	if err == nil {
		_, err = binary.Decode(encoded, binary.LittleEndian, table)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the node's threads: %w", err)
	}

	byPID := map[int64][]Thread{}
	for _, t := range table {
		if t.ID != 0 {
			byPID[t.PID] = append(byPID[t.PID], t)
		}
	}

	var cores []Core
	for _, pid := range slices.Sorted(maps.Keys(byPID)) {
		threads := byPID[pid]
		slices.SortFunc(threads, func(a, b Thread) int { return cmp.Compare(a.ID, b.ID) })
		proc := fmt.Sprintf("%s/%d", descriptor(ProcFD), threads[0].RealID)

		core := Core{PID: pid, Path: filepath.Join(dir, fmt.Sprint("core.", pid))}
		for _, t := range threads {
			core.calls += t.Calls
		}
		if core.Executable, err = os.Readlink(proc + "/exe"); err == nil {
			err = write(core.Path, proc, threads)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot write a core file of process %d: %w", pid, err)
		}
		cores = append(cores, core)
	}

	slices.SortStableFunc(cores, func(a, b Core) int { return cmp.Compare(b.calls, a.calls) })
	return cores, nil
}

const pageSize = 4096

// isSaved reports whether a mapping may differ from its file, or has none. The loader modifies small read-only parts of a file before it
// protects them.
func (m Mapping) isSaved() bool {
	const maxReadOnly = 16 << 20
	isKernels := strings.HasPrefix(m.Path, "[v") // such as [vvar] and [vsyscall]
	return m.IsReadable && !isKernels && (m.IsWritable || m.IsShared || m.Inode == 0 || !m.IsExecutable && m.End-m.Start <= maxReadOnly)
}

// write creates the core file of the process with a directory in /proc.
func write(path, proc string, threads []Thread) (err error) {
	mappings, mapsErr := os.ReadFile(proc + "/maps")
	auxiliary, auxiliaryErr := os.ReadFile(proc + "/auxv")
	if err := cmp.Or(mapsErr, auxiliaryErr); err != nil {
		return err
	}
	saved := slices.DeleteFunc(ParseMappings(string(mappings)), func(m Mapping) bool { return !m.isSaved() })

	memory, err := os.Open(proc + "/mem")
	if err != nil {
		return err
	}
	defer func() { _ = memory.Close() }()
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()

	head, segments := layOut(notesOf(threads, auxiliary), saved)
	if _, err := file.Write(head); err != nil {
		return err
	}
	for _, segment := range segments {
		if err := copySegment(file, memory, segment); err != nil {
			return err
		}
	}
	return nil
}

// notesOf returns the notes of a core file: the registers of each thread, and the auxiliary vector.
func notesOf(threads []Thread, auxiliary []byte) (notes []byte) {
	const typeAuxiliary = 6
	add := func(kind uint32, content []byte) {
		const name = "CORE\x00"
		notes, _ = binary.Append(notes, binary.LittleEndian, []uint32{uint32(len(name)), uint32(len(content)), kind})
		notes = append(notes, name+"\x00\x00\x00"...)
		notes = append(notes, content...) // its size is a multiple of 4
	}

	for _, t := range threads {
		const statusSize, idAt, registersAt = 336, 32, 112 // of struct elf_prstatus
		status := make([]byte, statusSize)
		binary.LittleEndian.PutUint32(status[idAt:], uint32(t.ID))
		_, _ = binary.Encode(status[registersAt:], binary.LittleEndian, t.Registers) // they fit
		add(uint32(elf.NT_PRSTATUS), status)
	}
	add(typeAuxiliary, auxiliary)
	return notes
}

// layOut returns the start of a core file, up to its notes, and where the mappings follow.
func layOut(notes []byte, mappings []Mapping) (head []byte, segments []elf.Prog64) {
	header := elf.Header64{
		Ident: [16]byte{0x7f, 'E', 'L', 'F', byte(elf.ELFCLASS64), byte(elf.ELFDATA2LSB), 1}, Type: uint16(elf.ET_CORE),
		Machine: uint16(elf.EM_X86_64), Version: 1, Phoff: 64, Ehsize: 64, Phentsize: 56, Phnum: uint16(1 + len(mappings)),
	}
	note := elf.Prog64{Type: uint32(elf.PT_NOTE), Off: header.Phoff + uint64(header.Phnum)*uint64(header.Phentsize), Filesz: uint64(len(notes))}

	offset := (note.Off + note.Filesz + pageSize - 1) / pageSize * pageSize
	for _, m := range mappings {
		size := m.End - m.Start
		segments = append(segments, elf.Prog64{
			Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_R | elf.PF_W), Off: offset, Vaddr: m.Start, Filesz: size, Memsz: size, Align: pageSize,
		})
		offset += size
	}

	for _, part := range []any{header, note, segments, notes} {
		head, _ = binary.Append(head, binary.LittleEndian, part) // each has a fixed size
	}
	return head, segments
}

// copySegment leaves holes for zeros, because most of a server's memory has never been touched.
func copySegment(file, memory *os.File, segment elf.Prog64) error {
	const chunkSize = 256 << 10
	chunk := make([]byte, chunkSize)

	for done := uint64(0); done < segment.Filesz; done += chunkSize {
		n, _ := memory.ReadAt(chunk[:min(chunkSize, segment.Filesz-done)], int64(segment.Vaddr+done)) // a file may end before its mapping
		if bytes.Count(chunk[:n], []byte{0}) == n {
			continue
		}
		if _, err := file.WriteAt(chunk[:n], int64(segment.Off+done)); err != nil {
			return err
		}
	}
	return file.Truncate(int64(segment.Off + segment.Filesz))
}
