package raft

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"time"
)

// The operations of the service. Clients use those before opStatus; nodes and the harness use the rest.
const (
	opRead         = "read"
	opWrite        = "write"
	opCAS          = "cas"
	opList         = "list"
	opAppend       = "append"
	opMembers      = "members"
	opAdd          = "add"
	opRemove       = "remove"
	opContains     = "contains"
	opCounter      = "counter"
	opIncrement    = "increment"
	opEnqueue      = "enqueue"
	opDequeue      = "dequeue"
	opAcquire      = "acquire"
	opRelease      = "release"
	opTxn          = "txn"
	opTransfer     = "transfer"
	opBalances     = "balances"
	opAppendRecord = "append-record"
	opDeleteRecord = "delete-record"
	opSubscribe    = "subscribe"
	opPoll         = "poll" // the limit is Value
	opStatus       = "status"
	opExclude      = "exclude" // removes the node in Key from the members
	opInclude      = "include" // adds the node in Key to the members
	opTeach        = "teach"   // sends the log to the node in Key, which gets no vote
)

// request is one call, from a client to a node or from a node to the leader. A write is stored in the replicated log as it
// is.
type request struct {
	Op       string
	Key      string        `json:",omitempty"`
	Value    int64         `json:",omitempty"`
	Padding  string        `json:",omitempty"` // of opWrite and opCAS: it is stored with the value
	Old      int64         `json:",omitempty"` // of a cas: what the value must be; of opSubscribe and opPoll: the subscription's number
	Txn      []micro       `json:",omitempty"` // of opTxn
	Expect   []micro       `json:",omitempty"` // of opTxn: reads that must see the same still; see bugs.writeSkew
	From     int64         `json:",omitempty"` // of opTransfer, as To; the amount is Value. Of opSubscribe: the offset
	To       int64         `json:",omitempty"`
	Elements []int64       `json:",omitempty"` // of opPutList; of opPutBalances, an account and a balance in turn
	Client   uint64        `json:",omitempty"` // of opAcquire and opRelease: the client that holds the lock; also the subscriber
	Term     uint64        `json:"-"`          // of a change of the members, as Commit: the status when it was sent
	Commit   uint64        `json:"-"`
	TTL      time.Duration `json:"-"` // how long the caller will wait
	Hop      bool          `json:"-"` // forwarded by a node: it is not forwarded again
}

// isRead reports whether the operation changes nothing.
func (r request) isRead() bool {
	switch r.Op {
	case opRead, opList, opMembers, opContains, opCounter, opBalances:
		return true
	case opTxn:
		return readsOnly(r.Txn)
	default:
		return false
	}
}

// outcome is the outcome of a call. Its zero value is the safe one.
type outcome uint8

const (
	unknown    outcome = iota // it may have been applied, or may still be
	done                      // it was applied
	notApplied                // it was not applied and never will be
)

// response answers a request.
type response struct {
	Outcome         outcome
	Error           string // unless done
	ConditionFailed bool   // not applied because a condition did not hold
	Revision        uint64
	Found           bool
	Value           int64
	Padding         string // of opRead
	Elements        []int64
	Txn             []micro // with the results of the reads
	Status          *status
}

// answerTo is the response to a write that was refused for a reason, or was carried out if that is "".
func answerTo(refusal string) response {
	if refusal != "" {
		return response{Outcome: notApplied, Error: refusal, ConditionFailed: true}
	}
	return response{Outcome: done}
}

// status is a node's view of itself and the cluster.
type status struct {
	Node    string
	Leader  string // "" if it knows none
	Term    uint64
	Last    uint64 // index of the last log entry
	Commit  uint64 // index of the last entry known to be committed
	Applied uint64 // index of the last applied command
	// Voters are the members of the last configuration in its log.
	Voters []string
}

// Call and Answer are a request and its response under exported names, which net/rpc wants.
type (
	Call   request
	Answer response
)

// endpoint is a node as net/rpc serves it.
type endpoint struct{ node *node }

const answerMethod = "node.Serve"

// Serve serves one request.
func (e endpoint) Serve(c Call, a *Answer) error {
	*a = Answer(e.node.answer(request(c)))
	return nil
}

// The kinds of connections. Both use the same port; the first line names the kind.
const (
	kindRaft = "raft" // the Raft library's own messages, to an identity of a cluster
	kindAPI  = "api"  // requests and responses, to any node of a cluster
)

// accepted is the response to the first line. Requests are sent only after it.
const accepted = '+'

// maxPreface limits the first line.
const maxPreface = 256

// introduce sends the first line and waits until the node itself has accepted it, however many proxies there are in
// between. It closes a connection that is not accepted before ctx ends.
func introduce(ctx context.Context, conn net.Conn, kind, to string) (net.Conn, error) {
	answer := make([]byte, 1)
	limit, _ := ctx.Deadline()
	err := conn.SetDeadline(limit)
	if err == nil {
		_, err = fmt.Fprintf(conn, "%s %s\n", kind, to)
	}
	if err == nil {
		_, err = io.ReadFull(conn, answer)
	}
	if err == nil && answer[0] != accepted {
		err = fmt.Errorf("the peer is not %s", to)
	}
	if err == nil {
		err = conn.SetDeadline(time.Time{})
	}
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("connect to %s: %w", conn.RemoteAddr(), err)
	}
	return conn, nil
}

// readPreface reads the first line of a connection, byte by byte so that nothing after it is lost, and accepts it if it is
// meant for this node. Who it is meant for depends on the kind of the connection.
func readPreface(conn net.Conn, me map[string]string) (kind string, err error) {
	var line strings.Builder
	one := make([]byte, 1)
	for line.Len() < maxPreface {
		if _, err := io.ReadFull(conn, one); err != nil {
			return "", err
		}
		if one[0] != '\n' {
			line.WriteByte(one[0])
			continue
		}
		kind, to, _ := strings.Cut(line.String(), " ")
		if is, known := me[kind]; !known || to != is {
			return "", fmt.Errorf("connection preface %q does not match this node (%v)", line.String(), me)
		}
		_, err := conn.Write([]byte{accepted})
		return kind, err
	}
	return "", fmt.Errorf("the connection preface is longer than %d bytes", maxPreface)
}
