package raft

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	hraft "github.com/hashicorp/raft"

	"github.com/capsize-dev/capsize/harness"
)

// node is one member of the service.
type node struct {
	options
	machine          machine
	log              hclog.Logger
	disk             *store
	state            *state
	raft             *hraft.Raft
	transport        *transport
	listener         net.Listener
	dialled          chan net.Conn    // connections for the library
	lines            map[string]*line // to the other nodes
	calls            *rpc.Server
	proposer         *proposer
	minority         *minority                // of bugs.splitBrain
	uncommitted      uncommitted              // of bugs.dirtyRead
	lastToken        atomic.Int64             // of bugs.leaderTokens
	outdated         atomic.Pointer[outdated] // of bugs.failoverReads
	confirmed        atomic.Int64             // of bugs.longLease: when a read was confirmed last, in Unix nanoseconds
	lastIndexAtStart uint64                   // of bugs.logReplay

	reconfiguring  chan struct{} // has an element while the members are being changed, and guards reconfiguredAt
	reconfiguredAt uint64        // the last index of the log after this node last changed the members

	mu          sync.Mutex
	leaderKnown chan struct{}     // closed and replaced when a leader becomes known
	conns       map[net.Conn]bool // nil once the node closes
	hasLed      bool              // of bugs.leaderReads
	over        chan struct{}
	submitting  sync.WaitGroup // of the goroutines that write to the log
	running     sync.WaitGroup // of all others
}

// answer serves one request.
func (n *node) answer(req request) response {
	ttl := req.TTL
	if ttl <= 0 {
		ttl = defaultTTL
	}
	ctx, cancel := context.WithTimeout(context.Background(), ttl)
	defer cancel()
	return n.serve(ctx, req)
}

// serve answers from this node's own state or submits the request to the leader.
func (n *node) serve(ctx context.Context, req request) response {
	switch {
	case req.Op == opStatus:
		return response{Outcome: done, Status: n.status()}
	case req.Op == opSubscribe:
		return n.subscribe(req)
	case req.Op == opPoll:
		return n.poll(req)
	case req.isRead() && (n.reads == LocalReads || n.bugs.localReads):
		return n.state.read(req)
	case req.isRead() && n.bugs.leaderReads && n.believesLeading():
		return n.state.read(req)
	case req.isRead() && n.bugs.longLease && time.Since(time.Unix(0, n.confirmed.Load())) < leaseTooLong:
		return n.state.read(req)
	case n.bugs.staleCAS && req.Op == opCAS:
		if refusal := n.mismatch(req); refusal != nil {
			return *refusal
		}
		return n.submit(ctx, req)
	case n.bugs.splitBrain && n.minority.active():
		return n.minority.serve(ctx, req)
	case n.bugs.doubleApply && !req.isRead() && !req.Hop:
		return n.submitImpatiently(ctx, req)
	default:
		return n.submit(ctx, req)
	}
}

// submit sends a request to the leader, once.
func (n *node) submit(ctx context.Context, req request) response {
	leader, known := n.awaitLeader(ctx)
	switch {
	case !known:
		return response{Outcome: notApplied, Error: fmt.Sprintf("%s found no leader", n.Node)}
	case leader == n.Node:
		return n.lead(ctx, req)
	case req.Hop:
		return response{Outcome: notApplied, Error: fmt.Sprintf("%s is a follower (leader is %s)", n.Node, leader)}
	default:
		req.Hop = true
		return n.forward(ctx, leader, req)
	}
}

// forward sends a request to another node, once.
func (n *node) forward(ctx context.Context, to string, req request) response {
	l, known := n.lines[to]
	if !known {
		return response{Outcome: notApplied, Error: fmt.Sprintf("%s has no address for %s", n.Node, to)}
	}
	r, err := l.call(ctx, req)
	if err != nil {
		return failure(fmt.Errorf("relayed by %s: %w", n.Node, err))
	}
	return r
}

// lead serves a request as the leader.
func (n *node) lead(ctx context.Context, req request) response {
	if req.Op == opExclude || req.Op == opInclude || req.Op == opTeach {
		return n.reconfigure(ctx, req)
	}
	if !req.isRead() {
		return n.change(ctx, req)
	}
	if r, ok := n.readOutdated(req); ok {
		return r
	}
	if n.reads == Consensus {
		if refusal := n.confirm(ctx); refusal != nil {
			return *refusal
		}
	} else if n.raft.State() != hraft.Leader {
		return response{Outcome: notApplied, Error: hraft.ErrNotLeader.Error()}
	}
	switch several := req.Op == opTxn || req.Op == opBalances; {
	case n.bugs.readSkew && several:
		return n.readApart(req, func() { n.widenRace(ctx) })
	case n.bugs.dirtyRead && req.Op == opTxn:
		return n.uncommitted.read(n.state, req)
	}
	return n.state.read(req)
}

// confirm returns when the state has every write that was acknowledged before the call. For that it commits an entry
// without an effect, which a leader that was deposed cannot. If refusal is not nil, a read must not be answered.
//
// The library's VerifyLeader is not used, because it also counts responses to heartbeats that were sent before it was
// called. A leader that was frozen with such responses in its sockets could take them as a confirmation after it was
// deposed.
func (n *node) confirm(ctx context.Context) (refusal *response) {
	if r := n.replicate(ctx, request{Op: opTxn}); r.Outcome != done {
		return &response{Outcome: notApplied, Error: "read not confirmed: " + r.Error}
	}
	n.confirmed.Store(time.Now().UnixNano())
	return nil
}

// change serves a write as the leader.
func (n *node) change(ctx context.Context, req request) response {
	switch {
	case n.bugs.lostUpdate && (req.Op == opTxn || req.Op == opTransfer), n.bugs.writeSkew && req.Op == opTxn:
		return n.commitLater(ctx, req)
	case n.bugs.dirtyRead && req.Op == opTxn:
		return n.uncommitted.commit(ctx, n, req)
	case n.bugs.leaderTokens && req.Op == opAcquire:
		r := n.commit(ctx, req)
		r.Value = n.lastToken.Add(1)
		return r
	default:
		return n.commit(ctx, req)
	}
}

// leader returns the leader that this node follows, or "" if it knows none.
func (n *node) leader() string {
	_, id := n.raft.LeaderWithID()
	return identity(id).name()
}

// awaitLeader waits a moment for a leader to be known, so that clients are not refused at once during an election.
func (n *node) awaitLeader(ctx context.Context) (string, bool) {
	timer := time.NewTimer(leaderWait)
	defer timer.Stop()
	for {
		n.mu.Lock()
		known := n.leaderKnown
		n.mu.Unlock()
		if leader := n.leader(); leader != "" {
			return leader, true
		}
		select {
		case <-known:
		case <-timer.C:
			return "", false
		case <-ctx.Done():
			return "", false
		}
	}
}

// commit serves a write by an entry of the replicated log.
func (n *node) commit(ctx context.Context, req request) response {
	c, refusal := n.prepare(req)
	if refusal != nil {
		return *refusal
	}
	return n.replicate(ctx, c)
}

// replicate puts a command into the replicated log and waits until it is applied.
func (n *node) replicate(ctx context.Context, c request) response {
	data, err := json.Marshal(c)
	if err != nil {
		return response{Outcome: notApplied, Error: err.Error()}
	}
	e := n.proposer.propose(ctx, data)
	if e == nil {
		return response{Outcome: notApplied, Error: fmt.Sprintf("%s: not proposed in time: %v", n.Node, ctx.Err())}
	}
	if n.bugs.earlyAck && c.isBlind() {
		return response{Outcome: done}
	}
	select {
	case <-e.over:
		if err := e.future.Error(); err != nil {
			return failure(fmt.Errorf("%s: %w", n.Node, classify(err)))
		}
		r, _ := e.future.Response().(response)
		return r
	case <-ctx.Done():
		return failure(fmt.Errorf("%s: not committed in time: %w", n.Node, ctx.Err()))
	}
}

// prepare makes the log entry of a write. If refusal is not nil, there is nothing to write.
func (n *node) prepare(req request) (c request, refusal *response) {
	c = req
	if n.bugs.tornCAS && req.Op == opCAS {
		if refusal := n.mismatch(req); refusal != nil {
			return c, refusal
		}
		c.Op = opWrite
	}
	if n.bugs.lostAppend && req.Op == opAppend {
		now := n.state.read(request{Op: opList, Key: req.Key})
		c.Op, c.Value, c.Elements = opPutList, 0, append(append([]int64{}, now.Elements...), req.Value)
	}
	return c, nil
}

// mismatch refuses a compare-and-set that does not match this node's own state. It returns nil if it does match.
func (n *node) mismatch(req request) *response {
	now := n.state.read(request{Op: opRead, Key: req.Key})
	r := answerTo(compare(now.Value, now.Found, req.Old))
	if r.Revision = now.Revision; r.Outcome == done {
		return nil
	}
	return &r
}

// classify wraps harness.ErrNotApplied around those errors of raft.Apply after which the entry is in no log. After any
// other error it may be: a leader that lost its leadership may have replicated the entry before, and so may a library
// that was shut down.
func classify(err error) error {
	for _, refused := range []error{
		hraft.ErrNotLeader,                    // the node does not lead, or steps down: never dispatched
		hraft.ErrEnqueueTimeout,               // the entry was taken back before the leader's loop received it
		hraft.ErrLeadershipTransferInProgress, // refused before it was dispatched
	} {
		if errors.Is(err, refused) {
			return fmt.Errorf("%w: %w", harness.ErrNotApplied, err)
		}
	}
	return err
}

// failure is the response to an error: not applied if the error wraps harness.ErrNotApplied, otherwise unknown.
func failure(err error) response {
	r := response{Outcome: unknown, Error: err.Error()}
	if errors.Is(err, harness.ErrNotApplied) {
		r.Outcome = notApplied
	}
	return r
}

func (n *node) status() *status {
	n.state.mu.RLock()
	applied := n.state.revision
	n.state.mu.RUnlock()
	var voters []string
	for _, m := range n.members() {
		voters = append(voters, m.name())
	}
	slices.Sort(voters)
	return &status{
		Node: n.Node, Leader: n.leader(), Term: n.raft.CurrentTerm(),
		Last: n.raft.LastIndex(), Commit: n.raft.CommitIndex(), Applied: applied, Voters: voters,
	}
}

// believesLeading reports whether the node leads, or once led and has not heard of another leader since.
func (n *node) believesLeading() bool {
	leader, leads := n.leader(), n.raft.State() == hraft.Leader
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hasLed = leads || (n.hasLed && leader == "")
	return n.hasLed
}

// submitImpatiently submits a write, and submits it again if the response is slow or its outcome unknown.
func (n *node) submitImpatiently(ctx context.Context, req request) response {
	answers := make(chan response, 2)
	try := func() { answers <- n.submit(ctx, req) }
	go try()
	timer := time.NewTimer(resubmit)
	defer timer.Stop()
	worst := response{Outcome: notApplied}
	for open, tries := 1, 1; open > 0; {
		again := true
		select {
		case r := <-answers:
			open--
			if r.Outcome == done {
				return r
			}
			if worst.Outcome == notApplied {
				worst = r // not applied only if both tries were not
			}
			again = r.Outcome == unknown
		case <-timer.C:
		}
		if again && tries < 2 && ctx.Err() == nil {
			tries++
			open++
			go try()
		}
	}
	return worst
}
