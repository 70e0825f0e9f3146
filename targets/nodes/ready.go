package nodes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

const (
	readyPace  = 50 * time.Millisecond
	askLimit   = 2 * time.Second // for one request to one node
	longestAsk = 8 * time.Second // for one that is repeated because it took too long
	startLimit = 5 * time.Minute // until the cluster is ready, if the caller sets no deadline
	leaderWait = time.Second     // for all nodes to name their leader
	patience   = 5 * time.Second // until the progress says what a node waits for
)

// pollInterval grows with the time spent waiting, so that a simulation can afford to wait for minutes.
func pollInterval(began time.Time) time.Duration { return max(readyPace, time.Since(began)/200) }

// withStartLimit sets a deadline if the caller has set none.
func withStartLimit(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, limited := ctx.Deadline(); limited {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, startLimit)
}

// waitReady forms the cluster and waits until it is ready.
func (c *Cluster) waitReady(ctx context.Context) error {
	if len(c.Members()) == 0 { // the whole role starts late
		return nil
	}
	ctx, cancel := withStartLimit(ctx)
	defer cancel()
	if c.spec.Form != nil {
		c.env.Progress("forming the cluster")
		if err := c.spec.Form(ctx, c); errors.As(err, new(withLog)) || errors.Is(err, harness.ErrRefused) {
			return err
		} else if err != nil {
			return withLog{fmt.Errorf("cannot form the cluster: %w", err), c.nodes[0].logs.tails(ctx)}
		}
	}
	if err := c.ready(ctx, c.checkReady); err != nil || !c.spec.LeaderOptional {
		return err
	}
	if c.hasReplicasInProject() {
		return c.findPrimary(ctx)
	}
	leaders, err := c.leaders(ctx)
	c.led = len(leaders) > 0
	return err
}

// withLog is an error that quotes a log.
type withLog struct {
	error
	log quotedLog
}

func (w withLog) Error() string { return w.error.Error() + "\n" + w.log.text }
func (w withLog) Unwrap() error { return w.error }

// Log returns the quoted log alone, so that callers can tell a process's output from the error itself.
func (w withLog) Log() string { return w.log.text }

// QuotesLog reports whether the error contains lines that a process wrote.
func (w withLog) QuotesLog() bool { return w.log.hasLines }

// exitError is the error of a process that ended while it was starting.
type exitError struct {
	error
	code int
	node *Node
}

// IsJoiner reports whether the process belongs to a node other than the first.
func (e exitError) IsJoiner() bool { return e.node != e.node.cluster.nodes[0] }

// ExitCode is that of the process, as with exec.ExitError.
func (e exitError) ExitCode() int { return e.code }

func (c *Cluster) askVersion(ctx context.Context) error {
	if c.spec.Version == nil || c.nodes[0].isLate.Load() {
		return nil
	}
	asking, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	name, version, err := c.spec.Version(asking, c.nodes[0])
	if err != nil {
		return fmt.Errorf("cannot get the server version from %s: %w", c.nodes[0].name, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if version == "" {
		return nil
	}
	server := name + " " + version
	if earlier := c.versions["server"]; earlier != "" { // of other roles
		server = earlier + ", " + server
	}
	c.versions[name] = version
	c.versions["server"] = server
	return nil
}

// ready waits until every node is ready and a leader is known. It fails as soon as a process has ended by itself.
func (c *Cluster) ready(ctx context.Context, check func(context.Context, *Node) error) error {
	var mu sync.Mutex
	var first error
	up := 0
	c.env.Progress(fmt.Sprintf("0 of %s ready", prose.Counted(len(c.nodes), "node")))
	waiting, giveUp := context.WithCancel(ctx) // the others may wait for one that has ended
	defer giveUp()
	if err := inParallel(c.Members(), func(n *Node) error {
		err := n.Until(waiting, check)
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			first = cmp.Or(first, err)
			giveUp()
			return err
		}
		up++
		c.env.Progress(fmt.Sprintf("%d of %s ready", up, prose.Counted(len(c.nodes), "node")))
		return nil
	}); err != nil {
		return first
	}
	if !c.led {
		return nil
	}
	c.env.Progress("waiting for a leader")
	if c.spec.Leaders != nil {
		return c.awaitReportedLeader(ctx)
	}
	for {
		leaders, err := c.leaders(ctx)
		if err == nil && len(leaders) > 0 {
			return nil
		}
		if !harness.Wait(ctx, readyPace) {
			return fmt.Errorf("no majority of the nodes agreed on a leader: %w", ctx.Err())
		}
	}
}

// Until repeats a request to the node until it succeeds, each time with a time limit. It gives up when ctx ends or a
// process of the node has, with the last lines of the logs. It returns a refusal at once, and that of a dead end soon.
func (n *Node) Until(ctx context.Context, request func(context.Context, *Node) error) error {
	var progress catchup.Progress
	began := time.Now()
	ports := portWatch{node: n, polled: time.Now()}
	lastHope := began
	for limit, told := askLimit, time.Now(); ; {
		asking, cancel := context.WithTimeout(ctx, limit)
		err := request(asking, n)
		if asking.Err() != nil {
			limit = min(2*limit, longestAsk)
		}
		cancel()
		if err == nil || errors.Is(err, errNoShell) || errors.Is(err, harness.ErrRefused) {
			return err
		}
		if end, isDeadEnd := errors.AsType[product.DeadEnd](err); !isDeadEnd {
			lastHope = time.Now()
		} else if time.Since(lastHope) > end.After {
			return end.Refusal
		}
		progress.Observe(ctx, err)
		if died := n.checkCrashed(ctx); died != nil {
			return died
		}
		if ports.givesUp(ctx) {
			return withLog{ports.elsewhere, n.logs.tails(ctx)}
		}
		if time.Since(told) > patience {
			first, _, _ := strings.Cut(printable(progress.Latest().Error()), "\n")
			n.cluster.env.Progress("waiting for " + n.name + ": " + first)
			told = time.Now()
		}
		if !harness.Wait(ctx, pollInterval(began)) {
			why := n.cluster.giveUp(ctx, &progress)
			if ports.elsewhere != nil {
				why = ports.elsewhere
			}
			return withLog{unreadyError{n.name, why}, n.logs.tails(ctx)}
		}
	}
}

// checkCrashed returns an error if a process of the node has ended.
func (n *Node) checkCrashed(ctx context.Context) error {
	for i, p := range n.made() {
		now, err := n.cluster.host.State(ctx, p.id)
		if i == 0 && (n.supervisor.willRetry(now.Started) || n.restarts.follows(now)) {
			continue
		}
		if err == nil && !now.Running && !now.Started.IsZero() {
			return n.startupExit(ctx, p, now)
		}
	}
	return nil
}

// startupExit returns the error for a process that has exited. It includes a message that a stack or a usage text has pushed out of view.
func (n *Node) startupExit(ctx context.Context, p process, state State) error {
	err := fmt.Errorf("process %s on %s exited during startup: %s", p.name, n.name, state.exitReason(true))
	if n.container() != nil && n.cluster.hasStarted.Load() { // it may have run for a long time
		err = fmt.Errorf("%s exited unexpectedly: %s", n.name, state.exitReason(true))
	}
	tail := n.cluster.logTail(ctx, p.id)

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), askLimit)
	defer cancel()
	log, _ := n.cluster.summarizeLog(ctx, p.id, state.Started) // the tail says so if the log is unreadable
	const visibleLines = 4                                     // in a short report
	message := exitMessage(printable(log))
	exception := nodelog.JavaException(tailOf(log, visibleLines))
	if message == "" && exception == "" {
		message = nodelog.Shorten(fatalLine(log), maxComplaint)
	}
	if !strings.Contains(nodelog.LastLines(tail.text, visibleLines), message) {
		err = fmt.Errorf("%w: %s", err, message)
		if !strings.Contains(tail.text, message) {
			tail = quotedLog{text: quoteLog(message+"\n…").text + "\n" + tail.text, hasLines: true}
		}
	} else if exception != "" {
		err = fmt.Errorf("%w: %s", err, nodelog.Shorten(exception, maxComplaint))
	}
	return withLog{exitError{err, state.ExitCode, n}, tail}
}

// leaders asks all nodes in parallel which node leads, and returns the one that a majority names.
func (c *Cluster) leaders(ctx context.Context) ([]string, error) {
	// A pair has no majority while one of its nodes is down, although the other may be the primary.
	if c.spec.Leaders != nil || c.hasReplicasInProject() && len(c.nodes) == 2 {
		names, _ := c.reportedLeaders(ctx, reportWait) // during a fault, nodes are expected to fail
		return names, nil
	}

	ctx, cancel := context.WithTimeout(ctx, leaderWait)
	defer cancel()
	votes := make(chan string, len(c.nodes))
	for _, n := range c.nodes {
		go func() {
			name, err := c.spec.Leader(ctx, n)
			if err != nil {
				name = ""
			}
			votes <- name
		}()
	}
	counted := map[string]int{}
	for range c.nodes {
		select {
		case name := <-votes:
			counted[name]++
			if name != "" && counted[name] > len(c.Members())/2 {
				return []string{name}, nil
			}
		case <-ctx.Done():
			return nil, nil
		}
	}
	return nil, nil
}

// Recovered waits until every node is ready, a leader is known, and every replica has caught up.
// Damaged nodes need not recover.
func (c *Cluster) Recovered(ctx context.Context) error {
	if slices.ContainsFunc(c.nodes, (*Node).Damaged) {
		return c.recoveredWithDamage(ctx)
	}
	if err := c.ready(ctx, c.checkReadyAgain); err != nil {
		return err
	}
	if c.spec.Current == nil {
		return nil
	}
	c.env.Progress("waiting for the replicas to catch up")
	return c.poll(ctx, func(ctx context.Context) error { return c.spec.Current(ctx, c) })
}

// checkReadyAgain is checkReady after the faults, when a node may be unready because it is behind.
func (c *Cluster) checkReadyAgain(ctx context.Context, n *Node) error {
	err := c.checkReady(ctx, n)
	if err == nil || c.spec.ExplainUnready == nil {
		return err
	}
	return cmp.Or(c.spec.ExplainUnready(ctx, n), err)
}

func (c *Cluster) currentTimeout() time.Duration { return cmp.Or(c.spec.CurrentTimeout, askLimit) }

// poll is like retry, but records a replica that stays behind, which affects the verdict.
func (c *Cluster) poll(ctx context.Context, check func(context.Context) error) error {
	if progress, ok := c.retry(ctx, check); !ok {
		return c.giveUp(ctx, &progress)
	}
	return nil
}

// retry repeats a check until it succeeds or ctx ends. Each attempt has a time limit.
func (c *Cluster) retry(ctx context.Context, check func(context.Context) error) (progress catchup.Progress, ok bool) {
	began := time.Now()
	for {
		asking, cancel := context.WithTimeout(ctx, c.currentTimeout())
		err := check(asking)
		cancel()
		if err == nil {
			return progress, true
		}
		progress.Observe(ctx, err)
		if !harness.Wait(ctx, pollInterval(began)) {
			return progress, false
		}
	}
}

// A cluster implements harness.Leaders and harness.Members only if its Spec has the functions for them.
type (
	leaderCluster   struct{ *Cluster }
	deployedCluster struct{ *Cluster } // one level deeper, so that the method Members is that of the membership
	memberCluster   struct {
		deployedCluster
		membership
	}
	ledMemberCluster struct {
		leaderCluster
		membership
	}
)

// withCapabilities returns the cluster with the optional interfaces that its Spec supports.
func (c *Cluster) withCapabilities() harness.Cluster {
	switch changes := c.spec.Remove != nil && c.spec.Add != nil; {
	case c.led && changes:
		return ledMemberCluster{leaderCluster{c}, membership{c}}
	case changes:
		return memberCluster{deployedCluster{c}, membership{c}}
	case c.led:
		return leaderCluster{c}
	}
	return c
}

// Prototype returns the types of the clusters that [Start] creates from the Spec, for harness.About.
func (s Spec) Prototype(runtime string) harness.Prototype {
	cluster := &Cluster{spec: s, led: s.Leader != nil}
	if runtime == harness.VirtualRuntime {
		return harness.Prototype{Cluster: cluster.withCapabilities(), Node: simulatedNode{}}
	}
	return harness.Prototype{Cluster: cluster.withCapabilities(), Node: (*Node)(nil)}
}

// Leaders returns the leaders that the nodes name: see Spec.Leader and Spec.Leaders.
func (l leaderCluster) Leaders(ctx context.Context) ([]string, error) { return l.leaders(ctx) }
