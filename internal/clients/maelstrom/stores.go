package maelstrom

import "math/rand/v2"

// absent is the value of a key that does not exist. Other values are canonical JSON.
const absent = ""

// operation returns the new value of a key, and the response. It has no side effects.
type operation func(current string) (next string, response Body)

// store is a key-value service. Stores differ in which value of the key an operation sees.
type store interface {
	apply(client, key string, op operation) (response Body)
}

// linearizableStore applies each operation to the latest value.
type linearizableStore map[string]string

func (s linearizableStore) apply(_, key string, op operation) Body {
	next, response := op(s[key])
	if next != absent {
		s[key] = next
	}
	return response
}

// maxStaleness is by how many changes a client of a sequentialStore can lag.
const maxStaleness = 32

// sequentialStore orders all changes, but may serve an operation that changes nothing from an earlier state. No client ever
// returns to a state before the last one that it used.
type sequentialStore struct {
	rng     *rand.Rand
	values  map[string]string
	changes int            // state n is the one after n changes
	recent  []change       // the last of the changes
	seen    map[string]int // by client: the last state that it used
}

type change struct{ key, before string }

func (s *sequentialStore) apply(client, key string, op operation) Body {
	oldest := max(s.seen[client], s.changes-len(s.recent))
	state := oldest + s.rng.IntN(s.changes-oldest+1)
	past := s.valueAt(state, key)
	if next, response := op(past); next == past {
		s.seen[client] = state
		return response
	}

	current := s.values[key]
	next, response := op(current)
	if next != current {
		s.values[key] = next
		s.changes++
		s.recent = append(s.recent, change{key, current})
		s.recent = s.recent[max(0, len(s.recent)-maxStaleness):]
	}
	s.seen[client] = s.changes
	return response
}

func (s *sequentialStore) valueAt(state int, key string) string {
	for _, later := range s.recent[len(s.recent)-(s.changes-state):] {
		if later.key == key {
			return later.before
		}
	}
	return s.values[key]
}

const (
	lwwReplicas = 3
	lwwSkew     = 2 // by how many operations the clock of each replica is ahead of the previous replica's
)

// lwwStore applies each operation to a random replica. Before that, one random replica learns another's version of the key, so
// the replicas converge on any key that is in use. The version with the highest timestamp wins.
type lwwStore struct {
	rng   *rand.Rand
	keys  map[string][lwwReplicas]version
	clock int64
}

type version struct {
	value     string
	timestamp int64
}

func (v version) supersedes(other version) bool {
	return v.timestamp > other.timestamp || v.timestamp == other.timestamp && v.value > other.value
}

func (s *lwwStore) apply(_, key string, op operation) Body {
	s.clock++
	replicas := s.keys[key]
	from := s.rng.IntN(lwwReplicas)
	to := s.rng.IntN(lwwReplicas)
	if replicas[from].supersedes(replicas[to]) {
		replicas[to] = replicas[from]
	}

	i := s.rng.IntN(lwwReplicas)
	next, response := op(replicas[i].value)
	// A write of the same value needs a new timestamp too, to supersede the values of other replicas.
	if response["type"] == "write_ok" || response["type"] == "cas_ok" {
		replicas[i] = version{next, max(s.clock+int64(i)*lwwSkew, replicas[i].timestamp+1)}
	}
	if replicas != [lwwReplicas]version{} {
		s.keys[key] = replicas
	}
	return response
}
