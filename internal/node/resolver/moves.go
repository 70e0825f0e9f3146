package resolver

import (
	"errors"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"path"
	"slices"
	"strings"
)

// Move says where a node is in one of its networks.
type Move struct {
	Node      string
	Addresses []netip.Addr // all that the node may ever have there, beginning with its first
	Current   netip.Addr
	IsAway    bool // its names do not resolve
}

// First returns the address with which the node started.
func (m Move) First() netip.Addr { return m.Addresses[0] }

// Moves says where all nodes of a cluster are.
type Moves []Move

// Of returns the move that has an address among its Addresses.
func (all Moves) Of(address netip.Addr) (_ Move, found bool) {
	i := slices.IndexFunc(all, func(m Move) bool { return slices.Contains(m.Addresses, address) })
	if i < 0 {
		return Move{}, false
	}
	return all[i], true
}

// View is what one node knows about the moves. Its own names always resolve, because its programs need them to start.
type View struct {
	Node  string
	Moves Moves
}

// translate returns the address that replaces another one in a lookup, and whether the node's names exist. Addresses that belong to no
// node stay as they are.
func (v View) translate(address netip.Addr) (_ netip.Addr, resolves bool) {
	m, found := v.Moves.Of(address)
	if !found {
		return address, true
	}
	return m.Current, !m.IsAway || m.Node == v.Node
}

// awayMark turns a line of a hosts file into a comment.
const awayMark = "#away "

// Rewrite returns a hosts file with the current addresses. It keeps the lines that programs have added.
func (v View) Rewrite(hosts string) string {
	var result strings.Builder
	for line := range strings.Lines(hosts) {
		entry := strings.TrimPrefix(line, awayMark)
		end := max(strings.IndexAny(entry, " \t"), 0)
		address, err := netip.ParseAddr(entry[:end])
		if _, isNode := v.Moves.Of(address); err != nil || !isNode {
			result.WriteString(line)
			continue
		}

		address, resolves := v.translate(address)
		if !resolves {
			result.WriteString(awayMark)
		}
		result.WriteString(address.String() + entry[end:])
	}
	return result.String()
}

// UpdateFile rewrites a hosts file in place, because it may be a mount point. It does nothing if the file does not exist.
func (v View) UpdateFile(name string) error { return v.update(os.OpenFile(name, os.O_RDWR, 0)) }

// UpdateRoot is UpdateFile for the [HostsFile] and the [ZoneFile] below a directory, which a link cannot make it leave.
func (v View) UpdateRoot(dir string) error {
	root, err := os.OpenRoot(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, name := range []string{HostsFile, ZoneFile} {
		err = errors.Join(err, v.update(root.OpenFile(path.Join(".", name), os.O_RDWR, 0)))
	}
	return errors.Join(err, root.Close())
}

// maxHostsSize limits what is read from a file that a node's programs can write.
const maxHostsSize = 1 << 20

func (v View) update(file *os.File, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	old, err := io.ReadAll(io.LimitReader(file, maxHostsSize))
	if updated := v.Rewrite(string(old)); err == nil && updated != string(old) {
		// The file always grows. So a reader never finds it truncated, and a cache that compares sizes notices the change even in a
		// simulation, where the modification time stays the same.
		content := strings.TrimRight(updated, "\n")
		padding := strings.Repeat("\n", max(len(old)+1-len(content), 1))
		_, err = file.WriteAt([]byte(content+padding), 0)
	}
	return errors.Join(err, file.Close())
}
