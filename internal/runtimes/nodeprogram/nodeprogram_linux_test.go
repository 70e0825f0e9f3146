package nodeprogram

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/nodemain"
)

// This test binary has no TestMain.
func TestTheNameMakesAnExecutableTheNodeProgram(t *testing.T) {
	for _, name := range []string{hub.Program, nodemain.SelfPath, nodemain.ContainerPath} {
		if len(os.Args) > 1 && os.Args[1] == "node" {
			t.Fatal("the child ran the tests instead of the service")
		}
		cmd := &exec.Cmd{Path: nodemain.SelfPath, Args: []string{name, "node", "erase"}}
		if printed, err := cmd.CombinedOutput(); !strings.HasPrefix(string(printed), "node erase: expected a directory") {
			t.Errorf("as %s: %v\n%s", name, err, printed)
		}
	}
}

func TestWhichExecutablesRunOnNodes(t *testing.T) {
	for _, c := range []struct {
		name    string
		content []byte
		want    bool
	}{
		{"static", withSegment(t, elf.PT_LOAD, ""), true},
		{"system libraries", withSegment(t, elf.PT_INTERP, "/lib64/ld-linux-x86-64.so.2"), true},
		{"hidden libraries", withSegment(t, elf.PT_INTERP, "/home/linuxbrew/.linuxbrew/lib/ld.so"), false},
		{"script", []byte("#!/bin/sh\n"), false},
	} {
		path := filepath.Join(t.TempDir(), "program")
		if err := os.WriteFile(path, c.content, 0o600); err != nil {
			t.Fatal(err)
		}
		if got := runsOnNodes(path); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

// withSegment returns an ELF file with one segment.
func withSegment(t *testing.T, kind elf.ProgType, content string) []byte {
	t.Helper()
	const headerSize, segmentHeaderSize = 64, 56
	header := elf.Header64{Version: 1, Phoff: headerSize, Phentsize: segmentHeaderSize, Phnum: 1}
	copy(header.Ident[:], elf.ELFMAG+"\x02\x01\x01") // 64 bits, little-endian, version 1
	segment := elf.Prog64{Type: uint32(kind), Off: headerSize + segmentHeaderSize, Filesz: uint64(len(content))}

	var file bytes.Buffer
	for _, part := range []any{header, segment, []byte(content)} {
		if err := binary.Write(&file, binary.LittleEndian, part); err != nil {
			t.Fatal(err)
		}
	}
	return file.Bytes()
}
