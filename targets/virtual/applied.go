package virtual

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// applied is an entry of a replicated log, as the first node applied it. Its hash covers all entries up to there.
type applied struct {
	index, hash uint64
	node        string
}

// Applied reports that this node has applied an entry of the replicated log. If another node has applied another entry there,
// or if one of them has left one out or applied one twice, the run breaks [harness.SameEntries].
func (m *Machine) Applied(index uint64, entry []byte) {
	c := m.node.cluster
	defer c.lock()()
	if m.how != "" || m.strayed {
		return
	}
	if !m.follows { // it begins behind a snapshot, or with the first entry
		m.follow(index - min(index, 1))
	}
	m.last = index
	hash := fnv.New64a()
	_, _ = hash.Write(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, m.hash), index))
	_, _ = hash.Write(entry)
	m.hash = hash.Sum64()
	mine := applied{index, m.hash, m.node.name}
	at, known := c.find(index)
	if !known {
		c.applied = slices.Insert(c.applied, at, mine)
		return
	}
	if first := c.applied[at]; first.hash != m.hash {
		m.strayed = true // and so all further entries would differ
		for _, a := range []applied{first, mine} {
			c.event(harness.Event{Kind: harness.NodeApplied, Node: a.node, Index: a.index, Hash: fmt.Sprintf("%016x", a.hash)})
		}
	}
}

// Removed reports that this node has removed the entries from index on from its log, because the leader has others there. If the node
// had applied one of them, the run breaks [harness.SameEntries].
func (m *Machine) Removed(index uint64) {
	c := m.node.cluster
	defer c.lock()()
	if m.how == "" && index <= m.last {
		c.event(harness.Event{Kind: harness.NodeRemoved, Node: m.node.name, Index: index})
	}
}

// Restored reports that the state of this node is now that of a snapshot, which has all entries up to index. Only programs that
// call [Machine.Applied] and make snapshots need it.
func (m *Machine) Restored(index uint64) {
	defer m.node.cluster.lock()()
	m.follow(index)
}

// follow makes the entries of this node go on behind those that were applied up to index.
func (m *Machine) follow(index uint64) {
	m.follows, m.hash, m.last = true, 0, index
	if at, _ := m.node.cluster.find(index + 1); at > 0 {
		m.hash = m.node.cluster.applied[at-1].hash
	}
}

// Reached marks a place in the program that only some runs get to, such as the end of a snapshot that another node has sent. Many
// runs say in how many of them each place was reached.
func (m *Machine) Reached(place string) {
	c := m.node.cluster
	defer c.lock()()
	if !c.reached[place] {
		c.reached[place] = true
		c.event(harness.Event{Kind: harness.Reached, Node: m.node.name, Text: place})
	}
}

// find returns where an entry is in the list of those that were applied, or where it would be.
func (c *Cluster) find(index uint64) (at int, known bool) {
	return slices.BinarySearchFunc(c.applied, index, func(a applied, index uint64) int { return cmp.Compare(a.index, index) })
}
