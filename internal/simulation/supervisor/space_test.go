//go:build linux && amd64

package supervisor

import (
	"os"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/coredump"
)

// Addresses must not depend on the version of Linux.
func TestQueriesAndTheListOfMappingsGiveTheSameGap(t *testing.T) {
	const mb = 1 << 20
	reserved, err := unix.MmapPtr(-1, 0, nil, 34*mb, unix.PROT_NONE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	if err != nil {
		t.Fatal(err)
	}
	area := unsafe.Add(reserved, -uintptr(reserved)%hugePageSize)
	base := uint64(uintptr(area))
	for start, end := range map[uintptr]uintptr{2 * mb: 12 * mb, 15 * mb: 20 * mb, 25 * mb: 28 * mb} {
		if err := unix.MunmapPtr(unsafe.Add(area, start), end-start); err != nil {
			t.Fatal(err)
		}
	}

	text, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		t.Fatal(err)
	}
	spaces := map[string]*addressSpace{"the list": {listed: coredump.ParseMappings(string(text))}}
	if fd, err := unix.Open("/proc/self/maps", unix.O_RDONLY, 0); err == nil {
		queried := &addressSpace{maps: fd}
		defer queried.close()
		if queried.nextMapping(base); queried.listed == nil { // Linux is recent enough
			spaces["queries"] = queried
		}
	}

	for name, space := range spaces {
		for size, want := range map[uint64]uint64{2 * mb: 26 * mb, 3 * mb: 16 * mb, 4 * mb: 16 * mb, 5 * mb: 6 * mb, 10 * mb: 2 * mb} {
			if got := space.highestGap(base+32*mb, size); got != base+want {
				t.Errorf("with %s, %d MB are placed at %#x, want %#x", name, size/mb, got, base+want)
			}
		}
	}
}
