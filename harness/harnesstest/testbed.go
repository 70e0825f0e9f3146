package harnesstest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// To test a target or a fault, clients must implement one of registerClient, listClient and setClient. The methods are
// those of the client interfaces in package workloads.
type (
	registerClient interface {
		Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error)
		Write(ctx context.Context, key string, value int64) (revision int64, err error)
	}
	casClient interface {
		CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error)
	}
	listClient interface {
		Append(ctx context.Context, key string, element int64) (revision int64, err error)
		List(ctx context.Context, key string) (elements []int64, revision int64, err error)
	}
	setClient interface {
		AddMember(ctx context.Context, key string, element int64) (revision int64, err error)
		Members(ctx context.Context, key string) (elements []int64, revision int64, err error)
	}
)

// put writes, appends or adds a value, whichever the client supports.
func put(ctx context.Context, client harness.Client, key string, value int64) error {
	var err error
	switch c := client.(type) {
	case registerClient:
		_, err = c.Write(ctx, key, value)
	case listClient:
		_, err = c.Append(ctx, key, value)
	case setClient:
		_, err = c.AddMember(ctx, key, value)
	default:
		err = fmt.Errorf("cannot test client %T: it needs one of the method pairs that package workloads defines "+
			"(Read/Write, Append/List or AddMember/Members): %w", client, harness.ErrNotApplied)
	}
	return err
}

// get reads a key. It returns the value of a register, or the elements of a list or set.
func get(ctx context.Context, client harness.Client, key string) ([]int64, error) {
	switch c := client.(type) {
	case registerClient:
		value, found, _, err := c.Read(ctx, key)
		if err != nil || !found {
			return nil, err
		}
		return []int64{value}, nil
	case listClient:
		elements, _, err := c.List(ctx, key)
		return elements, err
	case setClient:
		elements, _, err := c.Members(ctx, key)
		return elements, err
	}
	return nil, fmt.Errorf("client %T has no Read, List or Members method", client)
}

// testbed is a cluster under test. It uses a single key and remembers which values must never appear there.
type testbed struct {
	t        testing.TB
	cluster  harness.Cluster
	patience time.Duration // how long to wait for something that must happen
	answer   time.Duration // how long one call may take
	key      string
	last     int64 // the value of the last put; each value is used once

	mu      sync.Mutex     // guards the fields below, which abandoned calls may still change
	refused map[int64]bool // values whose put returned ErrNotApplied
	hung    bool           // a call ignored its context
}

const notApplied rule = "an error may wrap ErrNotApplied only if the operation definitely had no effect and never will; an " +
	"indeterminate outcome, such as a timeout, must not wrap it"

func newTestbed(t testing.TB, cluster harness.Cluster, patience, answer time.Duration, key string) *testbed {
	return &testbed{
		t: t, cluster: cluster, patience: patience, answer: answer, key: key, refused: make(map[int64]bool),
	}
}

// withClient connects to a node and calls do, with a deadline. If the deadline is ignored, it reports a broken rule,
// the first time only, and abandons the call.
func (b *testbed) withClient(node harness.Node, do func(context.Context, harness.Client) error) error {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), b.answer)
	defer cancel()
	done := make(chan error, 1)
	go func() {
		client, err := node.Dial(ctx)
		if err != nil {
			done <- fmt.Errorf("dial %s: %w", node.Name(), err)
			return
		}
		defer func() { _ = client.Close() }()
		done <- do(ctx, client)
	}()
	timer := time.NewTimer(2 * b.answer)
	defer timer.Stop()
	select {
	case err := <-done:
		return err
	case <-timer.C:
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.hung {
		b.hung = true
		clientContext.broken(b.t, "an operation on %s was still running %s after its deadline", node.Name(), b.answer)
	}
	return fmt.Errorf("the operation on %s hung", node.Name())
}

// put puts a new value on a node and returns it.
func (b *testbed) put(node harness.Node) (int64, error) {
	b.last++
	value := b.last
	err := b.withClient(node, func(ctx context.Context, c harness.Client) error { return b.putValue(ctx, c, value) })
	return value, err
}

// putValue puts a value, and remembers it if the error says that it was not applied.
func (b *testbed) putValue(ctx context.Context, client harness.Client, value int64) error {
	err := put(ctx, client, b.key, value)
	b.noteRefused(value, err)
	return err
}

// noteRefused remembers a value if the error of its put says that it was not applied.
func (b *testbed) noteRefused(value int64, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if errors.Is(err, harness.ErrNotApplied) {
		b.refused[value] = true
	}
}

// get returns the values on a node. It reports a broken rule if one of them was said not to have been applied.
func (b *testbed) get(node harness.Node) ([]int64, error) {
	b.t.Helper()
	answers := make(chan []int64, 1) // a channel, because an abandoned call may still send its result
	err := b.withClient(node, func(ctx context.Context, c harness.Client) error {
		values, err := get(ctx, c, b.key)
		answers <- values
		return err
	})
	if err != nil {
		return nil, err
	}
	values := <-answers
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, v := range values {
		if b.refused[v] {
			delete(b.refused, v) // report it once
			notApplied.broken(b.t, "%s returned %d, although the write of that value failed with ErrNotApplied",
				node.Name(), v)
		}
	}
	return values, nil
}

// retry calls try until it succeeds. After b.patience it returns the last error.
func (b *testbed) retry(try func() error) error { return b.retryFor(b.patience, try) }

func (b *testbed) retryFor(limit time.Duration, try func() error) error {
	const pause = 20 * time.Millisecond
	for deadline := time.Now().Add(limit); ; time.Sleep(pause) {
		err := try()
		if err == nil {
			return nil
		}
		if ctxErr := b.t.Context().Err(); ctxErr != nil || time.Now().After(deadline) {
			return fmt.Errorf("still failing after %s: %w", limit, errors.Join(err, ctxErr))
		}
	}
}

// putUntilOK puts new values on a node until one is acknowledged, and returns that.
func (b *testbed) putUntilOK(node harness.Node) (value int64, err error) {
	err = b.retry(func() (err error) {
		value, err = b.put(node)
		return err
	})
	return value, err
}

// awaitValue waits until a node returns a value.
func (b *testbed) awaitValue(node harness.Node, value int64, limit time.Duration) error {
	b.t.Helper()
	return b.retryFor(limit, func() error {
		values, err := b.get(node)
		if err == nil && !slices.Contains(values, value) {
			err = fmt.Errorf("%s returned %v, expected %d", node.Name(), values, value)
		}
		return err
	})
}

// awaitWorking waits until each node acknowledges a value and all nodes return the last one. It retries with new
// values, because a late call from before may overwrite a value.
func (b *testbed) awaitWorking(nodes []harness.Node) error {
	b.t.Helper()
	return b.retry(func() error {
		var value int64
		for _, node := range nodes {
			var err error
			if value, err = b.put(node); err != nil {
				return fmt.Errorf("%s does not accept writes: %w", node.Name(), err)
			}
		}
		for _, node := range nodes {
			if err := b.awaitValue(node, value, b.answer); err != nil {
				return err
			}
		}
		return nil
	})
}

// firstAnswer returns the first of the nodes that answers a read, or nil if none does within the time of one call.
func (b *testbed) firstAnswer(nodes ...harness.Node) (talks harness.Node) {
	b.t.Helper()
	const pause = 20 * time.Millisecond
	for deadline := time.Now().Add(b.answer); time.Now().Before(deadline); time.Sleep(pause) {
		for _, node := range nodes {
			if _, err := b.get(node); err == nil {
				return node
			}
		}
	}
	return nil
}

// watchForRefused reads for a while, so that get can find values that were said not to have been applied. It is called
// after a heal, when late effects appear, and before new values overwrite them.
func (b *testbed) watchForRefused(nodes []harness.Node) {
	b.t.Helper()
	const pause = 20 * time.Millisecond
	for deadline := time.Now().Add(b.answer); b.hasRefused() && time.Now().Before(deadline); time.Sleep(pause) {
		for _, node := range nodes {
			_, _ = b.get(node) // reports what it finds
		}
	}
}

func (b *testbed) hasRefused() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.refused) > 0
}

// processState returns the state of a node's process. It returns the zero value if the node is no ProcessInspector.
func (b *testbed) processState(node harness.Node) harness.ProcessState {
	b.t.Helper()
	v, ok := node.(harness.ProcessInspector)
	if !ok {
		return harness.ProcessState{}
	}
	ctx, cancel := context.WithTimeout(b.t.Context(), b.answer)
	defer cancel()
	state, err := v.ProcessState(ctx)
	if err != nil {
		b.t.Errorf("read the process state of %s: %v", node.Name(), err)
	}
	return state
}

// do calls a function with a deadline of b.patience.
func (b *testbed) do(do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(b.t.Context(), b.patience)
	defer cancel()
	return do(ctx)
}

// must does something that must not fail. Else the rule is broken, and the test ends.
func (b *testbed) must(r rule, do func(context.Context) error, format string, args ...any) {
	b.t.Helper()
	if err := b.do(do); err != nil {
		r.fatal(b.t, "%s: %v", fmt.Sprintf(format, args...), err)
	}
}

// mustWork is awaitWorking for nodes that must work now. Else the rule is broken, and the test ends.
func (b *testbed) mustWork(r rule, nodes []harness.Node, format string, args ...any) {
	b.t.Helper()
	if err := b.awaitWorking(nodes); err != nil {
		r.fatal(b.t, "%s: %v", fmt.Sprintf(format, args...), err)
	}
}
