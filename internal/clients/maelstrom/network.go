// Package maelstrom is the harness's side of a cluster of Maelstrom nodes: their clients, their services and their initialization.
// Package bridge is the side that runs on the nodes.
//
// The clients and the services are in the harness's process, and share one connection to each node. As in Maelstrom, no partition
// between nodes separates a node from them, and any node may respond to any client.
package maelstrom

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/bridge"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// maxUnrequested is how many more messages than requests the clients may receive.
const maxUnrequested = 100_000

// Config describes a [Network].
type Config struct {
	Nodes    []string
	Topology bool   // nodes get a topology message after init
	Seed     uint64 // for the choices of the services
	// Quote returns the beginning of a node's output for an error message.
	Quote func([]byte) string
	// OnViolation is called once, when a node first breaks the protocol or exceeds a limit.
	OnViolation func(node string, err error)
}

// Network routes the messages that nodes exchange with clients and services. Its methods may be called concurrently.
type Network struct {
	Config
	sessions map[string]*Session // by node
	services *services
	violated sync.Once

	mu          sync.Mutex
	clients     map[string]*Client // the open ones, by ID
	lastClient  int
	unrequested int // messages to clients, minus their requests
}

// NewNetwork returns a network without connections: see [Network.Connect].
func NewNetwork(c Config) *Network {
	n := &Network{Config: c, sessions: map[string]*Session{}, services: newServices(c.Seed), clients: map[string]*Client{}}
	for _, node := range c.Nodes {
		n.sessions[node] = &Session{network: n, node: node, unready: fmt.Errorf("not connected to %s yet", node)}
	}
	return n
}

// Connect keeps a node connected and initialized, until the session is closed. It must be called once for each node.
func (n *Network) Connect(node string, dial Dialer) *Session {
	s := n.sessions[node]
	ctx, cancel := context.WithCancel(context.Background())
	s.cancel = cancel
	s.running.Go(func() { s.run(ctx, dial) })
	return s
}

func (n *Network) violation(node string, err error) {
	n.violated.Do(func() { n.OnViolation(node, err) })
}

// receive handles a line that the bridge of a node has sent. An error is a violation.
func (n *Network) receive(node string, tag byte, line []byte) error {
	switch tag {
	case bridge.TagTooLong:
		return advice.Error{
			Err: fmt.Errorf("%s wrote a line of more than %s to stdout", node, prose.Size(bridge.MaxLine)),
			Do:  "end each message with a newline, and send large states in several messages",
		}
	case bridge.TagBacklog:
		return advice.Error{
			Err: fmt.Errorf("%s has more than %s of unread messages", node, prose.Size(bridge.MaxBacklog)),
			Why: "the nodes send messages faster than it reads them, or it has stopped reading stdin",
		}.Tryf("check for messages that are forwarded or retried without end, or use a lower %s", remedy.Set("rate"))
	}

	m, err := bridge.Parse(line)
	if err != nil {
		return advice.Error{
			Err: fmt.Errorf("%s wrote a line to stdout that is not a message: %#q", node, n.Quote(line)),
			Why: err.Error(),
			Do:  "write only messages to stdout, one on each line, and send all other output to stderr",
		}
	}
	if !n.services.has(m.Dest) {
		return n.deliver(node, m)
	}
	body, err := n.services.handle(m)
	if err != nil || body == nil {
		return err
	}
	return n.deliver(node, bridge.Message{Src: m.Dest, Dest: m.Src, Body: body})
}

// deliver passes a message to a node or a client. node has sent it, or the request that it responds to.
func (n *Network) deliver(node string, m bridge.Message) error {
	if s := n.sessions[m.Dest]; s != nil {
		_ = s.send(m) // a node that is down loses it
		return nil
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.isClient(m.Dest) {
		return advice.Error{
			Err: fmt.Errorf("%s addressed a message to %#q, which does not exist: %#q", node, n.Quote([]byte(m.Dest)), n.Quote(m.Body)),
			Do: fmt.Sprintf("use the ID of a node (%s), of a service (%s), or of a client that has sent a request",
				prose.Listed(n.Nodes, 9), strings.Join(serviceNames, ", ")),
		}
	}
	n.unrequested++
	if n.unrequested > maxUnrequested {
		return advice.Error{
			Err: fmt.Errorf("the nodes flooded the clients with more than %s unrequested messages; the last was from %s: %#q",
				prose.Number(maxUnrequested), node, n.Quote(m.Body)),
			Do: "send one response to each request of a client",
		}
	}
	if c := n.clients[m.Dest]; c != nil {
		c.receive(m.Body)
	}
	return nil
}

// isClient reports whether a client has, or once had, this ID. The caller holds n.mu.
func (n *Network) isClient(id string) bool {
	number, _ := strconv.Atoi(strings.TrimPrefix(id, "c"))
	return id == clientID(number) && 1 <= number && number <= n.lastClient
}

func clientID(number int) string { return "c" + strconv.Itoa(number) }

// Body is the body of a message that the harness sends.
type Body = map[string]any

// encode returns the JSON of a value that was built from numbers, strings and valid JSON. Unlike json.Marshal, it does not
// escape HTML, which would make a node's values several times as long.
func encode(value any) []byte {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value)
	return []byte(strings.TrimSuffix(text.String(), "\n"))
}

// Canonical returns the same text for all spellings of a JSON value. Numbers keep their digits. A missing value is null.
func Canonical(raw json.RawMessage) string {
	decoder := json.NewDecoder(strings.NewReader(string(raw)))
	decoder.UseNumber()
	var value any
	_ = decoder.Decode(&value) // it was part of a valid message
	return string(encode(value))
}
