//go:build unix

package engine

import (
	"fmt"
	"os"
	"os/user"
	"strconv"
	"syscall"
)

// group returns the name of the group that may use a socket, or "" if there is none.
func group(socket string) string {
	info, err := os.Stat(socket)
	if err != nil {
		return ""
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok || info.Mode().Perm()&0o020 == 0 {
		return ""
	}
	g, err := user.LookupGroupId(strconv.FormatUint(uint64(stat.Gid), 10))
	if err != nil {
		return fmt.Sprintf("with ID %d", stat.Gid)
	}
	return g.Name
}

// owner returns the users that may use a socket, as the end of a sentence.
func owner(socket string) string {
	if g := group(socket); g != "" {
		return ": the socket is restricted to its owner and the group " + g
	}
	return ""
}
