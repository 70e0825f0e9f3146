// Package coredump writes core files of the processes of a supervised node, while the simulation is held. That does not disturb them.
package coredump

import (
	"strconv"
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

// ParseMappings parses /proc/PID/maps. A supervisor does that for every msync, and a JVM has hundreds of mappings, so fmt.Sscanf would
// take most of a simulation's time.
func ParseMappings(text string) []Mapping {
	all := make([]Mapping, 0, strings.Count(text, "\n"))
	for line := range strings.Lines(text) {
		if m, ok := parseMapping(line); ok {
			all = append(all, m)
		}
	}
	return all
}

// parseMapping parses "START-END RIGHTS OFFSET MAJOR:MINOR INODE PATH".
func parseMapping(line string) (m Mapping, ok bool) {
	rest := strings.TrimSuffix(line, "\n")
	ok = true
	field := func(separator string) (text string) {
		text, rest, _ = strings.Cut(rest, separator)
		return text
	}
	number := func(separator string, base int) uint64 {
		value, err := strconv.ParseUint(field(separator), base, 64)
		ok = ok && err == nil
		return value
	}

	m.Start = number("-", 16)
	m.End = number(" ", 16)
	rights := field(" ")
	m.Offset = number(" ", 16)
	m.Major = uint32(number(":", 16))
	m.Minor = uint32(number(" ", 16))
	m.Inode = number(" ", 10)

	m.IsReadable = strings.Contains(rights, "r")
	m.IsWritable = strings.Contains(rights, "w")
	m.IsExecutable = strings.Contains(rights, "x")
	m.IsShared = strings.Contains(rights, "s")
	if i := strings.IndexAny(rest, "/["); i >= 0 {
		m.Path = rest[i:]
	}
	return m, ok
}
