package coredump

import (
	"slices"
	"testing"
)

func TestParseMappings(t *testing.T) {
	const text = `7f00a000-7f00b000 rw-s 00002000 fe:1a 4096                 /data/a log (deleted)
7f00b000-7f00c000 ---p 00000000 00:00 0 
not a mapping
ffffffffff600000-ffffffffff601000 --xp 00000000 00:00 0      [vsyscall]
`
	want := []Mapping{
		{
			Start: 0x7f00a000, End: 0x7f00b000, Offset: 0x2000, IsReadable: true, IsWritable: true, IsShared: true,
			Major: 0xfe, Minor: 0x1a, Inode: 4096, Path: "/data/a log (deleted)",
		},
		{Start: 0x7f00b000, End: 0x7f00c000},
		{Start: 0xffffffffff600000, End: 0xffffffffff601000, IsExecutable: true, Path: "[vsyscall]"},
	}
	if got := ParseMappings(text); !slices.Equal(got, want) {
		t.Errorf("got %+v", got)
	}
}
