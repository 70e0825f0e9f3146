package maelstrom

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/bridge"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// The IDs of the services.
const (
	linKV  = "lin-kv"
	seqKV  = "seq-kv"
	lwwKV  = "lww-kv"
	linTSO = "lin-tso"
)

var serviceNames = []string{linKV, seqKV, lwwKV, linTSO}

// maxStored is how many bytes the key-value services hold together. keyOverhead is about what a key costs besides its text.
const (
	maxStored   = 256 << 20
	keyOverhead = 128
)

// services are the nodes that Maelstrom itself provides. They handle one request at a time.
type services struct {
	mu        sync.Mutex
	stores    map[string]store
	timestamp int64             // the next one of lin-tso
	largest   map[[2]string]int // by service and key: the size of the largest value so far
	stored    int               // the sum of those sizes
}

func newServices(seed uint64) *services {
	rng := rand.New(rand.NewPCG(seed, 0))
	return &services{largest: map[[2]string]int{}, stores: map[string]store{
		linKV: linearizableStore{},
		seqKV: &sequentialStore{rng: rng, values: map[string]string{}, seen: map[string]int{}},
		lwwKV: &lwwStore{rng: rng, keys: map[string][lwwReplicas]version{}},
	}}
}

func (s *services) has(name string) bool { return slices.Contains(serviceNames, name) }

// request is the body of a request to a service.
type request struct {
	Type   string          `json:"type"`
	ID     json.RawMessage `json:"msg_id"`
	Key    json.RawMessage `json:"key"`
	Value  json.RawMessage `json:"value"`
	From   json.RawMessage `json:"from"`
	To     json.RawMessage `json:"to"`
	Create bool            `json:"create_if_not_exists"`
}

// handle returns the body of the response to a message for a service. It returns nil if the message is itself a response, so that
// a node that rejects a response does not start an endless exchange. An error means that the services are full.
func (s *services) handle(m bridge.Message) (json.RawMessage, error) {
	var r request
	invalid := json.Unmarshal(m.Body, &r)
	if r.Type == "error" {
		return nil, nil
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	var response Body
	switch {
	case invalid != nil:
		response = Error{MalformedRequest, `"type" must be a string, and "create_if_not_exists" a boolean`}.body()
	case m.Dest == linTSO && r.Type == "ts":
		response = Body{"type": "ts_ok", "ts": s.timestamp}
		s.timestamp++
	case m.Dest != linTSO && slices.Contains([]string{"read", "write", "cas"}, r.Type):
		key := Canonical(r.Key)
		if err := s.reserve(m.Dest, key, r); err != nil {
			return nil, err
		}
		response = s.stores[m.Dest].apply(m.Src, key, r.evaluate)
	default:
		response = Error{NotSupported, m.Dest + " does not support this type of request"}.body()
	}
	response["in_reply_to"] = r.ID
	return encode(response), nil
}

// reserve accounts for the value that a request may store.
func (s *services) reserve(service, key string, r request) error {
	if r.Type == "read" {
		return nil
	}
	size := keyOverhead + len(key) + len(r.Value) + len(r.To)
	if before := s.largest[[2]string{service, key}]; size > before {
		s.largest[[2]string{service, key}] = size
		s.stored += size - before
	}
	if s.stored > maxStored {
		return advice.Error{
			Err: fmt.Errorf("the nodes stored more than %s in the key-value services, most recently in %s", prose.Size(maxStored), service),
		}.Tryf("check for writes that are repeated without end, or use a lower %s or %s",
			remedy.Set("rate"), remedy.Set("time-limit"))
	}
	return nil
}

// evaluate is the [operation] of a read, a write or a compare-and-set.
func (r request) evaluate(current string) (next string, response Body) {
	switch {
	case r.Type == "write":
		return Canonical(r.Value), Body{"type": "write_ok"}
	case current == absent && (r.Type == "read" || !r.Create):
		return current, Error{KeyDoesNotExist, "the key does not exist"}.body()
	case r.Type == "read":
		return current, Body{"type": "read_ok", "value": json.RawMessage(current)}
	case current != absent && current != Canonical(r.From):
		return current, Error{PreconditionFailed, "the key has a different value"}.body()
	}
	return Canonical(r.To), Body{"type": "cas_ok"}
}
