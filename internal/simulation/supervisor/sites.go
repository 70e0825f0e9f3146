//go:build linux && amd64

package supervisor

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor/x86"
)

// systemLibraries has the prefixes of the files between a server's code and Linux.
var systemLibraries = []string{"libc.so", "libc-", "libpthread", "ld-linux", "ld-musl", "libstdc++", "libgcc_s"}

// Callers returns the names of the innermost return addresses outside the system's libraries, as FILE:0xADDRESS.
//
// Few programs have frame pointers, so this takes every word on the stack that points behind a call instruction. One may be left over
// from an earlier call, but it is the same in every replay.
func (t *thread) Callers(limit int) []string {
	var stack [256]uint64
	size := t.Read(uintptr(t.registers.Rsp), wire.Bytes(&stack))

	var names []string
	for _, word := range stack[:size/8] {
		i := slices.IndexFunc(t.process.code, func(c codeRange) bool { return c.start <= word && word < c.end })
		if i < 0 || t.process.code[i].isSystem() || !t.followsCall(word) {
			continue
		}
		if names = append(names, t.process.code[i].siteAt(word)); len(names) == limit {
			break
		}
	}
	return names
}

func (c codeRange) isSystem() bool {
	return slices.ContainsFunc(systemLibraries, func(prefix string) bool { return strings.HasPrefix(c.name, prefix) })
}

// notInSites has the characters that separate faults and sites.
var notInSites = strings.NewReplacer(" ", "_", "@", "_", ",", "_", "+", "_", ":", "_", "|", "_")

func (c codeRange) siteAt(address uint64) string {
	return notInSites.Replace(c.name) + ":0x" + strconv.FormatUint(address-c.base, 16)
}

func (t *thread) followsCall(address uint64) bool {
	var before [x86.MaxCallLength]byte
	return t.Read(uintptr(address)-uintptr(len(before)), before[:]) == len(before) && x86.EndsWithCall(before)
}

// Stack describes where the thread is.
func (t *thread) Stack() string {
	const depth = 8
	lines := []string{fmt.Sprintf("thread %d of %s:", t.id, t.process.Name)}
	return strings.Join(append(lines, t.Callers(depth)...), "\n")
}
