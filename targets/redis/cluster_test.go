package redis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
)

func TestMain(m *testing.M) {
	services := containers.Services()
	services[Router] = Route
	local.Main(services)
	os.Exit(m.Run())
}

// The settings differ only in what a write waits for, which TestAFailover checks. A write through a node's
// router burdens the server of another node, too little for a squeeze to show.
func TestTargetKit(t *testing.T) {
	t.Parallel()
	containerstest.Need(testtier.Nightly(t), Targets()...) // it takes minutes; etcd has it in the system tier
	harnesstest.TargetKit{Answer: 3 * time.Second, Patience: 2 * time.Minute, Idle: true}.Test(t, Targets()[0])
}

// started is a cluster with the interfaces that the tests use.
type started struct {
	harness.Cluster
	harness.Network
	harness.Leaders
	harness.Recoverer
}

func start(t *testing.T, name string) started {
	t.Helper()
	containerstest.Need(testtier.System(t), Targets()...)
	i := slices.IndexFunc(Targets(), func(target harness.Target) bool { return target.Name() == name })
	cluster := containerstest.Start(t, Targets()[i])
	return started{cluster, cluster.(harness.Network), cluster.(harness.Leaders), cluster.(harness.Recoverer)}
}

// primary returns the node that a majority of the sentinels considers the primary.
func (s started) primary(t *testing.T, not string) harness.Node {
	t.Helper()
	var name string
	eventually(t, func() error {
		names, err := s.Leaders.Leaders(t.Context())
		if err != nil || len(names) != 1 || names[0] == not {
			return fmt.Errorf("the primary is %q: %w", names, err)
		}
		name = names[0]
		return nil
	})
	return s.Nodes()[slices.IndexFunc(s.Nodes(), func(n harness.Node) bool { return n.Name() == name })]
}

// with makes one call with a new client of a node.
func with(t *testing.T, n harness.Node, do func(context.Context, *Client) error) error {
	t.Helper()
	ctx := containerstest.Within(t, 3*time.Second)
	c, err := n.Dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	return do(ctx, c.(*Client))
}

func add(t *testing.T, n harness.Node, element int64) error {
	t.Helper()
	return with(t, n, func(ctx context.Context, c *Client) error {
		_, err := c.AddMember(ctx, "s", element)
		return err
	})
}

func members(t *testing.T, n harness.Node) (all []int64, err error) {
	t.Helper()
	err = with(t, n, func(ctx context.Context, c *Client) (err error) {
		all, _, err = c.Members(ctx, "s")
		slices.Sort(all)
		return err
	})
	return all, err
}

// A primary that is cut off goes on acknowledging writes, which are lost when another primary is elected. With WAIT
// such a write is not acknowledged, but can be read until it is lost. With min-replicas-to-write it is refused after
// a while. Writes without a cut, and writes of the majority, are not lost.
func TestAFailover(t *testing.T) {
	for _, name := range []string{"redis", "redis/min-replicas"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := start(t, name)
			old := s.primary(t, "")
			for i, n := range s.Nodes() { // every node's clients reach the primary
				eventually(t, func() error { return add(t, n, int64(i)) })
			}
			// At first a replica may still be copying the primary's data, and does not answer until then.
			if err := s.Recovered(containerstest.Within(t, time.Minute)); err != nil {
				t.Fatal(err)
			}
			waiting := containerstest.DialAs[*Client](t, Targets()[1], old) // of redis/wait
			links := containerstest.Around(s, old)
			if err := s.Cut(t.Context(), links); err != nil {
				t.Fatal(err)
			}
			if err := add(t, old, 7); err != nil {
				t.Errorf("a primary that was just cut off: %v", err)
			}
			lost := []int64{7}
			if name == "redis" {
				lost = append(lost, 6)
				_, err := waiting.AddMember(containerstest.Within(t, 3*time.Second), "s", 6)
				if containerstest.Outcome(t, err, containerstest.ErrAny); !errors.Is(err, errUnconfirmed) {
					t.Errorf("no replica has it, and the answer is %v", err)
				}
			}
			seen, err := members(t, old)
			for _, element := range lost {
				if err != nil || !slices.Contains(seen, element) {
					t.Errorf("the old primary shows %v: %v", seen, err)
				}
			}
			if name == "redis/min-replicas" {
				eventually(t, func() error {
					if err := add(t, old, 9); !errors.Is(err, harness.ErrNotApplied) {
						return fmt.Errorf("the old primary still takes writes: %w", err)
					}
					return nil
				})
			}
			successor := s.primary(t, old.Name())
			eventually(t, func() error { return add(t, successor, 8) })
			if err := errors.Join(s.Mend(t.Context(), links), s.Recovered(containerstest.Within(t, time.Minute))); err != nil {
				t.Fatal(err)
			}
			for _, n := range s.Nodes() {
				all, err := members(t, n)
				kept := func(element int64) bool { return slices.Contains(all, element) }
				if !kept(8) || slices.ContainsFunc(lost, kept) || len(all) < 4 || err != nil {
					t.Errorf("after the mend the clients of %s see %v: %v", n.Name(), all, err)
				}
			}
		})
	}
}
