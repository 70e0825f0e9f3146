//go:build linux && amd64

package supervisor

import (
	"math"
	"sort"
	"strconv"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/coredump"
)

// addressSpace finds the mappings of a stopped process. It looks them up one at a time, because a server with hundreds of threads has a
// long list, and needs a gap for each new stack. Before Linux 6.11, it has to read that list.
type addressSpace struct {
	realID int
	maps   int                // a descriptor of that file in /proc
	listed []coredump.Mapping // nil until a query has failed
}

func openAddressSpace(realID int) *addressSpace {
	fd, _ := unix.Openat(coredump.ProcFD, strconv.Itoa(realID)+"/maps", unix.O_RDONLY, 0) // the queries fail without it
	return &addressSpace{realID: realID, maps: fd}
}

func (s *addressSpace) close() { _ = unix.Close(s.maps) }

// highestGap returns the highest address that is aligned for huge pages, and from which size bytes below top are free. If there is
// none, it returns an address that Linux refuses.
func (s *addressSpace) highestGap(top, size uint64) uint64 {
	for {
		address := (top - size) &^ (hugePageSize - 1)
		next := s.nextMapping(address)
		if next >= address+size || size > top {
			return address
		}
		top = next
	}
}

// mappingQuery is the beginning of a struct procmap_query.
type mappingQuery struct{ size, flags, address, start uint64 }

// nextMapping returns the start of the first mapping that ends after an address, or the highest address if there is none.
func (s *addressSpace) nextMapping(address uint64) uint64 {
	const request, coveringOrNext = 0xc0686611, 0x10 // PROCMAP_QUERY, PROCMAP_QUERY_COVERING_OR_NEXT_VMA

	if s.listed == nil {
		query := mappingQuery{size: uint64(unsafe.Sizeof(mappingQuery{})), flags: coveringOrNext, address: address}
		if _, _, errno := unix.RawSyscall(unix.SYS_IOCTL, uintptr(s.maps), request, uintptr(unsafe.Pointer(&query))); errno == 0 {
			return query.start
		}
		s.listed = coredump.ParseMappings(readProc(s.realID, "maps"))
	}

	i := sort.Search(len(s.listed), func(i int) bool { return s.listed[i].End > address })
	if i == len(s.listed) {
		return math.MaxUint64
	}
	return s.listed[i].Start
}
