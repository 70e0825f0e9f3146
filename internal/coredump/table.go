// Package coredump writes core files of the processes of a supervised node, while the simulation is held. That does not disturb them.
package coredump

import (
	"fmt"
	"strings"
)

// The descriptors of a supervisor that describe its node.
const (
	TableFD = 100 // holds a [Table]
	ProcFD  = 101 // the /proc in which the threads have their RealID
)

// Table has the threads of a node. The supervisor keeps their registers here, because only it can ask Linux for them.
type Table [4096]Thread

// Thread is an entry of a [Table].
type Thread struct {
	ID, PID   int64 // as the programs see them; ID is 0 in an unused entry
	RealID    int64
	Calls     int64      // how many system calls it has made
	Registers [27]uint64 // a struct user_regs_struct of x86-64
}

// Mapping is a line of /proc/PID/maps.
type Mapping struct {
	Start, End, Offset                             uint64
	IsReadable, IsWritable, IsExecutable, IsShared bool
	Major, Minor                                   uint32
	Inode                                          uint64
	Path                                           string
}

// ParseMappings parses /proc/PID/maps.
func ParseMappings(text string) (all []Mapping) {
	for line := range strings.Lines(text) {
		var m Mapping
		var rights string
		if _, err := fmt.Sscanf(line, "%x-%x %s %x %x:%x %d", &m.Start, &m.End, &rights, &m.Offset, &m.Major, &m.Minor, &m.Inode); err != nil {
			continue
		}

		m.IsReadable = strings.Contains(rights, "r")
		m.IsWritable = strings.Contains(rights, "w")
		m.IsExecutable = strings.Contains(rights, "x")
		m.IsShared = strings.Contains(rights, "s")
		if i := strings.IndexAny(line, "/["); i >= 0 {
			m.Path = strings.TrimSuffix(line[i:], "\n")
		}
		all = append(all, m)
	}
	return all
}
