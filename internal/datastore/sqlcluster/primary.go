package sqlcluster

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Role is a server's part in the replication. The zero value is a primary, or a server that does not replicate.
type Role struct {
	IsReadOnly bool
	Source     string // the host that it replicates from; "" if it has none, or if the login may not ask
	Peers      string // identifies the group, if it is one of several servers that accept writes to the same data
}

func (r Role) isPrimary() bool { return !r.IsReadOnly && r.Source == "" }

// memory is what is known about a node. It lasts while the node is unreachable.
type memory struct {
	groups atomic.Int32 // how many the cluster had when it formed; only for the first member

	mu       sync.Mutex
	role     Role // with a Source that is the name of a member
	requests int  // how many requests for the role have begun
	latest   int  // the number of the request that returned role
}

func (*memory) Close() error { return nil }

func memoryOf(n *nodes.Node) *memory {
	kept, _ := n.Keep("replication", func() (io.Closer, error) { return new(memory), nil }) // only that function could fail
	return kept.(*memory)
}

func (m *memory) recall() Role {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.role
}

// beginRequest returns the function that stores the result of a request for the role. Requests overlap, so a slow one must not replace
// the result of one that began later.
func (m *memory) beginRequest() (remember func(Role)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requests++
	number := m.requests

	return func(role Role) {
		m.mu.Lock()
		defer m.mu.Unlock()
		if number > m.latest {
			m.role = role
			m.latest = number
		}
	}
}

// Leader returns the primary whose data the node replicates, and for any other node the node itself. The name is never empty.
func (s Servers) Leader(ctx context.Context, n *nodes.Node) (string, error) {
	remember := memoryOf(n).beginRequest()
	role, err := s.Role(ctx, n)
	if err != nil {
		return "", err
	}
	if !role.isPrimary() {
		if role.Source, err = s.sourceMember(ctx, n, role); err != nil {
			return "", err
		}
	}
	remember(role)
	return primaryOf(n).Name(), nil
}

// sourceMember returns the name of the member that a replica follows. If the replica names none, as when it may not tell or connects
// through a proxy, that is a member which says that it is a primary.
func (s Servers) sourceMember(ctx context.Context, replica *nodes.Node, role Role) (string, error) {
	if name := replica.Cluster().NameOf(role.Source); replica.Cluster().Node(name) != nil && name != replica.Name() {
		return name, nil
	}

	primaries := s.otherPrimaries(ctx, replica)
	previous := memoryOf(replica).recall().Source
	switch {
	case slices.Contains(primaries, previous):
		return previous, nil
	case len(primaries) > 0:
		return primaries[0], nil
	case role.Source != "":
		return "", fmt.Errorf("%s replicates from %s, which is not a member, and no member is a primary", replica.Name(), role.Source)
	}
	return "", fmt.Errorf("%s is read-only, and no member is a primary", replica.Name())
}

// searchTimeout leaves time to tell a router the result, even if a member is paused.
const searchTimeout = 500 * time.Millisecond

func (s Servers) otherPrimaries(ctx context.Context, replica *nodes.Node) []string {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()

	members := replica.Cluster().Members()
	names := make([]string, len(members))
	_ = harness.AtOnce(len(members), func(i int) error { // a member that fails is no candidate
		if members[i] == replica {
			return nil
		}
		role, err := s.Role(ctx, members[i])
		if err == nil && role.isPrimary() {
			names[i] = members[i].Name()
		}
		return err
	})
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

func primaryOf(n *nodes.Node) *nodes.Node {
	c := n.Cluster()
	return c.Node(followSources(n.Name(), func(name string) Role { return memoryOf(c.Node(name)).recall() }))
}

// followSources returns the member at the end of a chain of replicas. Of writable members that replicate from each other in a ring, it
// returns the first by name, because asynchronous replication does not resolve conflicts between them.
func followSources(name string, roleOf func(string) Role) string {
	var chain []string
	for !slices.Contains(chain, name) {
		chain = append(chain, name)
		source := roleOf(name).Source
		if source == "" {
			return name
		}
		name = source
	}

	ring := chain[slices.Index(chain, name):]
	for _, member := range slices.Sorted(slices.Values(ring)) {
		if !roleOf(member).IsReadOnly {
			return member
		}
	}
	return chain[1] // the role of another member is out of date, as after a switchover
}
